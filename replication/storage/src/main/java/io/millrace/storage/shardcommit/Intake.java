package io.millrace.storage.shardcommit;

import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.InsertTarget;
import java.util.List;
import java.util.function.Supplier;

/** Makes rows for this node's tables of what a writer sends. Called on the thread of each call. */
@FunctionalInterface
public interface Intake {
    /**
     * @param quorums of the targets' tables, each once
     * @param check   runs after each fence token is taken and before it is given; throws a RetriableException if this shard no longer takes
     *                the rows. It must not keep them in memory
     */
    record Taken(List<InsertTarget> targets, List<TableQuorum> quorums, Runnable check) {}

    /**
     * @param messages gives those of one {@link ShardRows}, in order; all must be taken
     * @throws UserException      the rows are refused
     * @throws RetriableException they are refused here and now
     */
    Taken take(Supplier<byte[]> messages);
}
