package io.millrace.formats.parquet;

import io.millrace.values.text.ByteSink;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.apache.parquet.format.ConvertedType;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Statistics;
import org.apache.parquet.format.Type;
import org.jspecify.annotations.Nullable;

/** The least and the greatest of a leaf's values, in Parquet's order for its type. */
final class ParquetBounds {
    /** Longer byte arrays have bounds of about this length. */
    private static final int MAX_BYTES = 32;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final SchemaElement element;
    private final boolean isSignedBytes;
    /** A byte array keeps one byte more than {@link #MAX_BYTES}, which shows that it was longer. Cutting keeps the order. */
    private byte @Nullable [] least;
    private byte @Nullable [] greatest;
    private long nanCount;
    /** Of UUIDs: a bit for each pair of signs that their two halves have had. */
    private int signPairs;

    ParquetBounds(SchemaElement element) {
        this.element = element;
        this.isSignedBytes = element.converted_type == ConvertedType.DECIMAL;
    }

    /** @param plain PLAIN values, with a byte for each boolean */
    void addValues(ByteSink plain) {
        switch (element.type) {
            case BOOLEAN -> addBytes(plain.array(), plain.length(), 1);
            case INT32, FLOAT -> addNumbers(plain.array(), plain.length(), Integer.BYTES);
            case INT64, DOUBLE -> addNumbers(plain.array(), plain.length(), Long.BYTES);
            case FIXED_LEN_BYTE_ARRAY -> addBytes(plain.array(), plain.length(), element.type_length);
            case BYTE_ARRAY -> addBytes(plain.array(), plain.length(), 0);
            case INT96 -> throw new IllegalStateException("INT96 is only read");
        }
        if (element.logicalType != null && element.logicalType.isSetUUID()) {
            byte[] b = plain.array();
            for (int at = 0; at < plain.length(); at += 2 * Long.BYTES) {
                signPairs |= 1 << (b[at] < 0 ? 2 : 0) + (b[at + Long.BYTES] < 0 ? 1 : 0);
            }
        }
    }

    void add(ParquetBounds other) {
        nanCount += other.nanCount;
        signPairs |= other.signPairs;
        if (other.least != null && other.greatest != null) {
            widen(other.least, other.greatest);
        }
    }

    private void addNumbers(byte[] b, int end, int width) {
        long infinity = element.type == Type.FLOAT ? 0x7F80_0000L : 0x7FF0_0000_0000_0000L;
        boolean isFloating = isFloating();
        long low = Long.MAX_VALUE;
        long high = Long.MIN_VALUE;
        int lowAt = -1;
        int highAt = -1;
        for (int at = 0; at < end; at += width) {
            long rank = rank(b, at, width, isFloating);
            if (isFloating && (rank > infinity || rank < -infinity)) {
                nanCount++;
                continue;
            }
            if (rank <= low) {
                low = rank;
                lowAt = at;
            }
            if (rank >= high) {
                high = rank;
                highAt = at;
            }
        }
        if (lowAt >= 0) {
            widen(Arrays.copyOfRange(b, lowAt, lowAt + width), Arrays.copyOfRange(b, highAt, highAt + width));
        }
    }

    /** An integer in the order of the number. Both zeros have rank 0. */
    private static long rank(byte[] b, int at, int width, boolean isFloating) {
        long bits = width == Long.BYTES ? (long) LONG.get(b, at) : (int) INT.get(b, at);
        return isFloating && bits < 0 ? -(bits & -1L >>> 65 - 8 * width) : bits;
    }

    /** @param width 0 if each value follows its length */
    private void addBytes(byte[] b, int end, int width) {
        int lowAt = -1;
        int lowEnd = 0;
        int highAt = 0;
        int highEnd = 0;
        for (int next = 0; next < end;) {
            int at = width > 0 ? next : next + Integer.BYTES;
            next = at + (width > 0 ? width : (int) INT.get(b, next));
            int boundEnd = Math.min(next, at + MAX_BYTES + 1);
            boolean isFirst = lowAt < 0;
            if (isFirst || compareBytes(b, at, boundEnd, b, lowAt, lowEnd) < 0) {
                lowAt = at;
                lowEnd = boundEnd;
            }
            if (isFirst || compareBytes(b, at, boundEnd, b, highAt, highEnd) > 0) {
                highAt = at;
                highEnd = boundEnd;
            }
        }
        if (lowAt >= 0) {
            widen(Arrays.copyOfRange(b, lowAt, lowEnd), Arrays.copyOfRange(b, highAt, highEnd));
        }
    }

