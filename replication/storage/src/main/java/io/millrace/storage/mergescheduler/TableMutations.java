package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartIndex;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Submits, awaits and kills the mutations of one table. For any thread; throws as {@link TableMerges} does. */
public final class TableMutations {
    /** Well below ZooKeeper's limit of 1 MB. */
    public static final int MAX_COMMAND_BYTES = 800_000;
    /** The list of mutations is sent to a clone in one frame. */
    private static final int MAX_UNFINISHED_BYTES = 8 << 20;
    private static final int MAX_UNFINISHED = 1000;
    private static final Duration LONGEST_POLL = Duration.ofMillis(250);

    private final MergeContext context;
    private final TableReplica replica;
    private final PartIndex index;
    private final MergeClaims claims;

    TableMutations(MergeContext context, TableReplica replica, MergeClaims claims) {
        this.context = context;
        this.replica = replica;
        this.index = replica.storage().index();
        this.claims = claims;
    }

    /** Step 1. Returns the mutation's id. */
    public long submit(MutationCommand command, Duration timeout) {
        if (command.sizeBytes() > MAX_COMMAND_BYTES) {
            throw new UserException(ErrorCode.TOO_BIG_AST,
                    "The mutation has " + command.sizeBytes()
                            + " bytes with the values of its subqueries; the limit is "
                            + MAX_COMMAND_BYTES + ". Split it into several statements");
        }
        context.reach(MutationFailpoints.BEFORE_SUBMIT);
        long id = publisher(timeout).decide(() -> {
            requireRoom();
            return Optional.of(new MutationEvent.Submitted(command));
        }).orElseThrow();
        context.reach(MutationFailpoints.AFTER_SUBMIT);
        return id;
    }

    private void requireRoom() {
        List<Mutation> unfinished = index.mutations().unfinished();
        if (unfinished.size() >= MAX_UNFINISHED
                || unfinished.stream().mapToLong(each -> each.command().sizeBytes()).sum() > MAX_UNFINISHED_BYTES) {
            throw new UserException(ErrorCode.TOO_MANY_MUTATIONS, "Too many unfinished mutations (" + unfinished.size()
                    + "). Look in system.mutations for one that fails or waits for a stopped replica");
        }
    }

    /** False for the deletion of rows that have gone to another shard: they would be in both. */
    public boolean canKill(long id) {
        return index.mutations().find(id).filter(mutation -> mutation.command().isMove()).isEmpty();
    }

    /** Parts that have not had the mutation stay as they are. Returns false if there are none, or unless {@link #canKill}. */
    public boolean kill(long id, Duration timeout) {
        return publisher(timeout).decide(() -> index.mutations()
                .find(id)
                .filter(mutation -> !mutation.command().isMove())
                .map(this::pendingBlocks)
                .filter(blocks -> !blocks.isEmpty())
                .map(blocks -> new MutationEvent.Killed(id, blocks))).isPresent();
    }

    private List<MutationEvent.Blocks> pendingBlocks(Mutation mutation) {
        List<MutationEvent.Blocks> ranges = new ArrayList<>();
        for (String partition : index.partitions()) {
            boolean isInRange = false;
            for (PartRecord part : index.inPartition(partition)) {
                boolean isPending = mutation.isPendingFor(part.fact());
                if (isPending) {
                    long first = isInRange ? ranges.removeLast().minBlock() : part.fact().minBlock();
                    ranges.add(new MutationEvent.Blocks(partition, first, part.fact().maxBlock()));
                }
                isInRange = isPending;
            }
        }
        return ranges;
    }

    /**
     * Waits until the rows from before the mutation are gone from disk. Only the statement's own timeout ends the wait early.
     *
     * @param sync as {@code mutations_sync}: 0 waits for no replica, 1 for this one, 2 for all, 3 for the live ones
     * @throws UserException UNFINISHED if the mutation fails or is killed, or with 2 if a replica is not alive
     */
    public void await(long id, long sync) {
        Retry pauses = Retry.doubling(Duration.ofMillis(2), LONGEST_POLL);
        for (long round = 0; replica.view().appliedIndex() < id || (sync > 0 && !isPurged(id, sync)); round++) {
            claims.requireWanted();
            context.sleep(pauses.pauseAfter(round / 4));
        }
    }

    private boolean isPurged(long id, long sync) {
        Mutation mutation = index.mutations().find(id).orElse(null);
        if (mutation == null) {
            return true; // done and forgotten
        }
        if (mutation.isKilled()) {
            throw new UserException(ErrorCode.UNFINISHED, "Mutation " + mutation.name() + " was killed");
        }
        if (mutation.isDone()) {
            return true;
        }
        requireNoFailure(mutation);
        return mutation.purgedBy().contains(replica.replica()) && (sync == 1 || isPurgedByOthers(mutation, sync == 2));
    }

    /** An earlier mutation that fails holds this one up on the parts that lack both. */
    private void requireNoFailure(Mutation mutation) {
        for (Mutation each : index.mutations().upTo(mutation.id()).all()) {
            MutationEvent.Failed failure = each.failure().orElse(null);
            if (failure != null && replica.storage()
                    .partSet()
                    .stream()
                    .map(PartRecord::fact)
                    .anyMatch(part -> each.isPendingFor(part) && mutation.isPendingFor(part))) {
                throw new UserException(ErrorCode.UNFINISHED,
                        "Mutation " + each.name() + " failed on part " + failure.partName()
                                + ". It is retried until it succeeds or KILL MUTATION ends it. Cause: "
                                + failure.reason());
            }
        }
    }

    private boolean isPurgedByOthers(Mutation mutation, boolean needsAll) {
        List<ReplicaStatus> behind;
        try {
            behind = replica.registry()
                    .list()
                    .stream()
                    .filter(other -> !mutation.purgedBy().contains(other.replica()))
                    .toList();
        } catch (RetriableException e) {
            // The error must not suggest that the statement can be sent again.
            throw new UserException(ErrorCode.UNFINISHED,
                    "Mutation " + mutation.name() + " is done here and goes on in the background."
                            + " The other replicas cannot be listed: " + e.getMessage(),
                    e);
        }
        if (behind.stream().anyMatch(ReplicaStatus::isAlive)) {
            return false;
        }
        if (needsAll && !behind.isEmpty()) {
            throw new UserException(ErrorCode.UNFINISHED,
                    "Mutation " + mutation.name()
                            + " is done on all live replicas. These will apply it when they return: "
                            + String.join(", ", behind.stream().map(ReplicaStatus::replica).toList()));
        }
        return true;
    }

    private MergePublisher publisher(Duration timeout) {
        return new MergePublisher(context, replica, timeout, claims::requireWanted);
    }
}
