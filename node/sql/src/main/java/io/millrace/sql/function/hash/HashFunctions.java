package io.millrace.sql.function.hash;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.number.ArithmeticFunctions;
import io.millrace.sql.function.tuple.Subcolumn;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.hash.Hashing;
import io.millrace.values.hash.IntHash;
import io.millrace.values.hash.MurmurHash;
import io.millrace.values.hash.SipHash;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.tuple.TupleType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.DigestException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongBinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Hashes with exactly ClickHouse's values. */
public final class HashFunctions implements FunctionFamily {
    private static final long OF_NOTHING = 0xe28dbde7fe22e41cL;
    private static final long OF_NULL = 0xc58ad2da03d9a871L;
    private static final List<String> CHAINED = List.of("sipHash128", "murmurHash3_128", "halfMD5");
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    @Override
    public void register(FunctionRegistry.Registration r) {
        any(r, "cityHash64", HashAlgorithm.CITY);
        any(r, "sipHash64", HashAlgorithm.SIP);
        any(r, "farmHash64", HashAlgorithm.FARM);
        any(r, "farmFingerprint64", HashAlgorithm.FARM_FINGERPRINT);
        any(r, "murmurHash2_32", HashAlgorithm.MURMUR_2_32);
        any(r, "murmurHash2_64", HashAlgorithm.MURMUR_2_64);
        any(r, "murmurHash3_32", HashAlgorithm.MURMUR_3_32);
        any(r, "murmurHash3_64", HashAlgorithm.MURMUR_3_64);
        any(r, "kafkaMurmurHash", HashAlgorithm.KAFKA_MURMUR);
        any(r, "xxHash32", HashAlgorithm.XX_32);
        any(r, "xxHash64", HashAlgorithm.XX_64);
        any(r, "xxh3", HashAlgorithm.XXH3);
        halves(r, "sipHash128", SipHash::hash128);
        halves(r, "murmurHash3_128", MurmurHash::third128);
        digest(r, "MD5", "MD5", 16);
        digest(r, "SHA1", "SHA-1", 20);
        digest(r, "SHA224", "SHA-224", 28);
        digest(r, "SHA256", "SHA-256", 32);
        digest(r, "SHA384", "SHA-384", 48);
        digest(r, "SHA512", "SHA-512", 64);
        digest(r, "SHA512_256", "SHA-512/256", 32);
        r.add("halfMD5", ArgumentCasts.asBytes(type -> true,
                (a, c) -> {
                    takes(TEXT).check("halfMD5", a);
                    return new Resolved(NumberType.UINT64, (columns, n) -> {
                        FixedBytesColumn digests = digests("MD5", 16, columns[0]);
                        return Kernels.longs(NumberType.UINT64, n, row -> Long.reverseBytes(digests.wordAt(row, 0)));
                    });
                }));
        for (String name : CHAINED) {
            r.overload(name, HashFunctions::isChain, Composition.of(f -> chain(name, f)));
        }
        r.add("CRC32", (a, c) -> Kernels.measureString("CRC32", a, NumberType.UINT32, (b, from, end) -> {
            CRC32 crc = new CRC32();
            crc.update(b, from, end - from);
            return crc.getValue();
        }), Trait.ANY_CASE);
        integer(r, "intHash64", NumberType.UINT64, (x, y) -> IntHash.hash64(x));
        integer(r, "intHash32", NumberType.UINT32, (x, y) -> IntHash.hash32(x));
    }

    /** Whether the call hashes several values. The kernels of {@link #CHAINED} take one. */
    private static boolean isChain(List<Argument> a) {
        return a.size() > 1 || a.stream().anyMatch(x -> x.type() instanceof TupleType t && !t.elements().isEmpty());
    }

    /** The hash so far and that of the next value are hashed together. */
    private static Composition.Term chain(String name, Composition f) {
        return f.argumentsFrom(0)
                .stream()
                .flatMap(value -> members(f, value))
                .map(value -> f.call(name, value))
                .reduce((before, next) -> f.call(name, f.call("concat", f.call("reinterpretAsFixedString", before),
                        f.call("reinterpretAsFixedString", next))))
                .orElseThrow();
    }

    private static Stream<Composition.Term> members(Composition f, Composition.Term value) {
        return value.described().type() instanceof TupleType tuple && !tuple.elements().isEmpty()
                ? IntStream.rangeClosed(1, tuple.elements().size())
                        .boxed()
                        .flatMap(place -> members(f, f.call("tupleElement", value, f.integer(place))))
                : Stream.of(value);
    }

    private static void integer(
            FunctionRegistry.Registration r, String name, NumberType type, LongBinaryOperator hash) {
        r.add(name, takes(INTEGER.or(IpType.IPV4::equals)), (a, c) -> ArithmeticFunctions.longs(type, a, hash));
    }

    private static void any(FunctionRegistry.Registration r, String name, HashAlgorithm algorithm) {
        r.add(name, (a, c) -> hash(a, algorithm));
    }

    private static Resolved hash(List<Argument> a, HashAlgorithm algorithm) {
        NumberType type = algorithm.isWide() ? NumberType.UINT64 : NumberType.UINT32;
        if (a.isEmpty()) {
            return Kernels.constantLong(type, OF_NOTHING);
        }
        return new Resolved(type, (columns, n) -> {
            long[] out = null;
            for (int k = 0; k < columns.length; k++) {
                out = hashes(algorithm, out, columns[k], a.get(k).type(), n);
            }
            return ColumnShapes.ofLongs(type, Objects.requireNonNull(out), n);
        });
    }

