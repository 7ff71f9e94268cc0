package io.millrace.sql.order;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.table.Workers;
import java.util.function.Function;

/**
 * The input of a {@link BlockMerge}. Of equal rows, that in the block with the lower number comes first.
 *
 * @param bounds a row of keys for each block; none of the block's rows comes before it
 * @param reader gives the blocks with these numbers, in this order. A block may have no rows. An early end leaves out the others
 */
public record SortedBlocks(Batch bounds, Function<int[], Workers.Results<Batch>> reader) {}
