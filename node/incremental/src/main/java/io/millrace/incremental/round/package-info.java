/** Runs one round of a view. All objects here are used by the thread of that round, and by no other. */
@NullMarked
package io.millrace.incremental.round;

import org.jspecify.annotations.NullMarked;