    private int compareBytes(byte[] a, int aFrom, int aEnd, byte[] b, int bFrom, int bEnd) {
        if (aFrom < aEnd && bFrom < bEnd && a[aFrom] != b[bFrom]) {
            return isSignedBytes ? a[aFrom] - b[bFrom] : Byte.compareUnsigned(a[aFrom], b[bFrom]);
        }
        return Arrays.compareUnsigned(a, aFrom, aEnd, b, bFrom, bEnd);
    }

    private void widen(byte[] low, byte[] high) {
        least = least == null || compare(low, least) < 0 ? low : least;
        greatest = greatest == null || compare(high, greatest) > 0 ? high : greatest;
    }

    private int compare(byte[] a, byte[] b) {
        return isFloating() || element.type == Type.INT32 || element.type == Type.INT64
                ? Long.compare(rank(a, 0, a.length, isFloating()), rank(b, 0, b.length, isFloating()))
                : compareBytes(a, 0, a.length, b, 0, b.length);
    }

    private boolean isFloating() {
        return element.type == Type.FLOAT || element.type == Type.DOUBLE;
    }

    long nanCount() {
        return nanCount;
    }

    /**
     * A fixed length cannot be cut. And Iceberg's Java library, against the specifications, compares the halves of a UUID as signed
     * numbers: unless both orders agree, its readers would skip rows that match.
     */
    private boolean hasBounds() {
        return element.type_length <= MAX_BYTES && Integer.bitCount(signPairs) <= 1;
    }

    Optional<byte[]> lower() {
        if (least == null || !hasBounds()) {
            return Optional.empty();
        }
        return Optional.of(least.length > MAX_BYTES ? prefix(least) : withZeroSign(least, 0x80));
    }

    Optional<byte[]> upper() {
        if (greatest == null || !hasBounds()) {
            return Optional.empty();
        }
        if (greatest.length <= MAX_BYTES) {
            return Optional.of(withZeroSign(greatest, 0));
        }
        return isText() ? textAbove(prefix(greatest)) : bytesAbove(prefix(greatest));
    }

    /** Readers may order -0 before +0, so a bound at zero includes both. */
    private byte[] withZeroSign(byte[] value, int signByte) {
        byte[] bound = value.clone();
        if (isFloating() && rank(bound, 0, bound.length, true) == 0) {
            bound[bound.length - 1] = (byte) signByte;
        }
        return bound;
    }

    private boolean isText() {
        return element.converted_type == ConvertedType.UTF8;
    }

    /** Text ends with a whole character. */
    private byte[] prefix(byte[] value) {
        int length = MAX_BYTES;
        while (isText() && length > 0 && (value[length] & 0xC0) == 0x80) {
            length--;
        }
        return Arrays.copyOf(value, length);
    }

    /** Above all text that begins with the prefix. */
    private static Optional<byte[]> textAbove(byte[] prefix) {
        int[] points = new String(prefix, StandardCharsets.UTF_8).codePoints().toArray();
        for (int last = points.length - 1; last >= 0; last--) {
            if (points[last] < Character.MAX_CODE_POINT) {
                points[last] = points[last] + 1 == Character.MIN_SURROGATE ? Character.MAX_SURROGATE + 1
                        : points[last] + 1;
                return Optional.of(new String(points, 0, last + 1).getBytes(StandardCharsets.UTF_8));
            }
        }
        return Optional.empty();
    }

    private static Optional<byte[]> bytesAbove(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (++prefix[last] != 0) {
                return Optional.of(Arrays.copyOf(prefix, last + 1));
            }
        }
        return Optional.empty();
    }

    /** Without bounds if there is a NaN: Parquet cannot say so, and engines that sort it last would skip it. */
    Statistics statistics(long nullCount) {
        Statistics statistics = new Statistics().setNull_count(nullCount);
        Optional<byte[]> upper = upper();
        if (nanCount == 0 && greatest != null && least != null && upper.isPresent()) {
            statistics.setMin_value(lower().orElseThrow()).setMax_value(upper.get());
            statistics.setIs_min_value_exact(least.length <= MAX_BYTES)
                    .setIs_max_value_exact(greatest.length <= MAX_BYTES);
        }
        return statistics;
    }
}
