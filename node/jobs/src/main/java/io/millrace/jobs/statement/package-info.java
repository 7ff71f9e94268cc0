/**
 * The statements that start, explain, cancel and roll back jobs, and the table {@code system.jobs}. A statement only records its job and
 * waits for it. The work is done by the runners of all nodes.
 */
@NullMarked
package io.millrace.jobs.statement;

import org.jspecify.annotations.NullMarked;
