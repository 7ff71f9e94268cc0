package io.millrace.storage.quorum;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.replica.QuorumMark;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.ReplicaChanges;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A read with {@code select_sequential_consistency}. For any thread. */
public final class SequentialRead {
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);

    private SequentialRead() {}

    /**
     * The parts with every quorum insert acknowledged before this call, without the insert that holds the lock and lacks copies.
     *
     * @throws UserException REPLICA_IS_NOT_IN_QUORUM (289)
     */
    public static PartSnapshot snapshot(String name, TableReplica replica) {
        TableQuorum table = new TableQuorum(name, replica, true);
        try {
            catchUp(table, table.deadline(FETCH_TIMEOUT));
            try (PartSnapshot all = table.replica().storage().snapshot()) {
                // Read again: the snapshot may have an insert that began meanwhile.
                Optional<BlockSpan> hidden = table.marks().read().turn().flatMap(table.turns()::settle);
                return all.only(part -> hidden.isEmpty() || !hidden.get().contains(part.fact()));
            }
        } catch (RetriableException | TableGoneException e) {
            throw new UserException(ErrorCode.REPLICA_IS_NOT_IN_QUORUM,
                    "Replica " + table.replica().replica() + " may lack rows that were written to a quorum of table "
                            + table.name() + ": " + e.getMessage()
                            + ". Ask another replica, or set select_sequential_consistency = 0",
                    e);
        }
    }

    private static void catchUp(TableQuorum table, Deadline deadline) {
        QuorumMark mark = table.latest(table.marks()::read);
        if (mark.equals(QuorumMark.NONE)) {
            return;
        }
        ReplicaChanges here = table.replica().changes();
        long last = Math.min(mark.lastBlock(2), here.endOfLog());
        List<BlockSpan> needed = mark.turn()
                .flatMap(table.turns()::settle)
                .map(hidden -> List.of(BlockSpan.upTo(hidden.first() - 1), new BlockSpan(hidden.last() + 1, last)))
                .orElse(List.of(BlockSpan.upTo(last)));
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50));
        while (table.replica().storage().swap().isPending()
                || !needed.stream().allMatch(blocks -> here.holds(blocks.first(), blocks.last()))) {
            Allowance.checkCurrent();
            if (!retry.pause(deadline)) {
                throw new RetriableException("it has not fetched all blocks up to " + last);
            }
        }
    }
}
