package io.millrace.storage.move;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.function.Function;

/**
 * This node's replica of a table whose rows move, at one version of its schema.
 *
 * @param name     for messages
 * @param recipe   reads and writes its parts; the rule is not used
 * @param sortKeys of blocks with the columns of the recipe's layout
 */
public record MovedTable(String name, TableReplica replica, TableMerges merges, MergeRecipe recipe,
        Function<Block, SortKey> sortKeys, TargetDisk targetDisk) {

    int schemaVersion() {
        return recipe.layout().schemaVersion();
    }

    /** Applies all that was committed before this call. Returns the applied log index. */
    long sync(Duration timeout) {
        try {
            return merges.sync(timeout);
        } catch (UserException e) {
            if (e.code() == ErrorCode.ABORTED) { // the node may be stopping, and another replica can take its place
                throw new RetriableException("replica " + replica.replica() + " of table " + name + " was closed", e);
            }
            throw e;
        }
    }

    /** Call it after reading the parts, because a closed table looks empty. */
    void requireAsBefore() {
        ReplicaPhase phase = replica.view().phase();
        if (phase != ReplicaPhase.FOLLOWING) {
            throw new RetriableException("replica " + replica.replica() + " of table " + name + " is " + phase);
        }
        requireSchema(replica.storage().layout().schemaVersion());
    }

    void requireSchema(int version) {
        if (version > schemaVersion()) {
            throw new RetriableException("table " + name + " was altered during the move");
        }
    }
}
