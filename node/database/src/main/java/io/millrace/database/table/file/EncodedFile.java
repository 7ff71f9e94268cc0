package io.millrace.database.table.file;

import io.millrace.formats.compression.FileCompression;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Encodes and compresses the rows of one file. Owned by one thread. */
final class EncodedFile implements AutoCloseable {
    /** Bounds the text that is in memory at once. */
    private static final int SLICE_ROWS = 4096;

    private final String path;
    private final BlockEncoder encoder;
    private final FileCompression compression;
    private final OutputStream sink;
    private final ByteSink text = new ByteSink(4096);
    private @Nullable OutputStream out;

    /**
     * Writes nothing yet.
     *
     * @param sink takes bytes also after it was closed
     */
    EncodedFile(String path, BlockEncoder encoder, FileCompression compression, OutputStream sink) {
        this.path = path;
        this.encoder = encoder;
        this.compression = compression;
        this.sink = sink;
        encoder.begin(text);
    }

    /** What stands before the first row. Ask before anything is written. */
    byte[] header() {
        return text.copyBytes();
    }

    /** Compresses the header by itself. False if there is none, or if it is written already. */
    boolean writeHeaderApart() {
        if (out != null || text.length() == 0) {
            return false;
        }
        flush();
        close();
        return true;
    }

    void write(Block rows) {
        for (int from = 0; from < rows.rowCount(); from += SLICE_ROWS) {
            Allowance.checkCurrent();
            encoder.write(rows.slice(from, Math.min(rows.rowCount(), from + SLICE_ROWS)), text);
            flush();
        }
    }

    /** About what it has in memory. */
    long heldBytes() {
        return text.array().length + encoder.heldBytes() + compression.writerBytes();
    }

    void finish() {
        encoder.end(OutputStatistics.NONE, text);
        flush();
        close();
    }

    private void flush() {
        try {
            if (out == null) {
                out = compression.writer(sink);
            }
            out.write(text.array(), 0, text.length());
            text.clear();
        } catch (IOException e) {
            throw uncompressible(e);
        }
    }

    /** Ends the compressed stream. */
    @Override
    public void close() {
        OutputStream open = out;
        out = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (IOException e) {
            throw uncompressible(e);
        }
    }

    private UserException uncompressible(IOException e) {
        return new UserException(ErrorCode.CANNOT_WRITE_TO_FILE_DESCRIPTOR,
                "Cannot compress file " + path + " as " + compression.text() + ": " + e.getMessage(), e);
    }
}
