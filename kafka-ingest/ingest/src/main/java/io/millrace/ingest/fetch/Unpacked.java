package io.millrace.ingest.fetch;

import io.millrace.ingest.connection.AnswerLimit;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.ByteUtils;

/**
 * Memory that compressed batches are unpacked into, one after the other: a batch at once instead of a buffer for each record. Owned
 * by the consumer's thread.
 */
final class Unpacked {
    /** A batch that becomes larger is read record by record, lest a few kilobytes take all memory. */
    static final int MAX_BYTES = (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);
    private static final int LEAST_BYTES = 1 << 16;
    /** What a giant batch has taken is not kept. */
    private static final int MAX_KEPT_BYTES = 8 << 20;

    private final BufferSupplier windows = BufferSupplier.create();
    /** Called before this many bytes are allocated; throws if they are not available. */
    private final LongConsumer room;
    private byte[] bytes = new byte[0];
    private int length;

    Unpacked(LongConsumer room) {
        this.room = room;
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    /** The decompressors' own buffers, for code that reads a batch in another way. */
    BufferSupplier windows() {
        return windows;
    }

    /**
     * Replaces what was unpacked before. False if the batch is too large; then nothing is held.
     *
     * @throws IOException the data are damaged
     */
    boolean unpack(DefaultRecordBatch batch) throws IOException {
        length = 0;
        int wanted = (int) Math.min(MAX_BYTES, Math.max(LEAST_BYTES, 4L * batch.sizeInBytes()));
        if (bytes.length < wanted || bytes.length > Math.max(wanted, MAX_KEPT_BYTES)) {
            room.accept(wanted);
            bytes = new byte[wanted];
        }
        try (InputStream in = batch.recordInputStream(windows)) {
            while (true) {
                int read = in.read(bytes, length, bytes.length - length);
                if (read < 0) {
                    return true;
                }
                length += read;
                if (length == bytes.length) {
                    if (length >= MAX_BYTES) {
                        length = 0;
                        bytes = new byte[0];
                        return false;
                    }
                    int grown = Math.min(MAX_BYTES, length * 2);
                    room.accept(grown);
                    bytes = Arrays.copyOf(bytes, grown);
                }
            }
        }
    }

    /** Looks at the lengths of the records before Kafka's library does, which allocates each unchecked. */
    void admitRecords(DefaultRecordBatch batch, int count) throws IOException {
        try (InputStream in = batch.recordInputStream(windows)) {
            int longest = 0;
            for (int i = 0; i < count; i++) {
                int recordBytes = ByteUtils.readVarint(in);
                requireWithinLimit(recordBytes);
                in.skipNBytes(recordBytes);
                longest = Math.max(longest, recordBytes);
            }
            room.accept(longest);
        } catch (IllegalArgumentException e) {
            throw new IOException("a record has no length", e);
        }
    }

    /** The same for a compressed batch of versions 0 and 1, whose records the library allocates all at once. */
    void admitRecords(AbstractLegacyRecordBatch batch) throws IOException {
        try (DataInputStream in = new DataInputStream(Compression.of(batch.compressionType())
                .build()
                .wrapForInput(batch.outerRecord().value(), batch.magic(), windows))) {
            long total = 0;
            while (in.read() >= 0) {
                in.skipNBytes(Long.BYTES - 1); // the rest of the offset
                int recordBytes = in.readInt();
                total += Records.LOG_OVERHEAD + Integer.toUnsignedLong(recordBytes);
                requireWithinLimit(total);
                in.skipNBytes(recordBytes);
            }
            room.accept(total);
        }
    }

    private static void requireWithinLimit(long bytes) {
        if (bytes > AnswerLimit.OF_NODE) {
            throw new RecordTooLargeException(
                    "unpacks to " + bytes + " bytes at once, and the limit is " + AnswerLimit.OF_NODE
                            + ": raise MILLRACE_HEAP, or move past it with SYSTEM SEEK");
        }
    }
}
