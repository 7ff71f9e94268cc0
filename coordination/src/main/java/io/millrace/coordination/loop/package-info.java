/**
 * Background work that repeats. Every such task of a node is a {@link Loop}, and {@code system.background_tasks} lists them.
 *
 * <h2>Failures</h2> What a step throws is the loop's last error. A step that throws {@code RetriableException},
 * {@code UnknownOutcomeException} or {@code ConflictException} waits for something else, such as ZooKeeper, and runs again soon. Any other
 * exception is unexpected, and the loop's {@link OnFailure} decides. An {@link Error} stops the node under either policy, unless it is an
 * {@link OutOfMemoryError} in a loop that retries. So does the conflict which shows that another process has taken the node's name.
 */
@NullMarked
package io.millrace.coordination.loop;

import org.jspecify.annotations.NullMarked;
