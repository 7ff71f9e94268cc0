package io.millrace.database.table;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.ForwardingSink;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.SourceBlock;
import java.util.function.BooleanSupplier;

/** Holds blocks while the node may not know all views. A block is committed once, so a view that it misses never gets its rows. */
record CaughtUpSink(BlockSink views, BooleanSupplier hasCaughtUp) implements ForwardingSink {
    @Override
    public PreparedInsert prepare(SourceBlock block) {
        if (!hasCaughtUp.getAsBoolean()) {
            throw new RetriableException(
                    "this node was stopped or cut off from ZooKeeper, and has not reached the end of the DDL log since");
        }
        return views.prepare(block);
    }
}
