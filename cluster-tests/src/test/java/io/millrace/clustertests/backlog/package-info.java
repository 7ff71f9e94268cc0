/** A node with a small heap meets more than it can hold at once. {@code cluster-tests/run backlog} runs the long form. */
@NullMarked
package io.millrace.clustertests.backlog;

import org.jspecify.annotations.NullMarked;
