package io.millrace.storage.shardcommit;

import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.InsertTarget;
import java.util.List;
import java.util.function.Supplier;

/**
 * Turns the messages that a writer on another shard sends into rows for this node's tables. Called on the thread that serves the writer's
 * call.
 */
@FunctionalInterface
public interface Intake {
    /**
     * The rows that a writer has sent, ready to be written as parts.
     *
     * @param quorums the quorum of each target's table, once for each table
     * @param check runs each time before a fence token is given to the writer, after the token was read. It throws a RetriableException if
     *     this shard no longer accepts the rows. It must not keep the rows in memory
     */
    record Taken(List<InsertTarget> targets, List<TableQuorum> quorums, Runnable check) {}

    /**
     * Reads and decodes the rows that the writer sends for one block.
     *
     * @param messages supplies the messages of one {@link ShardRows} in order; the implementation must read all of them
     * @throws UserException if the rows are invalid for their tables
     * @throws RetriableException if this node cannot take the rows now, but another replica or a later attempt may
     */
    Taken take(Supplier<byte[]> messages);
}
