/**
 * The column types that hold unfinished aggregations: {@code AggregateFunction} and {@code SimpleAggregateFunction}.
 *
 * <p>RowBinary and Native write a state without its length, so only its function knows where it ends. The functions are in a module
 * above this one, which provides them as the service {@link io.millrace.values.type.state.StateFunctions}.
 */
@NullMarked
package io.millrace.values.type.state;

import org.jspecify.annotations.NullMarked;
