package io.millrace.database.table.distributed;

import io.millrace.coordination.shard.Placement;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Which shard some rows belong to, and why. */
public sealed interface Route {
    /** They have passed no Distributed table on several shards, and stay with their writer. */
    record Direct() implements Route {}

    /** Any other shard would do as well. */
    record Random(String shard) implements Route {}

    /** A setting or a key has chosen the shard, without a placement. */
    record Chosen(String shard) implements Route {}

    /** @param table has the placement */
    record Placed(String shard, UUID table, Placement placement) implements Route {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Placed that && shard.equals(that.shard) && table.equals(that.table)
                    && placement.equals(that.placement);
        }

        /** Without the thousands of slots. */
        @Override
        public int hashCode() {
            return Objects.hash(shard, table);
        }
    }

    /** @param own the writer's shard */
    default String shardOr(String own) {
        return switch (this) {
            case Direct _ -> own;
            case Random(String shard) -> shard;
            case Chosen(String shard) -> shard;
            case Placed placed -> placed.shard();
        };
    }
}
