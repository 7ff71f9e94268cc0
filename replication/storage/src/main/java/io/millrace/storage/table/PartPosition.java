package io.millrace.storage.table;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import java.util.Collection;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Orders parts by table partition, then by block number. */
record PartPosition(String partition, long block, @Nullable PartId part) implements Comparable<PartPosition> {
    static PartPosition of(PartFact part) {
        return new PartPosition(part.tablePartition(), part.minBlock(), part.partId());
    }

    /** A view of the parts that begin in the block range of {@code range}. */
    static <T> Collection<T> within(NavigableMap<PartPosition, T> parts, PartFact range) {
        return between(parts, range.tablePartition(), range.minBlock(), range.maxBlock() + 1);
    }

    /** A view of the parts that begin in these blocks. */
    static <T> Collection<T> between(NavigableMap<PartPosition, T> parts, String partition, long fromBlock,
            long endBlockExclusive) {
        return parts
                .subMap(new PartPosition(partition, fromBlock, null),
                        new PartPosition(partition, endBlockExclusive, null))
                .values();
    }

    @Override
    public int compareTo(PartPosition other) {
        int order = partition.compareTo(other.partition);
        if (order != 0 || block != other.block) {
            return order != 0 ? order : Long.compare(block, other.block);
        }
        return part == null || other.part == null ? Boolean.compare(part != null, other.part != null)
                : part.compareTo(other.part);
    }
}
