package io.millrace.coordination.oncluster;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.ddl.DdlResult;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * How far one shard is with an ON CLUSTER statement.
 *
 * @param nextChange counted from 0, or {@link #ALL_CHANGED}
 * @param logIndex   in a table's log: up to where the next change takes rows, or the entry that the follow-up work waits for
 * @param doneBy     the nodes that have come to the end of the changes
 * @param result     empty until the statement has ended there
 */
public record ShardProgress(int nextChange, @Stored(last = true) OptionalLong logIndex, List<String> doneBy,
        @Stored(last = true, inline = true) Optional<DdlResult> result) {

    static final int ALL_CHANGED = Integer.MAX_VALUE;
    static final ShardProgress NONE = new ShardProgress(0, OptionalLong.empty(), List.of(), Optional.empty());

    static final JsonCodec<ShardProgress> CODEC = JsonCodec.of("order-progress", 1, ShardProgress.class);

    public ShardProgress {
        doneBy = List.copyOf(doneBy);
    }

    ShardProgress at(int change, OptionalLong index) {
        return new ShardProgress(change, index, doneBy, result);
    }

    ShardProgress doneBy(String node) {
        return new ShardProgress(nextChange, logIndex,
                Stream.concat(doneBy.stream(), Stream.of(node)).distinct().toList(), result);
    }

    ShardProgress ended(DdlResult how) {
        return new ShardProgress(nextChange, logIndex, doneBy, Optional.of(how));
    }

    /** Returns the znode's text for a shard that has not begun. */
    public static String textAtStart() {
        return CODEC.text(NONE);
    }
}
