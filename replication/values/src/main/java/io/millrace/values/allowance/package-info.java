/**
 * How much of a node one statement may use. The heap is shared by ingestion and statements: statements get a
 * {@link io.millrace.values.allowance.MemoryBudget} between them, and each has an
 * {@link io.millrace.values.allowance.Allowance} that asks it for memory before memory is allocated. Threads that run no
 * statement, such as consumers, have none and are never refused.
 */
@NullMarked
package io.millrace.values.allowance;

import org.jspecify.annotations.NullMarked;
