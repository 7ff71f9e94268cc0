/** Whether the node can serve: what it waits for at its start, what it lacks later, and which failures end the process. */
@NullMarked
package io.millrace.server.health;

import org.jspecify.annotations.NullMarked;
