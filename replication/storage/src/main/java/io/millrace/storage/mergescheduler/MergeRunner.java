package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.table.ViewCursor;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.merge.MergeProgress;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.PartMerger;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs the merges of one table from claim to commit. For any thread; a call does its work on the caller's thread. */
final class MergeRunner {
    /** How long a finished result waits for ZooKeeper. */
    private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(30);
    /** During heavy inserts a background merge pauses after each stretch of work. */
    private static final Duration STRETCH = Duration.ofMillis(50);

    /** How a merge ended, unless it failed. */
    enum Outcome {
        COMMITTED,
        /** A source is being merged here, is being read by a job, or is not on enough replicas yet. */
        NOT_NOW,
        /** Another merge, a drop or a job took a source, or a mutation was killed. */
        OVERTAKEN
    }

    private final MergeContext context;
    private final TableReplica replica;
    private final PartIndex index;
    private final Supplier<MergeRecipe> recipes;
    private final MergeClaims claims;
    private final SecondCopy secondCopy;
    private final QuorumCopies quorumCopies;

    MergeRunner(MergeContext context, TableReplica replica, Supplier<MergeRecipe> recipes, MergeClaims claims) {
        this.context = context;
        this.replica = replica;
        this.index = replica.storage().index();
        this.recipes = recipes;
        this.claims = claims;
        this.secondCopy = new SecondCopy(context, replica);
        this.quorumCopies = new QuorumCopies(context, replica);
    }

    boolean awaitSecondCopy(List<PartId> sources, Runnable checkpoint) {
        return secondCopy.await(sources, checkpoint);
    }

    /** Looks where incremental views read the table, so that no background merge is begun that could not be committed. */
    void readViewCursors() {
        claims.follow(new Tables(context.replicas().znodes()).head(replica.path())
                .map(head -> head.value().views())
                .orElse(List.of()));
    }

    boolean waitsForQuorum(PartFact part) {
        return quorumCopies.isHeld(part);
    }

    /** @param sources neighbours in the part set; for a repair, the one missing part */
    Outcome run(RunningMerge.Reason reason, List<PartId> sources, MergeRule extraRule, Allowance allowance) {
        return run(reason, sources, recipes.get().followedBy(extraRule), allowance);
    }

    Outcome run(RunningMerge.Reason reason, List<PartId> sources, MergeRecipe recipe, Allowance allowance) {
        return run(reason, sources, recipe, Long.MAX_VALUE, allowance);
    }

    /** Rewrites one part, with the mutations that it lacks up to this one. */
    Outcome mutate(PartId part, long lastMutationId, Allowance allowance) {
        return run(RunningMerge.Reason.MUTATION, List.of(part), recipes.get().forMutation(), lastMutationId, allowance);
    }

    private Outcome run(RunningMerge.Reason reason, List<PartId> sources, MergeRecipe recipe, long lastMutationId,
            Allowance allowance) {
        if (!claims.claim(sources)) {
            return Outcome.NOT_NOW;
        }
        try {
            List<PartFact> facts = sources.stream()
                    .map(id -> index.find(id).orElseThrow(SourcesGoneException::new).fact())
                    .toList();
            if (reason != RunningMerge.Reason.REPAIR && !claims.jobsAllowMerge(facts.getFirst(), facts.getLast())) {
                return Outcome.NOT_NOW;
            }
            if (reason != RunningMerge.Reason.REQUESTED && facts.size() > 1) {
                readViewCursors();
                if (claims.crossesViewCursor(facts.getFirst(), facts.getLast())) {
                    return Outcome.NOT_NOW;
                }
            }
            List<PartId> read = reason == RunningMerge.Reason.REPAIR
                    ? index.wholeCover(sources.getFirst()).stream().map(PartRecord::partId).toList()
                    : sources;
            try (PartSnapshot held = index.snapshotOf(read).orElse(null)) {
                if (held == null || read.isEmpty()) {
                    return Outcome.NOT_NOW;
                }
                // A repair makes the missing part again. Later mutations could fail it.
                long lastId = reason == RunningMerge.Reason.REPAIR ? facts.getFirst().mutatedUpTo() : lastMutationId;
                Task task = new Task(reason, facts, new MutatingRecipe(recipe, index, held.parts(), lastId), allowance);
                // A cold result outlives this node's disk, so nobody has to be able to repair it.
                if (reason != RunningMerge.Reason.REPAIR
                        && !((TargetDisk.coldDiskOf(facts).isPresent() || awaitSecondCopy(sources, task::checkpoint))
                                && quorumCopies.await(facts, task::checkpoint))) {
                    return Outcome.NOT_NOW;
                }
                task.run(held.parts(), _ -> {});
                return Outcome.COMMITTED;
            }
        } catch (SourcesGoneException e) {
            return Outcome.OVERTAKEN;
        } finally {
            claims.release(sources);
        }
    }

