package io.millrace.backup.offsets;

import io.millrace.backup.plan.PlanLine;
import io.millrace.coordination.ledger.DeliveredRecords;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** What a RESTORE does about Kafka, and the way to do it. Owned by the RESTORE's thread. */
public final class OffsetPlan {
    private final OffsetDecision decision;
    private final PresentPositions planned;
    private final Ledgers ledgers;

    OffsetPlan(OffsetDecision decision, PresentPositions planned, Ledgers ledgers) {
        this.decision = decision;
        this.planned = planned;
        this.ledgers = ledgers;
    }

    public List<PlanLine> lines() {
        return decision.lines();
    }

    /** The present Kafka tables that no node may consume from step 4 on. */
    public Set<UUID> held() {
        return decision.held();
    }

    /** Those of {@link #held} whose positions may change. */
    public Set<UUID> rewound() {
        return decision.restores().isEmpty() ? Set.of() : decision.held();
    }

    /**
     * Step 5: the operations for the transaction that publishes. After a conflict, ask again.
     *
     * @param roomBytes what that transaction has left for them; one small operation does, beside the records of delivered offsets
     * @throws UserException ABORTED (236) if messages were committed that the plan does not know, and that a table would get twice
     */
    public List<ZnodeOp> ops(long roomBytes) {
        claimNames();
        DeliveredRecords records = ledgers.restores().delivered();
        List<ZnodeOp> ops = new ArrayList<>(records.adding(decision.delivered()));
        ops.addAll(records.deletingAny(decision.sentAgain()));
        ops.addAll(ledgers.restores()
                .ops(decision.restores(), roomBytes - ops.stream().mapToLong(ZnodeOp::sizeBytes).sum()));
        decision.reliedOn().forEach(this::requireUnmoved); // the operations expect the versions that were read before this check
        return ops;
    }

    /** Otherwise a consumer takes ledgers of a recreated topic for those of another Kafka cluster. */
    private void claimNames() {
        Set<List<String>> claimed = new HashSet<>();
        decision.clusters().forEach((key, cluster) -> {
            if (key.cluster().isEmpty() && claimed.add(List.of(key.group(), key.topic()))) {
                Optional<LedgerKey> found = ledgers.names()
                        .claim(cluster, key.group(), key.topic(), key.topicPartition(), _ -> true, true);
                if (!found.equals(Optional.of(key))) {
                    throw changed("another Kafka cluster has taken the names of " + key);
                }
            }
        });
    }

    private void requireUnmoved(String group) {
        ledgers.readGroup(group, _ -> true).forEach((key, now) -> {
            LedgerState then = planned.ledgers(group).get(key);
            if (decision.clusters().containsKey(key)
                    && (then == null ? now.hasHadMessages() : then.nextOffset() != now.nextOffset())) {
                throw changed("the position of " + key + " has moved");
            }
        });
    }

    private static UserException changed(String what) {
        return new UserException(ErrorCode.ABORTED,
                "Nothing was restored, because " + what + " in the meantime. Run it again");
    }

    /**
     * Step 6, after the transaction.
     *
     * @throws io.millrace.coordination.failure.RetriableException the consumers do it instead; the RESTORE has succeeded
     */
    public void finish() {
        ledgers.restores().finish();
    }
}
