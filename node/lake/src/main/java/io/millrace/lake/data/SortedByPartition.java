package io.millrace.lake.data;

import io.millrace.values.type.Block;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

/** A block, from which the rows of each partition can be picked. */
final class SortedByPartition {
    private final Block rows;
    /** The rows of partition p are {@code order[starts[p], starts[p + 1])}. */
    private final int[] order;
    private final int[] starts;

    /** @param partitions of each row; there is at least one */
    SortedByPartition(Block rows, int[] partitions) {
        this.rows = rows;
        this.order = new int[partitions.length];
        this.starts = new int[Arrays.stream(partitions).max().orElseThrow() + 2];
        for (int partition : partitions) {
            starts[partition + 1]++;
        }
        for (int i = 1; i < starts.length; i++) {
            starts[i] += starts[i - 1];
        }
        int[] next = starts.clone();
        for (int row = 0; row < partitions.length; row++) {
            order[next[partitions[row]]++] = row;
        }
    }

    Optional<Block> copyOf(int partition) {
        if (partition + 1 >= starts.length || starts[partition] == starts[partition + 1]) {
            return Optional.empty();
        }
        int[] picked = Arrays.copyOfRange(order, starts[partition], starts[partition + 1]);
        return Optional.of(rows.gather(picked, picked.length));
    }

    /** Gives out a copy of the rows of each partition that has any. */
    void forEach(ObjIntConsumer<Block> to) {
        for (int i = 0; i < starts.length; i++) {
            int partition = i;
            copyOf(partition).ifPresent(picked -> to.accept(picked, partition));
        }
    }
}
