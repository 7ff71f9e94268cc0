/**
 * How threads start and wait for each other. All code that has threads of its own gets them from here, so that a simulation
 * can run the same code with threads and time of its own.
 *
 * <h2>Terms</h2>
 * A <i>signal</i> counts how often it was raised. A waiting thread reads the count, checks its condition, and then waits for the count
 * to grow, so it misses nothing that happens in between. Any number of threads may wait for one signal.
 * The JVM does not preempt a virtual ("light") thread, so such a thread hands long ("heavy") work to a platform thread.
 */
@NullMarked
package io.millrace.coordination.thread;

import org.jspecify.annotations.NullMarked;
