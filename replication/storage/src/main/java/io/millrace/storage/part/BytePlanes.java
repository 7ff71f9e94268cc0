package io.millrace.storage.part;

import io.millrace.storage.part.ColumnCodec.Transform;
import io.millrace.values.allowance.Allowance;
import java.util.Arrays;
import java.util.List;

/**
 * Numbers as what is left after a prediction, with all lowest bytes first, then all second bytes, and so on. That takes as many bytes as
 * the plain values, but may compress far better. The layout is in the package's documentation.
 */
final class BytePlanes {
    /** By their codes, which are durable. */
    private static final List<Transform> TRANSFORMS = List.of(Transform.TRANSPOSE, Transform.DELTA,
            Transform.DOUBLE_DELTA, Transform.XOR);
    /** Fewer bytes are not worth trying. */
    private static final int MIN_BYTES = 512;

    private BytePlanes() {}

    /** Replaces the usual encoding of the values, which is in {@code out} from {@code start} on, if planes compress better. */
    static void replaceIfSmaller(ColumnCodec codec, long[] values, int count, int width, ByteWriter out, int start) {
        int usualBytes = out.length() - start;
        if (usualBytes < MIN_BYTES || codec.compression() == ColumnCodec.Compression.NONE) {
            return;
        }
        Allowance.ask(2L * count * width);
        byte[] planes = encode(codec.transform(), values, count, width);
        byte[] trial = new byte[BlockCompression.maxLength(Math.max(usualBytes, planes.length))];
        ColumnCodec quick = BlockCompression.isZstd(codec) ? ColumnCodec.ZSTD : ColumnCodec.LZ4;
        if (BlockCompression.compress(quick, planes, 0, planes.length, trial, 0) < Math.min(usualBytes,
                BlockCompression.compress(quick, out.bytes(), start, usualBytes, trial, 0))) {
            out.truncate(start);
            out.raw(planes, 0, planes.length);
        }
    }

    static byte[] encode(Transform transform, long[] values, int count, int width) {
        byte[] bytes = new byte[2 + Math.multiplyExact(count, width)];
        bytes[0] = IntCodec.PLANES;
        bytes[1] = (byte) TRANSFORMS.indexOf(transform);
        long last = 0;
        long beforeLast = 0;
        for (int i = 0; i < count; i++) {
            long difference = signed(values[i] - predict(transform, last, beforeLast), width);
            long rest = transform == Transform.XOR ? values[i] ^ last : (difference << 1) ^ (difference >> 63);
            for (int plane = 0; plane < width; plane++) {
                bytes[2 + plane * count + i] = (byte) (rest >>> 8 * plane);
            }
            beforeLast = last;
            last = values[i];
        }
        return bytes;
    }

    /** Reads what follows the tag of the encoding. */
    static void decode(ByteReader in, int count, int width, long[] values) {
        int code = in.u8();
        IntCodec.require(code < TRANSFORMS.size(), "unknown transform of numbers");
        Transform transform = TRANSFORMS.get(code);
        byte[] bytes = in.bytes();
        Arrays.fill(values, 0, count, 0);
        for (int plane = 0; plane < width; plane++) {
            int from = in.skip(count);
            for (int i = 0; i < count; i++) {
                values[i] |= (bytes[from + i] & 0xFFL) << 8 * plane;
            }
        }
        long last = 0;
        long beforeLast = 0;
        for (int i = 0; i < count; i++) {
            long rest = values[i];
            long value = transform == Transform.XOR ? rest ^ last
                    : predict(transform, last, beforeLast) + ((rest >>> 1) ^ -(rest & 1));
            beforeLast = last;
            last = signed(value, width);
            values[i] = last;
        }
    }

    private static long predict(Transform transform, long last, long beforeLast) {
        return switch (transform) {
            case NONE, TRANSPOSE -> 0;
            case DELTA, XOR -> last;
            case DOUBLE_DELTA -> 2 * last - beforeLast;
        };
    }

    private static long signed(long value, int width) {
        int unusedBits = 64 - 8 * width;
        return value << unusedBits >> unusedBits;
    }
}
