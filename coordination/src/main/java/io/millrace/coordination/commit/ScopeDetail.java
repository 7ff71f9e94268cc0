package io.millrace.coordination.commit;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.PositionCodec;
import io.millrace.coordination.log.CommitScope;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** How much the log entries of a block record about their transaction. A commit that is too large falls back in this order. */
enum ScopeDetail {
    /** Every entry carries the positions, or as many as fit the budget. */
    FULL,
    /** One entry carries the positions, and the others name its log. */
    LEAST,
    NONE;

    /** For the positions of one transaction. A request to ZooKeeper usually has up to 1 MiB. */
    private static final int BUDGET_BYTES = 64 << 10;

    /** @param targets those that get an entry, in order */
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
        // The targets of a shard follow each other, so even steps reach as many shards as they can.
        int step = Math.ceilDiv(targets.size(), this == LEAST ? 1 : Math.max(1, BUDGET_BYTES / sizeBytes(positions)));
        return IntStream.range(0, targets.size())
                .mapToObj(i -> i % step == 0 ? carrier
                        : new CommitScope(logCount, List.of(), Optional.of(targets.get(i - i % step).table())))
                .toList();
    }

    private static int sizeBytes(List<LedgerPosition> positions) {
        return new Fields().withObjects("positions", PositionCodec.encode(positions)).toJson().length();
    }

    /** The next lower level of detail; empty if none is allowed, since a backup's cut must see that rows came from Kafka. */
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
