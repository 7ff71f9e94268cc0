/** The feature that proposes pipelines for topics, and reports the state of running ones. */
@NullMarked
package io.millrace.pipelines;

import org.jspecify.annotations.NullMarked;
