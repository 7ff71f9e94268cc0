package io.millrace.ingest.consume;

import io.millrace.coordination.thread.ThreadPool;
import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.budget.CommitBudget;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.values.type.Schema;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How the messages of a table become blocks, and who takes these.
 *
 * @param decoders   makes the decoder of one consumer
 * @param skipBroken broken messages passed over per block
 * @param limits     those that a block keeps to after a larger one has touched too many table partitions
 * @param largeLimits those of all other blocks
 * @param pool       where large runs are decoded
 * @param commits    for early flushes; empty if the table has a flush interval
 */
record BlockRules(String table, Schema schema, Supplier<RecordDecoder> decoders, ErrorMode errorMode, long skipBroken,
        BlockLimits limits, BlockLimits largeLimits, ThreadPool pool, BlockSink sink, Optional<CommitBudget> commits) {}
