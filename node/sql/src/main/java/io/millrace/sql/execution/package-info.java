/**
 * What the rest of the node calls: {@link io.millrace.sql.execution.SelectExecutor} runs queries,
 * {@link io.millrace.sql.execution.CompiledView} runs a materialized view over one block in flight,
 * {@link io.millrace.sql.execution.CompiledExpressions} computes keys and defaults,
 * {@link io.millrace.sql.execution.BlockCast} fits a block to a table.
 */
@NullMarked
package io.millrace.sql.execution;

import org.jspecify.annotations.NullMarked;
