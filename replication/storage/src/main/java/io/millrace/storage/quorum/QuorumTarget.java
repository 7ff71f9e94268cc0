package io.millrace.storage.quorum;

import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogReader;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The quorum steps of one block in one table. Owned by the inserting thread. */
final class QuorumTarget {
    private static final int LOG_BATCH = 200;

    private final TableQuorum table;
    private final TableReplica replica;
    private final String token;
    private int copyCount;
    private long appliedBefore;
    private long lastMarked;
    private boolean hasTurn;
    private @Nullable BlockSpan blocks;

    QuorumTarget(TableQuorum table, String token) {
        this.table = table;
        this.replica = table.replica();
        this.token = token;
    }

    boolean isClosed() {
        return replica.view().phase().isOver();
    }

    // step 1
    void begin(Quorum quorum, Map<String, Long> epochs) {
        reach(QuorumFailpoints.BEFORE_MARK);
        copyCount = table.requireLive(quorum);
        if (copyCount < 2) {
            return;
        }
        table.requireEarlierCopies(epochs, copyCount);
        appliedBefore = replica.view().appliedIndex();
        lastMarked = table.markBeyond(appliedBefore, copyCount);
        if (!quorum.isParallel() && epochs.isEmpty()) {
            hasTurn = table.turns().take(token, copyCount);
            if (!hasTurn) {
                throw new UserException(ErrorCode.UNSATISFIED_QUORUM_FOR_PREVIOUS_WRITE,
                        "The previous insert into table " + table.name()
                                + " has not reached its quorum yet, and insert_quorum_parallel is 0");
            }
        }
        reach(QuorumFailpoints.AFTER_MARK);
    }

    // step 3
    void await(Quorum quorum, List<PreparedParts.Placed> all, Duration maxWait) {
        List<PreparedParts.Placed> placed = all.stream().filter(each -> each.table() == replica).toList();
        if (copyCount >= 2 && !placed.isEmpty()) {
            reach(QuorumFailpoints.BEFORE_COPIES);
            if (isClosed()) {
                throw new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                        "Table " + table.name() + " was detached or dropped before the rows reached their quorum");
            }
            if (blocks == null) {
                blocks = locate(placed);
            } else {
                // The setting may have been lowered, or a replica dropped.
                copyCount = Math.min(copyCount, table.copyCount(quorum, Math.max(1, replica.registry().list().size())));
            }
            table.requireCopies(
                    blocks.first() == blocks.last() ? "block " + blocks.last()
                            : "blocks " + blocks.first() + " to " + blocks.last(),
                    blocks, copyCount, table.deadline(maxWait));
            if (!placed.stream()
                    .flatMap(each -> each.parts().stream())
                    .allMatch(part -> replica.storage().index().describe(part).isPresent())) {
                requireNothingLost();
            }
            reach(QuorumFailpoints.AFTER_COPIES);
        }
        giveTurnBack();
    }

    private BlockSpan locate(List<PreparedParts.Placed> placed) {
        long first = Long.MAX_VALUE;
        long last = -1;
        for (PreparedParts.Placed each : placed) {
            if (!(each.result() instanceof TargetResult.Logged(long logIndex, _)) || logIndex > lastMarked) {
                return table.markWholeLog(copyCount);
            }
            // After a lost reply the log index is only an upper bound. The part has the exact block number, unless it is merged already.
            Optional<Long> exact = replica.storage()
                    .index()
                    .find(each.parts().getFirst())
                    .map(part -> part.fact().minBlock());
            first = Math.min(first, exact.orElse(appliedBefore + 1));
            last = Math.max(last, exact.orElse(logIndex));
        }
        return new BlockSpan(first, last);
    }

    /** No replica misses a part that was declared lost, so its block would look safe. */
    private void requireNothingLost() {
        LogReader reader = replica.log().newReader();
        long from = Math.max(appliedBefore, table.latest(replica.log()::firstKeptIndex) - 1);
        for (List<IndexedEntry> entries = reader.read(from, LOG_BATCH); !entries.isEmpty(); entries = reader
                .read(entries.getLast().index(), LOG_BATCH)) {
            if (entries.stream().anyMatch(each -> each.entry() instanceof LogEntry.PartLost)) {
                throw new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT, "A part of table " + table.name()
                        + " was declared lost while the rows waited for their quorum. Check the table before you insert them again");
            }
            if (reader.isAtEnd()) {
                return;
            }
        }
    }

    void giveTurnBack() {
        if (hasTurn) {
            table.turns().giveBack(token);
            hasTurn = false;
        }
    }

    private void reach(String failpoint) {
        table.context().failpoints().reach(failpoint);
    }
}
