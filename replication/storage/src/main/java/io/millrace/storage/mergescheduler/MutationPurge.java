package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.replica.ReplicaStatus;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartIndex;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Steps 4 and 5 of the mutations of one table. Used by one merge thread at a time. */
final class MutationPurge {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Retry FILE_PAUSES = Retry.doubling(Duration.ofMillis(2), Duration.ofSeconds(1));
    /** Polled, because no log entry reports that a stopped replica was removed from the table. */
    private static final Duration REPLICA_PAUSE = Duration.ofSeconds(5);

    private final MergeContext context;
    private final TableReplica replica;
    private final PartIndex index;
    private final MergeClaims claims;
    /** For each mutation that all parts have had: the other files that the table had at that time, and still has. */
    private final Map<Long, Set<PartId>> oldFiles = new HashMap<>();
    private long waitCount;

    MutationPurge(MergeContext context, TableReplica replica, MergeClaims claims) {
        this.context = context;
        this.replica = replica;
        this.index = replica.storage().index();
        this.claims = claims;
    }

    /** Returns when to look again. */
    Duration run() {
        List<Mutation> unfinished = index.mutations().unfinished();
        List<PartFact> parts = index.partsAndStandIns(); // after the list, so that they are not older
        List<PartFact> uncovered = index.uncovered(); // before the files are listed, since a repair may leave some
        List<Mutation> applied = unfinished.stream()
                .filter(each -> parts.stream().noneMatch(each::isPendingFor))
                .filter(each -> isReported(each) || uncovered.stream().noneMatch(part -> mayBringOldRows(part, each)))
                .toList();
        oldFiles.keySet().retainAll(applied.stream().filter(each -> !isReported(each)).map(Mutation::id).toList());
        if (applied.isEmpty()) {
            return REPLICA_PAUSE;
        }
        Set<PartId> strays = replica.changes().filesOutside(parts);
        List<Mutation> purged = applied.stream()
                .filter(each -> isReported(each) || areOldFilesGone(each, strays))
                .toList(); // step 4
        if (!purged.isEmpty()) {
            report(purged);
        }
        waitCount = purged.size() == applied.size() ? 0 : waitCount + 1;
        return waitCount == 0 ? REPLICA_PAUSE : FILE_PAUSES.pauseAfter(waitCount);
    }

    /** The repair of a missing part fetches its sources, which may be from before the mutation. */
    private static boolean mayBringOldRows(PartFact missing, Mutation mutation) {
        return missing.minBlock() < mutation.id() && mutation.command().concerns(missing);
    }

    private boolean isReported(Mutation mutation) {
        return mutation.purgedBy().contains(replica.replica());
    }

    private boolean areOldFilesGone(Mutation mutation, Set<PartId> strays) {
        Set<PartId> files = oldFiles.computeIfAbsent(mutation.id(), _ -> new HashSet<>(strays));
        files.retainAll(strays);
        return files.isEmpty();
    }

    private void report(List<Mutation> purged) {
        List<String> replicas = replica.registry().list().stream().map(ReplicaStatus::replica).toList();
        List<Long> news = purged.stream()
                .filter(each -> !isReported(each) || each.purgedBy().containsAll(replicas))
                .map(Mutation::id)
                .toList();
        if (!news.isEmpty()) {
            context.replicas().store().deletion().purge();
            context.reach(MutationFailpoints.AFTER_PURGE);
            // Fails if the table is closed, which would otherwise look empty.
            new MergePublisher(context, replica, TIMEOUT, claims::requireOpen)
                    .report(new MutationEvent.Purged(news, replicas)); // step 5
            context.reach(MutationFailpoints.AFTER_REPORT);
        }
    }
}
