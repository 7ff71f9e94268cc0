/** Registers the feature with a node: its table functions and system tables. */
@NullMarked
package io.millrace.pipelines.feature;

import org.jspecify.annotations.NullMarked;
