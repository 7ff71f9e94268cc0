package io.millrace.clustertests.simulation;

import io.millrace.coordination.table.TablePath;
import java.util.UUID;

/** The tables of a world with shards. Both have the layout and the two table partitions of {@link Tables#SPLIT}. */
enum ShardedTable {
    /** A row belongs to the shard of its slot, and slots move. */
    PLACED(3),
    /** Rows go to any shard, and whole parts move. */
    LOOSE(4);

    static final String KEY = "id";
    static final int SLOTS = 12;

    private final long number;

    ShardedTable(long number) {
        this.number = number;
    }

    UUID id() {
        return new UUID(number, number);
    }

    TablePath path(String shard) {
        return TablePath.of(id(), shard);
    }

    /** Not by the lowest bit, which chooses the table partition. */
    static int slotOf(long rowId) {
        return (int) (rowId / 2 % SLOTS);
    }
}