    /** @param before the hashes of the arguments before this one, into which its own are combined; null for the first */
    private static long[] hashes(HashAlgorithm algorithm, long @Nullable [] before, Column column, DataType type,
            int n) {
        Column full = Columns.full(column);
        if (Subcolumn.mapAsArray(type) instanceof ArrayType array) {
            return ofArrays(algorithm, before, ColumnShapes.compact(full), array, n);
        }
        if (type instanceof TupleType tuple) {
            return ofTuples(algorithm, before, (TupleColumn) full, tuple, n);
        }
        long[] own = ofValues(algorithm, full, type, n);
        for (int i = 0; i < n && before != null; i++) {
            own[i] = algorithm.combine(before[i], own[i]);
        }
        return own;
    }

    /** As of as many arguments. */
    private static long[] ofTuples(HashAlgorithm algorithm, long @Nullable [] before, TupleColumn tuples,
            TupleType tuple, int n) {
        long ofNull = algorithm.isWide() ? OF_NULL : OF_NULL & 0xFFFFFFFFL;
        long[] out = before;
        for (int e = 0; e < tuple.elements().size(); e++) {
            Column element = ColumnShapes.flat(tuples.elements().get(e));
            long[] next = hashes(algorithm, out, ColumnShapes.withoutNulls(element),
                    TypeTraits.plain(tuple.elements().get(e)), n);
            for (int i = 0; i < n; i++) {
                if (element.isNull(i)) {
                    next[i] = out == null ? ofNull : algorithm.combine(out[i], ofNull);
                }
            }
            out = next;
        }
        if (out == null) {
            out = new long[n];
            Arrays.fill(out, OF_NOTHING);
        }
        return out;
    }

    private static long[] ofArrays(HashAlgorithm algorithm, long @Nullable [] before, ArrayColumn arrays,
            ArrayType array, int n) {
        long[] elements = NothingType.isNothing(array.element()) ? new long[0]
                : hashes(algorithm, null, ColumnShapes.withoutNulls(ColumnShapes.flat(arrays.elements())),
                        TypeTraits.plain(array.element()), arrays.elements().rowCount());
        long[] out = new long[n];
        for (int i = 0; i < n; i++) {
            long length = algorithm.length(arrays.lengthAt(i));
            out[i] = before == null ? length : algorithm.combine(before[i], length);
            for (int e = arrays.startAt(i); e < arrays.endAt(i); e++) {
                out[i] = algorithm.combine(out[i], elements[e]);
            }
        }
        return out;
    }

    private static long[] ofValues(HashAlgorithm algorithm, Column full, DataType type, int n) {
        long[] out = new long[n];
        int width = TypeTraits.widthBytes(type);
        switch (full) {
            case FloatColumn f -> {
                for (int i = 0; i < n; i++) {
                    out[i] = algorithm.integer(Float.floatToRawIntBits(f.valueAt(i)) & 0xFFFFFFFFL, 4);
                }
            }
            case DoubleColumn f -> {
                for (int i = 0; i < n; i++) {
                    out[i] = algorithm.integer(Double.doubleToRawLongBits(f.valueAt(i)), 8);
                }
            }
            default -> {
                if (TypeTraits.isLongBacked(type)) {
                    // Negative numbers are hashed by their bits, not widened with their sign.
                    LongInput in = LongInput.of(full, false);
                    byte[] bits = new byte[8];
                    for (int i = 0; i < n; i++) {
                        LONGS.set(bits, 0, in.at(i));
                        out[i] = type instanceof DecimalType || type instanceof DateTime64Type
                                || type instanceof TimeOfDayType
                                        ? algorithm.bytes(bits, 0, width)
                                        : algorithm.integer(in.at(i), width);
                    }
                } else {
                    StringInput in = StringInput.of(full);
                    for (int i = 0; i < n; i++) {
                        out[i] = algorithm.bytes(in.bytes(), in.start(i), in.length(i));
                    }
                }
            }
        }
        return out;
    }

    private interface Halves {
        long[] of(byte[] bytes, int from, int length);
    }

    private static void halves(FunctionRegistry.Registration r, String name, Halves hash) {
        r.add(name, ArgumentCasts.asBytes(type -> true, (a, c) -> {
            takes(TEXT).check(name, a);
            return new Resolved(new FixedStringType(16), (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                byte[] out = new byte[16 * n];
                for (int i = 0; i < n; i++) {
                    long[] halves = hash.of(in.bytes(), in.start(i), in.length(i));
                    LONGS.set(out, i * 16, halves[0]);
                    LONGS.set(out, i * 16 + 8, halves[1]);
                }
                return new FixedBytesColumn(out, 16, 0, n);
            });
        }));
    }

    private static void digest(FunctionRegistry.Registration r, String name, String algorithm, int width) {
        r.add(name, ArgumentCasts.asBytes(IpType.IPV6::equals, (a, c) -> {
            takes(TEXT).check(name, a);
            return new Resolved(new FixedStringType(width), (columns, n) -> digests(algorithm, width, columns[0]));
        }), Trait.ANY_CASE);
    }

    private static FixedBytesColumn digests(String algorithm, int width, Column texts) {
        MessageDigest digest = Hashing.algorithm(algorithm);
        StringInput in = StringInput.of(texts);
        byte[] out = new byte[Allowance.arrayLength((long) width * texts.rowCount(), 1)];
        try {
            for (int row = 0; row < texts.rowCount(); row++) {
                digest.update(in.bytes(), in.start(row), in.length(row));
                digest.digest(out, row * width, width);
            }
        } catch (DigestException e) {
            throw new IllegalStateException(algorithm + " has more than " + width + " bytes", e);
        }
        return new FixedBytesColumn(out, width, 0, texts.rowCount());
    }
}
