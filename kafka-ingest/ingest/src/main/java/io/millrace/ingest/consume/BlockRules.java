package io.millrace.ingest.consume;

import io.millrace.ingest.block.BlockLimits;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.settings.ErrorMode;
import io.millrace.values.type.Schema;
import java.util.function.Supplier;

/**
 * How the messages of a table become blocks, and who takes these.
 *
 * @param decoders   makes the decoder of one consumer
 * @param skipBroken broken messages passed over per block
 */
record BlockRules(String table, Schema schema, Supplier<RecordDecoder> decoders, ErrorMode errorMode, long skipBroken,
        BlockLimits limits, BlockSink sink) {}
