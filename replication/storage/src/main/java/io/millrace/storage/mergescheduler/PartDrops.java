package io.millrace.storage.mergescheduler;

import io.millrace.coordination.commit.DroppedBlocks;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.oncluster.ClusterTask;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Drops that a statement asks for: the parts, then their block hashes. For any thread; throws as {@link TableMerges} does. */
public final class PartDrops {

    private static final Duration POLL = Duration.ofMillis(50);

    private final MergeContext context;
    private final TableReplica replica;
    private final TableMerges merges;
    private final DroppedBlocks blocks;

    PartDrops(MergeContext context, TableReplica replica, TableMerges merges) {
        this.context = context;
        this.replica = replica;
        this.merges = merges;
        this.blocks = new DroppedBlocks(context.replicas().znodes(), context.replicas().fence(), replica.path(),
                replica.tableId().toString());
    }

    /** @param partition empty for all */
    public void dropPartition(Optional<String> partition, String reason, Duration timeout) {
        long start = ClusterTask.upTo(merges.sync(timeout));
        // Later inserts stay, unless a merge joins them with older rows first.
        List<PartFact> dropped = merges.drop(
                part -> part.minBlock() <= start && partition.map(part.tablePartition()::equals).orElse(true), reason,
                timeout);
        forgetPartition(partition, start, dropped, timeout);
    }

    /** Lets rows be inserted again that have left the table. See {@link DroppedBlocks#forgetPartition}. */
    public void forgetPartition(Optional<String> partition, long upToIndex, List<PartFact> gone, Duration timeout) {
        finish(() -> blocks.forgetPartition(partition, upToIndex, gone), timeout);
    }

    public void forgetParts(List<PartFact> gone, Duration timeout) {
        finish(() -> gone.forEach(blocks::forgetPart), timeout);
    }

    /** Returns false if the part set has no part of exactly this name. */
    public boolean dropPart(String name, Duration timeout) {
        List<PartFact> dropped = merges.drop(part -> part.name().equals(name), "DROP PART", timeout);
        forgetParts(dropped, timeout);
        return !dropped.isEmpty();
    }

    private void finish(Runnable forgetHashes, Duration timeout) {
        Retry.every(POLL)
                .call(context.deadline(timeout), List.of(RetriableException.class, LogTruncatedException.class), () -> {
                    forgetHashes.run();
                    return merges.sync(timeout);
                }, (last, _) -> new UserException(ErrorCode.UNFINISHED,
                        "The rows are dropped, but inserting them again may still count as a duplicate. Cause: "
                                + last.getMessage(),
                        last));
    }

    /**
     * Waits until all live replicas have applied what this one has, but for the last blocks from Kafka.
     *
     * @param withParts they must also have fetched the parts, so that they show no stand-ins
     */
    public void awaitReplicas(boolean withParts, Duration timeout) {
        long index = replica.reportedIndex();
        Deadline deadline = context.deadline(timeout);
        Retry retry = Retry.doubling(POLL, Duration.ofSeconds(1));
        while (true) {
            Allowance.checkCurrent();
            List<String> behind = replica.registry()
                    .list()
                    .stream()
                    .filter(other -> other.isAlive() && !other.replica().equals(replica.replica()))
                    .filter(other -> other.state().appliedIndex() < index
                            || (withParts && !hasParts(other.replica(), index)))
                    .map(ReplicaStatus::replica)
                    .toList();
            if (behind.isEmpty()) {
                return;
            }
            if (!retry.pause(deadline)) {
                throw new UserException(ErrorCode.UNFINISHED,
                        "The change is made, but these replicas have not applied it within "
                                + timeout.toSeconds() + " s: " + String.join(", ", behind));
            }
        }
    }

    private boolean hasParts(String other, long lastBlock) {
        Set<PartId> local = replica.changes().localPartsOf(other);
        return replica.storage()
                .partSet()
                .stream()
                .allMatch(part -> part.fact().minBlock() > lastBlock || local.contains(part.partId()));
    }
}
