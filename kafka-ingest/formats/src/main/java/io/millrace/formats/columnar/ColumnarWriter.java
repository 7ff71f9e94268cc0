package io.millrace.formats.columnar;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import java.util.List;

/** Writes one file after another. Owned by one thread. */
public interface ColumnarWriter extends BlockEncoder {
    /** A batch is written when it reaches this size before compression. */
    long MAX_BATCH_BYTES = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 64);

    void write(List<Column> columns, int rowCount, ByteSink out);

    void end(ByteSink out);

    @Override
    default void write(Block block, ByteSink out) {
        write(block.columns(), block.rowCount(), out);
    }

    @Override
    default void end(OutputStatistics statistics, ByteSink out) {
        end(out);
    }
}
