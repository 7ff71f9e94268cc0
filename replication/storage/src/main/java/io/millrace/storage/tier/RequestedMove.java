package io.millrace.storage.tier;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.mergescheduler.Relocation;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The moves that one statement asks for. They run on its thread, whichever replica is the executor, and wait for no part to settle. */
public record RequestedMove(Tiers node, TableReplica replica, TableMerges merges, Allowance allowance) {
    private static final Duration POLL = Duration.ofMillis(50);

    /** The parts that match, of all that were committed before this call. */
    public List<PartFact> find(Predicate<PartFact> which, Duration maxWait) {
        merges.sync(maxWait);
        return replica.storage().partSet().stream().map(PartRecord::fact).filter(which).toList();
    }

    /**
     * Moves the rows of these parts, also if they are merged meanwhile. Throws as {@link TableMerges} does.
     *
     * @param maxWait how long to wait, each time, for ZooKeeper, running merges and missing parts
     */
    public void move(List<PartFact> parts, PolicyVolume target, Duration maxWait) {
        for (PartFact part : parts) {
            Deadline deadline = node.deadline(maxWait);
            while (!tryToMove(part, target)) {
                if (deadline.isPassed() || !deadline.sleep(POLL)) {
                    throw new UserException(ErrorCode.TIMEOUT_EXCEEDED, "Cannot move part " + part.name() + " within "
                            + maxWait.toSeconds() + " s: it is being merged, mutated, moved or fetched");
                }
            }
        }
        merges.sync(maxWait); // fails if the table was closed, and so only looked empty
    }

    private boolean tryToMove(PartFact wanted, PolicyVolume target) {
        Optional<PartFact> now = replica.storage()
                .index()
                .between(wanted.tablePartition(), 0, wanted.maxBlock() + 1)
                .stream()
                .map(PartRecord::fact)
                .filter(part -> part.maxBlock() >= wanted.minBlock() && !target.holds(part))
                .findFirst();
        return now.isEmpty() || node.moves()
                .run(replica.tableId(), merges, now.get(), target.diskFor(now.get()),
                        this::requireRunning) == Relocation.Outcome.MOVED;
    }

    private void requireRunning() {
        allowance.checkRunning();
        if (node.isStopped(replica.tableId())) {
            throw new UserException(ErrorCode.ABORTED,
                    "Cancelled moving parts: moves are stopped; run SYSTEM START MOVES");
        }
    }
}
