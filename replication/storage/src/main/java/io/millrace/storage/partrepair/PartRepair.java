package io.millrace.storage.partrepair;

import io.millrace.coordination.commit.DroppedBlocks;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.mergescheduler.RepairCommits;
import io.millrace.storage.mergescheduler.SourcesGoneException;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.PartCopies;
import io.millrace.storage.replica.PartLosses;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The attempts to repair one part. Owned by the thread that repairs it. */
final class PartRepair {
    private static final Logger LOG = LoggerFactory.getLogger(PartRepair.class);
    private static final int OTHERS_TIMEOUTS = 10;

    private final RepairContext context;
    private final Fetch fetch;
    private final TableReplica replica;
    private PartFact missing;
    private final RepairCommits repairs;
    /** Kept, because the log may be truncated while a replica is waited for. */
    private PartHistory history;
    /** Why gaps could not be replayed at the last try. */
    private final Map<PartId, String> refusals = new LinkedHashMap<>();
    /** When the refusals are old enough to be trusted. */
    private Deadline confirmation;
    /** Whether some rows could be saved at the last try. */
    private boolean hasPieces;
    /** Until when other replicas are expected to save them. */
    private Deadline othersTurn;
    private boolean hasMissedChecksum;

    PartRepair(RepairContext context, Fetch fetch, RepairCommits repairs, PartHistory ofTable) {
        this.context = context;
        this.fetch = fetch;
        this.replica = fetch.table();
        this.missing = fetch.part();
        this.repairs = repairs;
        this.history = ofTable.copyFor(missing.partId());
        this.othersTurn = context.deadline(context.maxWait().multipliedBy(OTHERS_TIMEOUTS));
        this.confirmation = context.deadline(context.maxWait());
    }

    /** @throws RetriableException with what it waits for */
    void attempt(Allowance allowance) {
        context.reach(RepairFailpoints.BEFORE_CENSUS);
        repairs.sync(); // step 1
        PartRecord record = replica.storage().index().find(missing.partId()).orElse(null);
        if (record == null) {
            return;
        }
        missing = record.fact(); // its data version may have risen
        readLog();
        PartCopies.Census census = replica.copies().census();
        List<PartRecord> holdings = census.holdings().values().stream().flatMap(List::stream).toList();
        if (holdings.stream().anyMatch(part -> part.partId().equals(missing.partId()) && part.state().hasBytes())) {
            return;
        }
        RepairPlan plan = new RepairPlan(record, history, holdings);
        context.reach(RepairFailpoints.AFTER_CENSUS);
        requireNoPurgedRows(plan);
        refusals.keySet().retainAll(plan.gaps().stream().map(RepairPlan.Gap::part).toList());
        requireMayLose(plan, census); // before the work too, so that Kafka is not read again and again in vain
        List<PartFact> replayed = new ArrayList<>();
        try {
            replayGaps(plan, replayed, allowance); // step 2
            context.reach(RepairFailpoints.AFTER_REPLAY);
            hasPieces = !replayed.isEmpty() || !plan.copies().isEmpty();
            requireMayLose(plan, census);
            declareLosses(plan); // step 3
            if (hasPieces) {
                replace(plan, replayed, allowance); // step 4
            }
        } finally {
            discard(replayed);
        }
    }

    /** This replica has reported that its disk has no rows from before a mutation. One that still has them repairs the part. */
    private void requireNoPurgedRows(RepairPlan plan) {
        for (Mutation mutation : replica.storage().index().mutations().unfinished()) {
            if (mutation.purgedBy().contains(replica.replica())
                    && plan.copies().stream().anyMatch(mutation::isPendingFor)) {
                throw new RetriableException("its sources are from before mutation " + mutation.name()
                        + ", which is done here; the replica that has them makes the part again");
            }
        }
    }

    private void readLog() {
        history = context.replicas().fence().readSettled(() -> {
            history.read(replica.log());
            return history.copyFor(missing.partId());
        });
    }

    private void discard(List<PartFact> replayed) {
        replica.changes().discard(replayed.stream().map(PartFact::partId).toList());
        replayed.clear();
    }

    private void replayGaps(RepairPlan plan, List<PartFact> replayed, Allowance allowance) {
        Map<PartId, String> refused = new LinkedHashMap<>();
        for (RepairPlan.Gap gap : hasMissedChecksum ? List.<RepairPlan.Gap> of() : plan.gaps()) {
            try {
                PartFact fact = gap.fact()
                        .orElseThrow(() -> new NotReplayableException("the log no longer has its Kafka offsets"));
                allowance.checkRunning();
                replayed.add(new PartReplay(context.replicas(), replica.storage(), fact).run(context.replay(),
                        Instant.ofEpochMilli(gap.loggedAtMs())));
            } catch (NotReplayableException e) {
                refused.put(gap.part(), String.valueOf(e.getMessage()));
            }
        }
        if (hasMissedChecksum || (!refused.isEmpty() && mayHaveDeletedRows(plan))) {
            discard(replayed);
            plan.gaps()
                    .forEach(gap -> refused.putIfAbsent(gap.part(),
                            "reading it from Kafka again could bring deleted rows back"));
        }
        if (!refusals.keySet().containsAll(refused.keySet())) {
            confirmation = context.deadline(context.maxWait());
        }
        refusals.clear();
        refusals.putAll(refused);
    }

