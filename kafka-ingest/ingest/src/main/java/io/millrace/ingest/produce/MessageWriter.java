package io.millrace.ingest.produce;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import java.util.function.Consumer;

/** Cuts blocks into messages. Key, timestamp and headers are those of a message's last row. Owned by one thread. */
final class MessageWriter {
    private final MessageColumns columns;
    private final BlockEncoder encoder;
    private final int maxRows;
    private final ByteSink out = new ByteSink(4096);

    /** @param encoder for the payload of {@code columns} */
    MessageWriter(MessageColumns columns, String format, BlockEncoder encoder, int maxRowsPerMessage) {
        this.columns = columns;
        this.encoder = encoder;
        this.maxRows = OutputFormats.isRowBased(format) ? maxRowsPerMessage : Integer.MAX_VALUE;
    }

    /** Hands every message of the block to {@code to}. A tombstone is always a message of its own. */
    void write(Block block, Consumer<OutgoingMessage> to) {
        Block payload = columns.payload(block);
        int row = 0;
        while (row < block.rowCount()) {
            int end = endOfMessage(block, row);
            to.accept(columns.message(block, end - 1,
                    columns.isTombstone(block, row) ? null : encode(payload.slice(row, end))));
            row = end;
        }
    }

    /** Checks the timestamps that the block's messages would get, without encoding them. */
    void requireTimestamps(Block block, TopicTimestamps topic) {
        int end = 0;
        while (columns.hasTimestamps() && end < block.rowCount()) {
            end = endOfMessage(block, end);
            Long timestampMs = columns.timestampMs(block, end - 1);
            if (timestampMs != null) {
                topic.require(timestampMs, end - 1);
            }
        }
    }

    private int endOfMessage(Block block, int row) {
        int end = row + 1;
        boolean isTombstone = columns.isTombstone(block, row);
        while (!isTombstone && end < block.rowCount() && end - row < maxRows && !columns.isTombstone(block, end)) {
            end++;
        }
        return end;
    }

    private byte[] encode(Block rows) {
        out.clear();
        encoder.begin(out);
        encoder.write(rows, out);
        encoder.end(OutputStatistics.NONE, out);
        return out.copyBytes();
    }
}
