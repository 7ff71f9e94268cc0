package io.millrace.coordination.commit;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.PositionCodec;
import io.millrace.coordination.log.CommitScope;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * How much a block's log entries record about their transaction: the number of logs that it wrote, and the Kafka offsets that it committed.
 * If a commit is too large for ZooKeeper, it is retried with the next constant, which records less.
 */
enum ScopeDetail {
    /** Every log entry of the commit records the committed Kafka offsets. If the copies would take too many bytes, only some entries do. */
    FULL,
    /** Only one log entry of the commit records the committed Kafka offsets, and the other entries name the log that has that entry. */
    LEAST,
    NONE;

    /**
     * The most bytes that the copies of the committed Kafka offsets in log entries should take in one transaction. ZooKeeper's usual limit
     * for a request is 1 MiB.
     */
    private static final int BUDGET_BYTES = 64 << 10;

    /**
     * Returns what each target table's log entry records about the transaction at this level of detail: the number of logs written, and the
     * committed Kafka offsets or the log that has them.
     *
     * @param targets the targets that get a log entry, in order
     */
    List<CommitScope> scopes(List<LedgerAdvance> ledgers, List<TargetCommit> targets) {
        int logCount = (int) targets.stream().map(TargetCommit::table).distinct().count();
        if (this == NONE || targets.isEmpty() || (ledgers.isEmpty() && logCount == 1)) {
            return Collections.nCopies(targets.size(), CommitScope.UNTOLD);
        }
        List<LedgerPosition> positions = ledgers.stream().map(LedgerAdvance::position).toList();
        CommitScope carrier = new CommitScope(logCount, positions, Optional.empty());
        if (positions.isEmpty() || targets.size() == 1) {
            return Collections.nCopies(targets.size(), carrier);
        }
        // The targets of a shard are adjacent in the list, so evenly spaced copies of the Kafka offsets reach as many shards as possible.
        int step = Math.ceilDiv(targets.size(), this == LEAST ? 1 : Math.max(1, BUDGET_BYTES / sizeBytes(positions)));
        return IntStream.range(0, targets.size())
                .mapToObj(i -> i % step == 0 ? carrier
                        : new CommitScope(logCount, List.of(), Optional.of(targets.get(i - i % step).table())))
                .toList();
    }

    private static int sizeBytes(List<LedgerPosition> positions) {
        return new Fields().withObjects("positions", PositionCodec.encode(positions)).toJson().length();
    }

    /**
     * Returns the next lower level of detail for the log entries of a commit that was too large, or empty if there is none. The entries may
     * omit the committed Kafka offsets only if their parts record offsets themselves, because a backup must see that the rows came from
     * Kafka.
     */
    Optional<ScopeDetail> less(BlockCommit commit) {
        return switch (this) {
            case FULL -> Optional.of(LEAST);
            case LEAST -> Optional.of(NONE)
                    .filter(_ -> commit.ledgers().isEmpty() || commit.targets()
                            .stream()
                            .flatMap(target -> target.entry().parts().stream())
                            .noneMatch(part -> part.sourceRanges().isEmpty()));
            case NONE -> Optional.empty();
        };
    }
}
