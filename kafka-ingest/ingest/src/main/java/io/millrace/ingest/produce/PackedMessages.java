package io.millrace.ingest.produce;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.part.BlockCompression;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.ByteColumnBuilder;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.IntColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * Messages as rows of a table, one row each. The text of a block can be many times larger than its columns, so messages are compressed
 * in <i>bundles</i> while they are made. A bundle is in the row of its last message; the other rows have an empty one. The part that
 * stores the rows has the checksums. Owned by one thread.
 *
 * <pre>
 * bundle   u8 version = 1, i32 length of the messages, the messages as one LZ4 block
 * message  u8 flags, [1: sized key], [2: sized value], [4: i64 timestamp in ms], i32 count, count * (text name, sized value)
 * </pre>
 */
public final class PackedMessages {
    public static final String SIZE = "size_bytes";
    private static final String HAS_KEY = "has_key";
    private static final String BUNDLE = "bundle";
    public static final Schema SCHEMA = new Schema(
            List.of(new Field(SIZE, NumberType.UINT32), new Field(HAS_KEY, NumberType.UINT8),
                    new Field(BUNDLE, StringType.STRING)));

    private static final int VERSION = 1;
    private static final int HEAD_BYTES = 5;
    private static final int BUNDLE_BYTES = 256 << 10;
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int TIMESTAMP = 4;

    private final IntColumnBuilder sizes = new IntColumnBuilder(16);
    private final ByteColumnBuilder hasKeys = new ByteColumnBuilder(16);
    private final StringColumnBuilder bundles = new StringColumnBuilder(16);
    private final ByteWriter open = new ByteWriter(4096);

    PackedMessages() {}

    void add(OutgoingMessage message) {
        byte[] key = message.key();
        byte[] value = message.value();
        Long timestampMs = message.timestampMs();
        open.u8((key == null ? 0 : KEY) | (value == null ? 0 : VALUE) | (timestampMs == null ? 0 : TIMESTAMP));
        if (key != null) {
            open.sized(key);
        }
        if (value != null) {
            open.sized(value);
        }
        if (timestampMs != null) {
            open.i64(timestampMs);
        }
        open.i32(message.headers().size());
        for (Header header : message.headers()) {
            open.text(header.key());
            open.sized(header.value());
        }
        sizes.append(Math.toIntExact(message.sizeBytes()));
        hasKeys.append((byte) (key == null ? 0 : 1));
        if (open.length() >= BUNDLE_BYTES) {
            closeBundle();
        }
    }

    private void closeBundle() {
        while (bundles.rowCount() < sizes.rowCount() - 1) {
            bundles.appendDefault();
        }
        byte[] target = bundles.reserve(HEAD_BYTES + BlockCompression.maxLength(open.length()));
        int at = bundles.length();
        ByteBuffer.wrap(target, at, HEAD_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) VERSION)
                .putInt(open.length());
        bundles.commit(HEAD_BYTES + BlockCompression.compress(ColumnCodec.DEFAULT, open.bytes(), 0, open.length(),
                target, at + HEAD_BYTES));
        open.reset();
    }

    Block build() {
        if (open.length() > 0) {
            closeBundle();
        }
        int count = sizes.rowCount();
        return new Block(SCHEMA, List.of(sizes.build(), hasKeys.build(), bundles.build()), count);
    }

    /** The size of the largest message. Needs only the column {@link #SIZE}. */
    public static int largestBytes(Block packed) {
        IntColumn sizes = (IntColumn) Columns.full(packed.column(SIZE));
        return IntStream.range(0, packed.rowCount()).map(sizes::valueAt).max().orElse(0);
    }

    static boolean allHaveKeys(Block packed) {
        ByteColumn hasKey = (ByteColumn) Columns.full(packed.column(HAS_KEY));
        return IntStream.range(0, packed.rowCount()).allMatch(row -> hasKey.valueAt(row) != 0);
    }

    /** Gives the messages of all bundles in these rows, in order. */
    static void unpack(Block packed, Consumer<OutgoingMessage> to) {
        StringColumn column = (StringColumn) Columns.full(packed.column(BUNDLE));
        for (int row = 0; row < packed.rowCount(); row++) {
            if (column.lengthAt(row) > 0) {
                ByteReader head = new ByteReader(column.bytes(), column.startAt(row), column.lengthAt(row));
                int version = head.u8();
                if (version != VERSION) {
                    throw new CorruptionException(
                            "a bundle of messages has version " + version + ", expected " + VERSION);
                }
                ByteReader in = new ByteReader(
                        BlockCompression.decompressLz4(column.bytes(), column.startAt(row) + HEAD_BYTES,
                                column.lengthAt(row) - HEAD_BYTES, head.i32()));
                while (in.remaining() > 0) {
                    to.accept(read(in));
                }
            }
        }
    }

    private static OutgoingMessage read(ByteReader in) {
        int flags = in.u8();
        byte[] key = (flags & KEY) == 0 ? null : in.sized();
        byte[] value = (flags & VALUE) == 0 ? null : in.sized();
        Long timestampMs = (flags & TIMESTAMP) == 0 ? null : (Long) in.i64();
        List<Header> headers = new ArrayList<>();
        for (int left = in.i32(); left > 0; left--) {
            headers.add(new RecordHeader(in.text(), in.sized()));
        }
        return new OutgoingMessage(key, value, timestampMs, headers);
    }
}
