package io.millrace.formats.columnar;

import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import java.util.List;

/** Writes one file after another. Owned by one thread. */
public interface ColumnarWriter {
    /** A batch is written when it reaches this size before compression. */
    long MAX_BATCH_BYTES = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 64);

    void begin(ByteSink out);

    void write(List<Column> columns, int rowCount, ByteSink out);

    void end(ByteSink out);

    /** About the size of the rows that it holds back. */
    default long heldBytes() {
        return 0;
    }
}
