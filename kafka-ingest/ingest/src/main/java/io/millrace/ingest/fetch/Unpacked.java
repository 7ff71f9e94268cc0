package io.millrace.ingest.fetch;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.millrace.ingest.connection.AnswerLimit;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongConsumer;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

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

    /** How producers begin a frame of LZ4: its blocks are independent, have no checksums, and unpack to at most 64 KiB. */
    private static final byte[] USUAL_LZ4 = HexFormat.of().parseHex("04224d18604082");
    private static final int LZ4_BLOCK_BYTES = 1 << 16;
    /**
     * Contexts that no thread is using. Making one takes longer than unpacking a batch of 16 KiB. There are as many as have ever been in
     * use at once, each with less than 200 KiB outside the heap.
     */
    private static final Queue<ZstdDecompressCtx> IDLE_ZSTD = new ConcurrentLinkedQueue<>();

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

    /**
    * As {@link #unpack}, without the copy that Kafka's stream makes. False if the frame is unusual, damaged or larger than the memory that
    * earlier batches have left; then ask that method.
    */
    boolean tryUnpackLz4(byte[] source, int from, int end) {
        if (bytes.length > MAX_KEPT_BYTES || !Arrays.equals(source, from, Math.min(end, from + USUAL_LZ4.length),
                USUAL_LZ4, 0, USUAL_LZ4.length)) {
            return false;
        }
        length = 0;
        for (int at = from + USUAL_LZ4.length; end - at >= Integer.BYTES;) {
            int size = ByteUtils.readUnsignedIntLE(source, at); // negative for a block that is not compressed
            at += Integer.BYTES;
            if (size <= 0 || size > end - at) {
                return size == 0;
            }
            try {
                length += Lz4.DECOMPRESSOR.decompress(source, at, size, bytes, length,
                        Math.min(LZ4_BLOCK_BYTES, bytes.length - length));
            } catch (LZ4Exception _) {
                return false; // the stream makes room, or tells what is wrong
            }
            at += size;
        }
        return false;
    }

    /** As {@link #tryUnpackLz4}, for ZSTD. */
    boolean tryUnpackZstd(byte[] source, int from, int end) {
        if (bytes.length > MAX_KEPT_BYTES || bytes.length == 0) {
            return false;
        }
        ZstdDecompressCtx idle = IDLE_ZSTD.poll();
        ZstdDecompressCtx context = idle == null ? new ZstdDecompressCtx() : idle;
        try {
            length = context.decompressByteArray(bytes, 0, bytes.length, source, from, end - from);
            return true;
        } catch (ZstdException _) {
            return false; // the stream makes room, or tells what is wrong
        } finally {
            IDLE_ZSTD.add(context);
        }
    }

    /** Loads its native library at the first batch that needs it. */
    private static final class Lz4 {
        static final LZ4SafeDecompressor DECOMPRESSOR = LZ4Factory.fastestInstance().safeDecompressor();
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
