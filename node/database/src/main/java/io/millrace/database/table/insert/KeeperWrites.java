package io.millrace.database.table.insert;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.keyvalue.KeeperPut;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Collects the rows that one block writes to KeeperMap tables, so that they join the block's ZooKeeper transaction. Not thread-safe; owned
 * by the inserting thread.
 */
final class KeeperWrites {
    private final Map<UUID, KeeperPut> puts = new LinkedHashMap<>();
    private boolean isStrict;

    void add(KeeperPut put) {
        puts.merge(put.mapId(), put, KeeperPut::followedBy);
    }

    /** Sets {@code keeper_map_strict_mode}, in which writing a key that exists is an error instead of an overwrite. */
    void setStrict(boolean strict) {
        isStrict = strict;
    }

    List<ZnodeOp> ops() {
        return puts.values().stream().flatMap(put -> put.plan(isStrict).stream()).toList();
    }

    /** Commits the parts, the Kafka offsets and the KeeperMap rows in one transaction. Throws as {@link PreparedParts#commit} does. */
    CommitOutcome commitWith(PreparedParts parts, List<LedgerAdvance> ledgers) {
        if (puts.isEmpty()) {
            return parts.commit(ledgers);
        }
        parts.alsoCommit(this::ops);
        CommitOutcome outcome;
        try {
            outcome = parts.commit(ledgers);
        } catch (RequestTooLargeException e) {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED, "The rows of one block for "
                    + puts.values().stream().map(KeeperPut::table).toList()
                    + " do not fit in one ZooKeeper transaction. Lower kafka_max_block_size, or insert fewer rows at a time",
                    e);
        }
        boolean hasNoParts = outcome instanceof CommitOutcome.Duplicate
                || (outcome instanceof CommitOutcome.Committed committed && committed.targets().isEmpty());
        if (ledgers.isEmpty() && hasNoParts) {
            // Without Kafka offsets and new parts no transaction was applied, so the KeeperMap rows are written by themselves.
            puts.values().forEach(put -> put.write(isStrict));
        }
        return outcome;
    }
}
