/** Registers the feature with a node: its engine, and its checks of statements. */
@NullMarked
package io.millrace.lake.feature;

import org.jspecify.annotations.NullMarked;
