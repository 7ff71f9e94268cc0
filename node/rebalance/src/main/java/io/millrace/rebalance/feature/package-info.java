/** Registers the feature with a node: its statements, system table and calls. */
@NullMarked
package io.millrace.rebalance.feature;

import org.jspecify.annotations.NullMarked;
