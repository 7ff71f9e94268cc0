package io.millrace.storage.shardcommit;

import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.InsertTarget;
import java.util.List;
import java.util.function.Supplier;

/**
 * Decodes the rows that a node of another shard, the writer, sends for this node's tables as its share of an insert across shards. Called
 * on the thread that serves the writer's call.
 */
@FunctionalInterface
public interface Intake {
    /**
     * The rows that an inserting node of another shard, the writer, has sent, ready to be written to disk as parts.
     *
     * @param quorums for each target table once, the object that waits until enough replicas have the parts ({@code insert_quorum})
     * @param check runs each time before this node allows the writer to commit the rows. That permission is a fence token, the version of a
     *     znode that the commit depends on, and {@code check} runs after the token was read. It throws a RetriableException if this shard
     *     no longer accepts the rows. It must not keep the rows in memory
     */
    record Taken(List<InsertTarget> targets, List<TableQuorum> quorums, Runnable check) {}

    /**
     * Reads and decodes the rows that the inserting node of another shard sends for one block.
     *
     * @param messages supplies the messages of one {@link ShardRows} in order; the implementation must read all of them
     * @throws UserException if the rows are invalid for their tables
     * @throws RetriableException if this node cannot take the rows now, but another replica or a later attempt may
     */
    Taken take(Supplier<byte[]> messages);
}
