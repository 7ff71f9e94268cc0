package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarKind;
import io.millrace.formats.columnar.FieldCursor;
import io.millrace.formats.columnar.UnpackBudget;
import java.nio.ByteBuffer;
import org.apache.parquet.format.Encoding;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Type;

/** Decodes the values in the pages of one chunk. */
final class ParquetValues {
    private interface PageValues {
        /** Called with each index in turn. */
        void read(int index, FieldCursor to);
    }

    private static final PageValues NO_VALUES = (_, _) -> {
        throw ColumnarBytes.damaged("a page has no values");
    };

    private final Type type;
    /** 0 for booleans and for bytes of any length. */
    private final int widthBytes;
    private final boolean isSigned;
    private final UnpackBudget budget;
    private ByteBuffer dictionary = ByteBuffer.allocate(0);
    private int[] dictionaryOffsets = {};
    private PageValues page = NO_VALUES;
    private int readCount;

    ParquetValues(SchemaElement element, ColumnarKind kind, UnpackBudget budget) {
        this.type = element.type;
        this.isSigned = kind != ColumnarKind.UNSIGNED;
        this.budget = budget;
        this.widthBytes = switch (type) {
            case BOOLEAN, BYTE_ARRAY -> 0;
            case INT32, FLOAT -> 4;
            case INT64, DOUBLE -> 8;
            case INT96 -> 12;
            case FIXED_LEN_BYTE_ARRAY -> element.type_length;
        };
        ColumnarBytes.require(type != Type.FIXED_LEN_BYTE_ARRAY || widthBytes > 0, "a fixed length is not positive");
    }

    void read(FieldCursor to) {
        page.read(readCount++, to);
    }

    void openDictionary(ByteBuffer in, int count) {
        budget.reserve((long) Integer.BYTES * ColumnarBytes.upTo(in.limit(), count, "the size of a dictionary"));
        dictionary = in;
        dictionaryOffsets = new int[count];
        for (int i = 0; i < count; i++) {
            dictionaryOffsets[i] = in.position();
            ColumnarBytes.skip(in, plainLength(in));
        }
    }

    void openPage(Encoding encoding, ByteBuffer in, int maxCount) {
        readCount = 0;
        page = in.hasRemaining() ? decoder(encoding, in, maxCount) : NO_VALUES;
    }

    private PageValues decoder(Encoding encoding, ByteBuffer in, int maxCount) {
        PageValues decoder = switch (encoding) {
            case PLAIN -> type == Type.BOOLEAN ? (i, to) -> to.bits = ParquetIntegers.bits(in, i, 1)
                    : (_, to) -> take(in, plainLength(in), to);
            case PLAIN_DICTIONARY, RLE_DICTIONARY -> type == Type.BOOLEAN ? null : codes(in);
            case RLE -> type == Type.BOOLEAN ? booleans(in) : null;
            case DELTA_BINARY_PACKED -> type == Type.INT32 || type == Type.INT64 ? integers(in, maxCount) : null;
            case DELTA_LENGTH_BYTE_ARRAY -> type == Type.BYTE_ARRAY ? strings(in, maxCount) : null;
            case DELTA_BYTE_ARRAY ->
                type == Type.BYTE_ARRAY || type == Type.FIXED_LEN_BYTE_ARRAY ? suffixes(in, maxCount) : null;
            case BYTE_STREAM_SPLIT -> widthBytes > 0 ? streams(in) : null;
            case BIT_PACKED -> null;
        };
        if (decoder == null) {
            throw ColumnarBytes.unsupported("Encoding " + encoding + " for " + type);
        }
        return decoder;
    }

    private int plainLength(ByteBuffer in) {
        return widthBytes == 0 ? in.getInt() : widthBytes;
    }

    private void take(ByteBuffer in, int length, FieldCursor to) {
        ColumnarBytes.require(widthBytes == 0 || length == widthBytes, "a value has the wrong length");
        to.take(in, length);
        if (widthBytes > 0 && widthBytes <= Long.BYTES) {
            to.decodeBits(isSigned);
        }
    }

    private PageValues codes(ByteBuffer in) {
        ParquetIntegers codes = new ParquetIntegers(in, in.get());
        return (_, to) -> {
            dictionary.position(dictionaryOffsets[ColumnarBytes.upTo(dictionaryOffsets.length - 1, codes.next(),
                    "a dictionary index")]);
            take(dictionary, plainLength(dictionary), to);
        };
    }

    private static PageValues booleans(ByteBuffer in) {
        ParquetIntegers runs = new ParquetIntegers(ColumnarBytes.take(in, in.getInt()), 1);
        return (_, to) -> to.bits = runs.next();
    }

    private PageValues integers(ByteBuffer in, int maxCount) {
        long[] values = ParquetIntegers.deltas(in, maxCount, budget);
        int unusedBits = Long.SIZE - 8 * widthBytes;
        return (i, to) -> to.bits = isSigned ? values[i] << unusedBits >> unusedBits
                : values[i] << unusedBits >>> unusedBits;
    }

    private PageValues strings(ByteBuffer in, int maxCount) {
        long[] lengths = ParquetIntegers.deltas(in, maxCount, budget);
        return (i, to) -> to.take(in, (int) lengths[i]);
    }

    private PageValues suffixes(ByteBuffer in, int maxCount) {
        long[] prefixLengths = ParquetIntegers.deltas(in, maxCount, budget);
        PageValues suffixes = strings(in, maxCount);
        // No value is longer than all suffixes together. The position is the length of the last value.
        ByteBuffer value = ByteBuffer.allocate(budget.reserve(in.remaining()));
        return (i, to) -> {
            int prefix = ColumnarBytes.upTo(value.position(), prefixLengths[i], "the length of a prefix");
            suffixes.read(i, to);
            value.put(prefix, to.bytes, to.from, to.length);
            take(value.rewind(), prefix + to.length, to);
        };
    }

    private PageValues streams(ByteBuffer in) {
        ColumnarBytes.require(in.limit() % widthBytes == 0, "byte streams have different lengths");
        int count = in.limit() / widthBytes;
        ByteBuffer value = ByteBuffer.allocate(budget.reserve(widthBytes));
        return (i, to) -> {
            for (int stream = 0; stream < widthBytes; stream++) {
                value.put(stream, in.get(stream * count + i));
            }
            take(value.rewind(), widthBytes, to);
        };
    }
}
