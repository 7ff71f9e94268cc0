package io.millrace.database.table.distributed;

import io.millrace.values.type.Block;
import java.util.Map;

/** Divides the rows of a Distributed table among the shards. Made for one block. */
@FunctionalInterface
public interface Splitter {
    Splitter NONE = (_, _) -> Map.of();

    /** The pieces, none of them empty, in the order of their first rows. None at all if the rows go on as they came. */
    Map<Route, Block> split(DistributedTarget target, Block rows);
}
