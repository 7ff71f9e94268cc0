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
 * The settings by which a consumer turns the messages of a Kafka table into blocks, and the sink that takes the blocks.
 *
 * @param decoders creates the decoder of one consumer
 * @param skipBroken how many broken messages may be skipped in one block
 * @param limits the smaller block limits, which apply for a while after a large block has touched too many table partitions
 * @param largeLimits the limits of all other blocks
 * @param pool the threads that decode long runs of messages
 * @param commits the node's budget of commits for early flushes; empty if the table has a flush interval, and so does not flush early
 */
record BlockRules(String table, Schema schema, Supplier<RecordDecoder> decoders, ErrorMode errorMode, long skipBroken,
        BlockLimits limits, BlockLimits largeLimits, ThreadPool pool, BlockSink sink, Optional<CommitBudget> commits) {}