    /** See {@link RepairCommits#merge}. */
    void repair(PartFact missing, List<VisiblePart> pieces, Allowance allowance, Consumer<PartFact> check) {
        claims.requireRunning();
        new Task(RunningMerge.Reason.REPAIR, List.of(missing),
                new MutatingRecipe(recipes.get(), index, pieces, missing.mutatedUpTo()), allowance).run(pieces, check);
    }

    /** One merge. Owned by the thread that runs it. */
    private final class Task {
        private final RunningMerge.Reason reason;
        private final List<PartFact> sources;
        private final MutatingRecipe recipe;
        private final Allowance allowance;
        private final MergeProgress progress = new MergeProgress();
        private final String token = "merge-" + context.replicas().partIds().get();
        private Deadline stretch = context.deadline(STRETCH);

        Task(RunningMerge.Reason reason, List<PartFact> sources, MutatingRecipe recipe, Allowance allowance) {
            this.reason = reason;
            this.sources = sources;
            this.recipe = recipe;
            this.allowance = allowance;
        }

        void run(List<VisiblePart> parts, Consumer<PartFact> check) {
            RunningMerge merge = new RunningMerge(replica.tableId(), reason,
                    parts.stream().map(VisiblePart::fact).toList(), context.replicas().clock().millis(),
                    context.nowNs(), progress);
            long roomBytes = context.roomBytes();
            Optional<PartFact> committed = Optional.empty();
            Optional<RuntimeException> failure = Optional.empty();
            context.history().started(merge);
            try {
                if (merge.sourceBytes() > roomBytes) {
                    throw new UserException(ErrorCode.NOT_ENOUGH_SPACE, "Not enough disk space to merge "
                            + merge.resultName() + ": it needs " + 2 * merge.sourceBytes() + " free bytes");
                }
                context.reach(MergeFailpoints.BEFORE_WRITE);
                Optional<PartFact> result = reason == RunningMerge.Reason.REPAIR
                        ? new RepairMerge(context, replica, sources.getFirst(), this::write).run(recipe, parts)
                        : write(recipe, parts); // step 1
                new MergePublisher(context, replica, PUBLISH_TIMEOUT, this::requireRunning).replace(token, sources,
                        result, new MergePublisher.Effect(recipe.hasMutations(), changeOfRows(result),
                                reason == RunningMerge.Reason.REQUESTED),
                        () -> {
                            result.ifPresent(check);
                            recipe.confirm();
                        });
                committed = result;
            } catch (RuntimeException e) {
                failure = Optional.of(e);
                throw e;
            } finally {
                context.history()
                        .finished(new FinishedMerge(merge, Duration.ofNanos(context.nowNs() - merge.startedAtNs()),
                                committed, failure));
            }
        }

        /** What has changed rows beyond the engine's rule; empty if nothing has. */
        private Optional<ViewCursor.Cause> changeOfRows(Optional<PartFact> result) {
            if (reason == RunningMerge.Reason.REPAIR) {
                return MergePublisher.changeByRepair(sources.getFirst(), result);
            }
            return !recipe.hasChangedRows() ? Optional.empty()
                    : Optional.of(recipe.hasMutations() ? ViewCursor.Cause.MUTATION : ViewCursor.Cause.MERGE_RULE);
        }

        private Optional<PartFact> write(MutatingRecipe by, List<VisiblePart> parts) {
            Optional<ColdPlace> place = TargetDisk.coldDiskOf(sources)
                    .map(disk -> context.placeOn(disk, replica.tableId()));
            Optional<StoredPart> result = new PartMerger(by, allowance, progress, this::checkpoint)
                    .merge(context.replicas().store(), token, context.replicas().partIds().get(), place, parts);
            result.ifPresent(part -> replica.storage().adopt(part, token));
            return result.map(part -> part.fact().advancedTo(by.dataVersion()));
        }

        private void requireRunning() {
            claims.requireRunning();
            allowance.checkRunning();
        }

        void checkpoint() {
            requireRunning();
            if (stretch.isPassed()) {
                MergePublisher.requireNeighbours(index, sources); // only to give up early
                recipe.requireNotKilled();
                if (reason == RunningMerge.Reason.BACKGROUND && context.load().isHeavy(context.nowNs())) {
                    context.sleep(MergePace.restAfter(STRETCH, index.mostPartsInPartition(), recipe.settings(),
                            context.history().running().size(), Runtime.getRuntime().availableProcessors()));
                }
                stretch = context.deadline(STRETCH);
            }
        }
    }
}
