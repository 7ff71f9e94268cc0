package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.merge.MergePolicy;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** One OPTIMIZE. Used once, by the statement's thread. */
final class Optimization {
    private static final Duration POLL = Duration.ofMillis(50);

    private final MergeContext context;
    private final TableReplica replica;
    private final PartIndex index;
    private final Supplier<MergeRecipe> recipe;
    private final MergeClaims claims;
    private final MergeRunner runner;
    private final OptimizeRequest request;
    private final Allowance allowance;
    private boolean hasMerged;

    Optimization(MergeContext context, TableReplica replica, Supplier<MergeRecipe> recipe, MergeClaims claims,
            MergeRunner runner, OptimizeRequest request, Allowance allowance) {
        this.context = context;
        this.replica = replica;
        this.index = replica.storage().index();
        this.recipe = recipe;
        this.claims = claims;
        this.runner = runner;
        this.request = request;
        this.allowance = allowance;
    }

    /** Returns whether there was anything to merge. */
    boolean run() {
        new MergePublisher(context, replica, request.maxWait(), this::checkpoint).sync();
        long lastBlock = replica.view().appliedIndex();
        for (String partition : partitions()) {
            MergeClaims.Reservation blocks = new MergeClaims.Reservation(partition, lastBlock);
            claims.reserve(blocks);
            try {
                optimize(partition, lastBlock);
            } finally {
                claims.unreserve(blocks);
            }
        }
        claims.requireOpen(); // a closed table looks empty
        return hasMerged;
    }

    private List<String> partitions() {
        if (request.partition().isPresent()) {
            return List.of(request.partition().get());
        }
        List<String> all = index.partitions();
        return request.isFinal() ? all
                : all.stream().max(Comparator.comparingInt(each -> index.inPartition(each).size())).stream().toList();
    }

    private void optimize(String partition, long lastBlock) {
        Deadline deadline = context.deadline(request.maxWait());
        while (true) {
            checkpoint();
            List<PartRecord> parts = index.between(partition, 0, lastBlock + 1);
            boolean isSkipped = request.skipsMerged() && parts.size() == 1 && parts.getFirst().fact().level() > 0;
            if (isSkipped || parts.size() < (request.isFinal() ? 1 : 2)) {
                return;
            }
            boolean hasChanged = false;
            for (List<PartId> group : nextRound(parts.stream().map(PartRecord::partId).toList())) {
                boolean isLast = group.size() == parts.size();
                MergeRunner.Outcome outcome = runner.run(RunningMerge.Reason.REQUESTED, group,
                        isLast ? request.extraRule() : MergeRule.KEEP_ALL, allowance);
                hasMerged |= outcome == MergeRunner.Outcome.COMMITTED;
                hasChanged |= outcome != MergeRunner.Outcome.NOT_NOW;
                if (isLast && outcome == MergeRunner.Outcome.COMMITTED) {
                    return;
                }
            }
            if (hasChanged) {
                deadline = context.deadline(request.maxWait());
            } else if (deadline.isPassed()) {
                throw timeout(partition, parts);
            } else {
                context.sleep(POLL);
            }
        }
    }

    /** The merges to run next; none while a part is missing. */
    private List<List<PartId>> nextRound(List<PartId> parts) {
        try (PartSnapshot held = index.snapshotOf(parts).orElse(null)) {
            if (held == null) {
                return List.of();
            }
            List<List<PartId>> groups = new MergePolicy(recipe.get().settings(), Long.MAX_VALUE,
                    context.limits().memoryBytes()).groups(held.parts())
                    .stream()
                    .filter(group -> group.size() > 1)
                    .map(group -> group.stream().map(VisiblePart::partId).toList())
                    .toList();
            // If no two parts fit by the estimate, the statement's allowance decides.
            return groups.isEmpty() ? List.of(parts.subList(0, Math.min(2, parts.size()))) : groups;
        }
    }

    private UserException timeout(String partition, List<PartRecord> parts) {
        String why = parts.stream()
                .filter(part -> part.state() == PartState.KNOWN)
                .findFirst()
                .map(part -> "part " + part.fact().name() + " is not on this replica; see system.replication_queue")
                .orElse("its parts are being merged, or other replicas are still fetching them");
        return new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                "Cannot optimize partition " + partition + " within " + request.maxWait().toMillis() + " ms: " + why);
    }

    private void checkpoint() {
        claims.requireRunning();
        allowance.checkRunning();
    }
}