    private boolean mayHaveDeletedRows(RepairPlan plan) {
        return !plan.hasKeptAllRows() || replica.storage().index().mutations().mayHaveChanged(missing);
    }

    private void requireMayLose(RepairPlan plan, PartCopies.Census census) {
        if (refusals.isEmpty()) {
            return;
        }
        Optional<String> obstacle = obstacle(plan, census);
        // If ancestors exist, another replica may be about to save most rows. If replicas are unreachable, more ancestors may appear.
        if (census.silent().isEmpty()
                && ((!hasPieces && plan.copies().isEmpty()) || (obstacle.isPresent() && othersTurn.isPassed()))) {
            fetch.markBeyondRecovery();
        }
        if (!census.silent().isEmpty()) {
            othersTurn = context.deadline(context.maxWait().multipliedBy(OTHERS_TIMEOUTS));
        }
        if (obstacle.isPresent() || !confirmation.isPassed()) {
            throw new RetriableException("it cannot be rebuilt: " + reasons() + "; it is not declared lost: "
                    + obstacle.orElse("that needs a second try after " + context.maxWait().toSeconds() + " s"));
        }
    }

    private Optional<String> obstacle(RepairPlan plan, PartCopies.Census census) {
        List<String> holders = census.possibleHolders(missing.partId());
        if (!holders.isEmpty()) {
            return Optional
                    .of("these replicas had the part, or may have a good or damaged copy: "
                            + String.join(", ", holders));
        }
        if (!plan.doubtful().isEmpty()) {
            return Optional.of("part " + plan.doubtful().getFirst().name() + " may hold some of its rows");
        }
        return replica.firstFill().isComplete() ? Optional.empty() : Optional.of("this replica is new");
    }

    private String reasons() {
        return refusals.values().stream().distinct().limit(3).collect(Collectors.joining("; "));
    }

    private void declareLosses(RepairPlan plan) {
        if (!hasPieces) {
            declare(missing.partId(), Optional.of(missing),
                    refusals.isEmpty() ? "all its sources are lost" : reasons());
            return;
        }
        for (RepairPlan.Gap gap : plan.gaps()) {
            String why = refusals.get(gap.part());
            if (why != null) {
                declare(gap.part(), gap.fact(), why);
            }
        }
    }

    private void declare(PartId part, Optional<PartFact> fact, String why) {
        context.reach(RepairFailpoints.BEFORE_LOSS);
        String what = fact.map(known -> known.name() + " (" + part + "): " + PartLosses.describe(known))
                .orElse("source " + part + " of " + missing.name());
        repairs.declareLost(missing, part, what + "; " + why, () -> {
            requireUndeclared(part);
            // Before the entry: after a crash nobody would do it, and a repeated INSERT would be dropped as a duplicate.
            DroppedBlocks blocks = new DroppedBlocks(context.replicas().znodes(), context.replicas().fence(),
                    replica.path(), replica.tableId().toString());
            Znodes znodes = context.replicas().znodes();
            if (new ClusterLevel(znodes).behind().isEmpty()) {
                blocks.forgetLostPart(fact.orElse(missing), history.originsOf(part),
                        Topologies.entered(znodes).size() > 1);
            } else {
                fact.ifPresent(lost -> blocks.forgetPart(lost, history.originsOf(part)));
            }
        });
        context.reach(RepairFailpoints.AFTER_LOSS);
    }

    private void requireUndeclared(PartId piece) {
        readLog();
        if (history.isDeclaredLost(piece)) {
            throw new SourcesGoneException();
        }
    }

    private void replace(RepairPlan plan, List<PartFact> replayed, Allowance allowance) {
        int replayedCount = replayed.size();
        if (replayedCount == 1 && replayed.getFirst().name().equals(missing.name())
                && replayed.getFirst().contentChecksum().equals(missing.contentChecksum())) {
            context.reach(RepairFailpoints.BEFORE_REPLACE);
            repairs.replace(missing, replayed.removeFirst());
        } else {
            merge(plan, replayed, allowance);
        }
        context.replayedParts().add(replayedCount);
        LOG.warn("No live replica had part {} of {}. It is made again from {} blocks in Kafka and {} source parts",
                missing.name(), replica.path(), replayedCount, plan.copies().size());
        context.reach(RepairFailpoints.AFTER_REPLACE);
    }

    private void merge(RepairPlan plan, List<PartFact> replayed, Allowance allowance) {
        List<VisiblePart> pieces = new ArrayList<>();
        try {
            Stream.concat(plan.copies().stream(), replayed.stream())
                    .sorted(Comparator.comparingLong(PartFact::minBlock))
                    .forEachOrdered(piece -> pieces
                            .add(new VisiblePart(replica.copies().borrow(piece), piece, replica.replica(), 0)));
            context.reach(RepairFailpoints.BEFORE_REPLACE);
            repairs.merge(missing, pieces, allowance, result -> {
                if (!replayed.isEmpty() && mayHaveDeletedRows(plan)
                        && !result.contentChecksum().equals(missing.contentChecksum())) {
                    hasMissedChecksum = true;
                    throw new UserException(ErrorCode.ABORTED, "its rebuilt sources do not merge into the same rows");
                }
            });
        } finally {
            pieces.forEach(piece -> piece.stored().release());
        }
    }
}
