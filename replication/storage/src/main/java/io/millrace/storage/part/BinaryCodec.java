package io.millrace.storage.part;

import io.millrace.coordination.codec.Codec;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.codec.TypeShape;
import io.millrace.coordination.failure.CorruptionException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Writes a record, or a sealed interface of records, as the bytes of its components in their order, without names. It is for large or
 * frequent messages; {@link io.millrace.coordination.codec} lists the types that it takes. Immutable.
 * <pre>
 * int, long, double   4, 8 and 8 bytes, little-endian       boolean         1 byte
 * String, byte[]      the length in 4 bytes, then bytes     List, Set, Map  the count in 4 bytes, then the items
 * Optional            0, or 1 and the value                 sealed          the tag in 1 byte or else the name, then the record
 * </pre>
 */
public final class BinaryCodec<T> implements Codec<T> {
    private final Class<T> type;
    private final TypeShape shape;
    private final OptionalInt version;

    private BinaryCodec(Class<T> type, TypeShape shape, OptionalInt version) {
        this.type = type;
        this.shape = shape;
        this.version = version;
    }

    public static <T> BinaryCodec<T> of(Class<T> type, StoredAs<?, ?>... conversions) {
        return new BinaryCodec<>(type, TypeShape.of(type, conversions), OptionalInt.empty());
    }

    /** {@link #encode} puts this byte first, and {@link #decode} refuses any other. */
    public BinaryCodec<T> withVersion(int first) {
        return new BinaryCodec<>(type, shape, OptionalInt.of(first));
    }

    @Override
    public byte[] encode(T value) {
        ByteWriter out = new ByteWriter(256);
        version.ifPresent(out::u8);
        write(value, out);
        return out.copyBytes();
    }

    @Override
    public T decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        version.ifPresent(expected -> {
            int found = in.u8();
            if (found != expected) {
                throw new CorruptionException("a " + type.getSimpleName() + " has version " + found
                        + ", and this release reads " + expected + ": upgrade the older node");
            }
        });
        T value = read(in);
        in.expectEnd();
        return value;
    }

    /** For a value among other bytes. */
    public void write(T value, ByteWriter out) {
        write(shape, value, out);
    }

    /** @throws CorruptionException the bytes are no such value */
    public T read(ByteReader in) {
        try {
            return type.cast(read(shape, in));
        } catch (IllegalArgumentException e) {
            throw new CorruptionException("unreadable " + type.getSimpleName() + ": " + e.getMessage(), e);
        }
    }

    private static void write(TypeShape shape, Object value, ByteWriter out) {
        switch (shape) {
            case TypeShape.Scalar.TEXT -> out.text((String) value);
            case TypeShape.Scalar.INT -> out.i32((Integer) value);
            case TypeShape.Scalar.LONG -> out.i64((Long) value);
            case TypeShape.Scalar.BOOLEAN -> out.u8((Boolean) value ? 1 : 0);
            case TypeShape.Scalar.DOUBLE -> out.i64(Double.doubleToLongBits((Double) value));
            case TypeShape.Scalar.BYTES -> out.sized((byte[]) value);
            case TypeShape.Converted converted -> write(converted.stored(), converted.toStored().apply(value), out);
            case TypeShape.RecordOf record ->
                record.components().forEach(each -> write(each.shape(), each.accessor().apply(value), out));
            case TypeShape.OptionalOf optional -> {
                out.u8(((Optional<?>) value).isPresent() ? 1 : 0);
                ((Optional<?>) value).ifPresent(present -> write(optional.present(), present, out));
            }
            case TypeShape.ListOf list -> {
                out.i32(((List<?>) value).size());
                ((List<?>) value).forEach(each -> write(list.element(), each, out));
            }
            case TypeShape.MapOf map -> {
                out.i32(((Map<?, ?>) value).size());
                ((Map<?, ?>) value).forEach((key, each) -> {
                    write(map.key(), key, out);
                    write(map.value(), each, out);
                });
            }
            case TypeShape.OneOf oneOf -> {
                TypeShape.Variant variant = oneOf.variantOf(value);
                if (hasTags(oneOf)) {
                    out.u8(variant.tag());
                } else {
                    out.text(variant.name());
                }
                write(variant.shape(), value, out);
            }
        }
    }

    private static Object read(TypeShape shape, ByteReader in) {
        return switch (shape) {
            case TypeShape.Scalar.TEXT -> in.text();
            case TypeShape.Scalar.INT -> in.i32();
            case TypeShape.Scalar.LONG -> in.i64();
            case TypeShape.Scalar.BOOLEAN -> in.u8() != 0;
            case TypeShape.Scalar.DOUBLE -> Double.longBitsToDouble(in.i64());
            case TypeShape.Scalar.BYTES -> in.sized();
            case TypeShape.Converted converted -> converted.fromStored().apply(read(converted.stored(), in));
            case TypeShape.OptionalOf optional ->
                in.u8() == 0 ? Optional.empty() : Optional.of(read(optional.present(), in));
            case TypeShape.OneOf oneOf -> read((hasTags(oneOf) ? oneOf.find(TypeShape.Variant::tag, in.u8())
                    : oneOf.find(TypeShape.Variant::name, in.text())).shape(), in);
            case TypeShape.RecordOf record -> {
                Object[] arguments = new Object[record.components().size()];
                record.components().forEach(each -> arguments[each.position()] = read(each.shape(), in));
                yield record.constructor().apply(arguments);
            }
            case TypeShape.ListOf list -> {
                List<Object> items = new ArrayList<>();
                for (int left = in.count(); left > 0; left--) {
                    items.add(read(list.element(), in));
                }
                yield List.copyOf(items);
            }
            case TypeShape.MapOf map -> {
                LinkedHashMap<Object, Object> entries = new LinkedHashMap<>();
                for (int left = in.count(); left > 0; left--) {
                    entries.put(read(map.key(), in), read(map.value(), in));
                }
                yield Collections.unmodifiableSequencedMap(entries);
            }
        };
    }

    /** One variant may go without a tag if all others have one; it is written as 0. */
    private static boolean hasTags(TypeShape.OneOf oneOf) {
        long tagCount = oneOf.variants().stream().filter(variant -> variant.tag() > 0).count();
        return tagCount > 0 && tagCount >= oneOf.variants().size() - 1;
    }
}
