package io.millrace.sql.function.bitmap;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.state.StateType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Bitmaps of one type of integers: which member a value is, and the bytes of a bitmap. A value of up to 32 bits is extended by its sign
 * to 32 bits, and no further. So members have the order of the values' bits without sign.
 */
public record BitmapType(DataType values) {
    public static final String FUNCTION = "groupBitmap";
    private static final int LISTED = 0;
    private static final int SORTED = 1;
    private static final long LOW_HALF = 0xFFFF_FFFFL;

    /** Empty unless it is the state of {@code groupBitmap}. */
    public static Optional<BitmapType> ofState(DataType type) {
        return type instanceof StateType state && state.function().name().equals(FUNCTION)
                && NumberRules.isInteger(state.arguments().getFirst())
                        ? Optional.of(new BitmapType(state.arguments().getFirst()))
                        : Optional.empty();
    }

    public int widthBytes() {
        return TypeTraits.widthBytes(values);
    }

    /** The greatest number that the bits of a value can be. */
    long allBits() {
        return -1L >>> (Long.SIZE - Byte.SIZE * widthBytes());
    }

    /** Of a number that is cut to the width of the type. */
    public long member(long number) {
        int unused = Long.SIZE - Byte.SIZE * widthBytes();
        return unused == 0 ? number
                : (TypeTraits.isSigned(values) ? number << unused >> unused : number << unused >>> unused) & LOW_HALF;
    }

    /** Whether the number, taken without sign, has no more bits than the type. */
    boolean hasBitsOf(long number) {
        return (number & ~allBits()) == 0;
    }

    public void write(Bitmap bitmap, ByteSink out) {
        if (bitmap.isListed()) {
            out.put(LISTED);
            out.putVarint(bitmap.size());
            bitmap.members().forEachOrdered(member -> out.putLittleEndian(member, widthBytes()));
            return;
        }
        boolean isWide = widthBytes() == Long.BYTES;
        Map<Long, RoaringBitmap> buckets = isWide || !bitmap.sort().isEmpty() ? bitmap.sort()
                : Map.of(0L, new RoaringBitmap());
        long sizeBytes = isWide ? Long.BYTES + (long) Integer.BYTES * buckets.size() : 0;
        for (RoaringBitmap bucket : buckets.values()) {
            bucket.runOptimize();
            sizeBytes += bucket.serializedSizeInBytes();
        }
        ByteBuffer bytes = ByteBuffer.allocate(Allowance.arrayLength(sizeBytes, 1)).order(ByteOrder.LITTLE_ENDIAN);
        if (isWide) {
            bytes.putLong(buckets.size());
        }
        buckets.forEach((high, bucket) -> bucket.serialize(isWide ? bytes.putInt(high.intValue()) : bytes));
        out.put(SORTED);
        out.putVarint(sizeBytes);
        out.put(bytes.array());
    }

    /** The bitmap in a row of a column of states, which were checked when they entered it. */
    public Bitmap read(StringInput states, int row) {
        // No bytes are the column's default.
        return states.length(row) == 0 ? new Bitmap()
                : read(ByteBuffer.wrap(states.bytes(), states.start(row), states.length(row)), false);
    }

    /**
     * Reads from the position of the buffer, and moves it behind the bitmap.
     *
     * @throws ParseFailure if the bytes are no bitmap of this type
     */
    public Bitmap readChecked(ByteBuffer in) {
        return read(in, true);
    }

    private Bitmap read(ByteBuffer in, boolean checks) {
        long kind = next(in, 1);
        require(kind == LISTED || kind == SORTED, "a bitmap starts with neither 0 nor 1", in);
        long count = varint(in);
        if (kind == LISTED) {
            require(count <= Bitmap.MAX_LISTED, "a bitmap lists more than " + Bitmap.MAX_LISTED + " values", in);
            return Bitmap.of(LongStream.range(0, count).map(_ -> member(next(in, widthBytes()))));
        }
        require(count <= Integer.MAX_VALUE, "a bitmap is too large", in);
        if (count > in.remaining()) {
            throw ValueReader.allData(in.position(), in.limit(), (int) count);
        }
        ByteBuffer bytes = in.slice(in.position(), (int) count).order(ByteOrder.LITTLE_ENDIAN);
        in.position(in.position() + (int) count);
        Optional<Bitmap> bitmap = sorted(bytes, checks);
        require(bitmap.isPresent(), "the bytes are not a Roaring bitmap", in);
        require(!checks || fits(bitmap.get()), "a bitmap has a value that is no " + values.text(), in);
        return bitmap.get();
    }

    /** Empty unless the bytes are exactly one bitmap. */
    private Optional<Bitmap> sorted(ByteBuffer bytes, boolean checks) {
        boolean isWide = widthBytes() == Long.BYTES;
        TreeMap<Long, RoaringBitmap> buckets = new TreeMap<>();
        try {
            for (long left = isWide ? bytes.getLong() : 1; left != 0; left--) {
                long high = isWide ? Integer.toUnsignedLong(bytes.getInt()) : 0;
                RoaringBitmap bucket = new RoaringBitmap();
                bucket.deserialize(bytes);
                bytes.position(bytes.position() + bucket.serializedSizeInBytes());
                if (buckets.put(high, bucket) != null || (checks && !isValid(bucket))) {
                    return Optional.empty();
                }
            }
        } catch (IOException | RuntimeException e) {
            return Optional.empty(); // the library fails in many ways on wrong bytes, and the caller reports them
        }
        return bytes.hasRemaining() ? Optional.empty() : Optional.of(new Bitmap(buckets));
    }

    /** The library also refuses runs where an array would be shorter. Other writers draw that line elsewhere. */
    private static boolean isValid(RoaringBitmap bucket) {
        if (bucket.validate()) {
            return true;
        }
        bucket.runOptimize();
        return bucket.validate();
    }

    private boolean fits(Bitmap bitmap) {
        long greatest = TypeTraits.isSigned(values) ? allBits() >>> 1 : allBits();
        long lastOutside = TypeTraits.isSigned(values) ? member(greatest + 1) - 1 : LOW_HALF;
        return widthBytes() >= Integer.BYTES || bitmap.between(greatest + 1, lastOutside).size() == 0;
    }

    private static long next(ByteBuffer in, int widthBytes) {
        if (in.remaining() < widthBytes) {
            throw ValueReader.allData(in.position(), in.limit(), widthBytes);
        }
        long value = 0;
        for (int i = 0; i < widthBytes; i++) {
            value |= (in.get() & 0xFFL) << (Byte.SIZE * i);
        }
        return value;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0;; shift += 7) {
            require(shift < 56, "a number does not end", in);
            long next = next(in, 1);
            value |= (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
    }

    private static void require(boolean holds, String otherwise, ByteBuffer in) {
        if (!holds) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, otherwise, in.position());
        }
    }
}
