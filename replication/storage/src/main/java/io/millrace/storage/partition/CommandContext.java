package io.millrace.storage.partition;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the steps of one command share.
 *
 * @param maxWait timeout for ZooKeeper, missing parts and mutations, each time
 */
record CommandContext(ReplicaContext node, Allowance allowance, Duration maxWait) {
    LooseFiles files() {
        return node.store().looseFiles().orElseThrow();
    }

    Deadline deadline() {
        return Deadline.after(node.ticker(), maxWait);
    }

    long sync(PartitionTable table) {
        return table.merges().sync(maxWait);
    }

    DetachedParts detachedOf(PartitionTable table) {
        return new DetachedParts(files(), table.replica().tableId());
    }

    JointCommit jointCommit(PartitionTable home, String token) {
        return new JointCommit(node.znodes(), node.fence(), home.replica().path(), token);
    }

    /** The chosen parts that queries see here, whatever the log has. Close the result. */
    PartSnapshot holdLocal(PartitionTable table, PartChoice choice) {
        try (PartSnapshot all = table.replica().storage().snapshot()) {
            return all.only(part -> choice.hasPart(part.fact()));
        }
    }

    /** The chosen parts, with every insert that was committed before this call. Close the result. */
    PartSnapshot hold(PartitionTable table, PartChoice choice) {
        long start = sync(table);
        return retry(() -> {
            List<PartFact> parts = table.parts(choice, start);
            if (parts.isEmpty()) {
                sync(table); // fails if the table is closed and only looks empty
            }
            return table.hold(parts);
        });
    }

    /** Repeats an attempt that fails with a {@link RetriableException}. */
    <T> T retry(Supplier<T> attempt) {
        try {
            return Retry.doubling(Duration.ofMillis(5), Duration.ofMillis(200))
                    .call(deadline(), List.of(RetriableException.class), () -> {
                        allowance.checkRunning();
                        return attempt.get();
                    }, (last, _) -> new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                            "Gave up after " + maxWait.toSeconds() + " s: " + last.getMessage(), last));
        } catch (SupersededException e) {
            throw e;
        } catch (ConflictException e) {
            throw new UserException(ErrorCode.ABORTED, "The table was dropped: " + e.getMessage(), e);
        }
    }

    void repeat(Runnable attempt) {
        retry(() -> {
            attempt.run();
            return true;
        });
    }
}
