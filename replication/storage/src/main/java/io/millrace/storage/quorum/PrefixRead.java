package io.millrace.storage.quorum;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A read that sees a table as it was after some entry of its log, and never an earlier state than the last such read. For any thread. */
public final class PrefixRead {
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);

    private PrefixRead() {}

    /**
     * Returns the visible parts that come before the first one that is still on its way here; close it when done. It waits if a merge has
     * joined parts that are here with one that is not, because no record then says which of them came before the gap.
     *
     * @throws UserException if the merged part does not arrive in time
     */
    public static PartSnapshot snapshot(String name, TableReplica replica) {
        Optional<PartSnapshot> prefix = prefixOf(replica.storage());
        if (prefix.isPresent()) {
            return prefix.get();
        }
        Deadline deadline = new TableQuorum(name, replica, true).deadline(FETCH_TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50));
        while (prefix.isEmpty()) {
            Allowance.checkCurrent();
            if (!retry.pause(deadline)) {
                throw new UserException(ErrorCode.REPLICA_IS_NOT_IN_QUORUM, "Replica " + replica.replica()
                        + " is still fetching a part of " + name + ". Ask another node, or try again");
            }
            prefix = prefixOf(replica.storage());
        }
        return prefix.get();
    }

    private static Optional<PartSnapshot> prefixOf(TableStorage storage) {
        PartIndex index = storage.index();
        while (true) {
            long changeCount = index.changeCount();
            List<PartFact> missing = index.uncovered();
            try (PartSnapshot all = storage.snapshot()) {
                if (index.changeCount() == changeCount) {
                    return prefixOf(all, missing);
                }
            }
        }
    }

    private static Optional<PartSnapshot> prefixOf(PartSnapshot all, List<PartFact> missing) {
        // A query that needs an absent part fails, or is told to skip it.
        PartFact gap = missing.stream()
                .filter(part -> !all.absent().contains(part))
                .min(Comparator.comparingLong(PartFact::minBlock))
                .orElse(null);
        if (gap == null) {
            return Optional.of(all.share());
        }
        boolean isPartlyHere = all.parts()
                .stream()
                .anyMatch(part -> part.fact().minBlock() >= gap.minBlock() && part.fact().minBlock() <= gap.maxBlock());
        return isPartlyHere ? Optional.empty() : Optional.of(all.only(part -> part.fact().minBlock() < gap.minBlock()));
    }
}
