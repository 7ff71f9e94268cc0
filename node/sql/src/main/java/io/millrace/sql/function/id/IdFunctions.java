package io.millrace.sql.function.id;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Composition;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.function.number.ArithmeticFunctions;
import io.millrace.sql.function.time.TimeFunctions;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.uuid.UuidType;
import java.time.ZoneId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** UUIDs as bytes, UUIDs of version 7 (RFC 9562), and Snowflake IDs. */
public final class IdFunctions implements FunctionFamily {
    private static final int UUID_BYTES = 16;
    /** Where a column has each byte of a UUID: for the order of its text, and for Microsoft's order. */
    private static final int[][] BYTE_ORDERS = {{7, 6, 5, 4, 3, 2, 1, 0, 15, 14, 13, 12, 11, 10, 9, 8},
        {4, 5, 6, 7, 2, 3, 0, 1, 15, 14, 13, 12, 11, 10, 9, 8}};
    private static final int SNOWFLAKE_TIME_SHIFT = 22;
    private static final int COUNTER_BITS = 12;
    /** Milliseconds and counter of the last generated UUID. It only grows, so the UUIDs of one node are in order. */
    private static final AtomicLong LAST_STAMP = new AtomicLong();

    /** The same for Snowflake IDs. */
    private static final AtomicLong LAST_SNOWFLAKE_STAMP = new AtomicLong();
    private static final int MACHINE_MASK = (1 << (SNOWFLAKE_TIME_SHIFT - COUNTER_BITS)) - 1;
    private static final long MACHINE = ThreadLocalRandom.current().nextLong();

    @Override
    public void register(FunctionRegistry.Registration r) {
        Predicate<DataType> uuid = UuidType.UUID::equals;
        r.add("UUIDToNum", takes(uuid).optional(INTEGER), (a, c) -> bytes(a));
        r.add("UUIDStringToNum", takes(TEXT).optional(INTEGER),
                Composition.of(f -> f.call("UUIDToNum",
                        Stream.concat(Stream.of(f.call("toUUIDOrZero", f.argument(0))), f.argumentsFrom(1).stream())
                                .toList())));
        r.add("generateUUIDv7", takes().optional(ANYTHING), (a, c) -> new Resolved(UuidType.UUID, (columns, n) -> {
            long now = System.currentTimeMillis() << COUNTER_BITS;
            long first = LAST_STAMP.updateAndGet(last -> Math.max(last, now) + n) - n;
            return version7(n, row -> first + row);
        }), Trait.VOLATILE, Trait.HANDLES_NULLS);
        r.add("dateTimeToUUIDv7", takes(DateTimeType.class::isInstance),
                (a, c) -> new Resolved(UuidType.UUID, (columns, n) -> {
                    LongInput seconds = Kernels.integers(columns, a, 0);
                    return version7(n, row -> ((seconds.at(row) * 1000) << COUNTER_BITS)
                            | ThreadLocalRandom.current().nextInt(1 << COUNTER_BITS));
                }), Trait.VOLATILE);
        r.add("UUIDv7ToDateTime", takes(uuid).optional(TEXT), (a, c) -> {
            DataType type = new DateTime64Type(3, ConversionFunctions.zone("UUIDv7ToDateTime", a, 1));
            return new Resolved(type, (columns, n) -> {
                FixedBytesColumn ids = (FixedBytesColumn) Columns.full(columns[0]);
                return Kernels.longs(type, n,
                        row -> (ids.wordAt(row, 0) & 0xF000) == 0x7000 ? ids.wordAt(row, 0) >>> 16 : 0);
            });
        });
        r.add("generateSnowflakeID", takes().optional(ANYTHING).optional(INTEGER),
                (a, c) -> snowflakes(a.size() > 1 ? Signatures.constantInteger("generateSnowflakeID", a, 1) : MACHINE),
                Trait.VOLATILE, Trait.HANDLES_NULLS);
        fromSnowflake(r, "snowflakeIDToDateTime", false);
        fromSnowflake(r, "snowflakeIDToDateTime64", true);
        toSnowflake(r, "dateTimeToSnowflakeID", DateTimeType.class::isInstance);
        toSnowflake(r, "dateTime64ToSnowflakeID", DateTime64Type.class::isInstance);
    }

    private static Resolved bytes(List<Argument> a) {
        long variant = a.size() > 1 ? Signatures.constantInteger("UUIDToNum", a, 1) : 1;
        if (variant != 1 && variant != 2) {
            throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                    "The variant of a UUID must be 1 or 2, not " + variant);
        }
        int[] order = BYTE_ORDERS[(int) variant - 1];
        return new Resolved(new FixedStringType(UUID_BYTES), (columns, n) -> {
            FixedBytesColumn ids = (FixedBytesColumn) Columns.full(columns[0]);
            byte[] out = new byte[Allowance.arrayLength((long) UUID_BYTES * n, 1)];
            for (int row = 0; row < n; row++) {
                int from = ids.startAt(row);
                for (int i = 0; i < UUID_BYTES; i++) {
                    out[row * UUID_BYTES + i] = ids.bytes()[from + order[i]];
                }
            }
            return new FixedBytesColumn(out, UUID_BYTES, 0, n);
        });
    }

    private static Column version7(int n, Kernels.RowToLong stamps) {
        // A seed from a secure source keeps the nodes apart.
        SplittableRandom random = new SplittableRandom(UUID.randomUUID().getLeastSignificantBits());
        ByteSink out = new ByteSink(Allowance.arrayLength((long) UUID_BYTES * n, 1));
        for (int row = 0; row < n; row++) {
            long stamp = stamps.apply(row);
            out.putLittleEndian(((stamp >>> COUNTER_BITS) << 16) | 0x7000 | (stamp & 0xFFF), Long.BYTES);
            out.putLittleEndian((random.nextLong() >>> 2) | Long.MIN_VALUE, Long.BYTES);
        }
        return new FixedBytesColumn(out.array(), UUID_BYTES, 0, n);
    }

    /** From the highest bit: milliseconds, machine, counter. */
    private static Resolved snowflakes(long machine) {
        return new Resolved(NumberType.UINT64, (columns, n) -> {
            long now = System.currentTimeMillis() << COUNTER_BITS;
            long first = LAST_SNOWFLAKE_STAMP.updateAndGet(last -> Math.max(last, now) + n) - n;
            return Kernels.longs(NumberType.UINT64, n, row -> (((first + row) >>> COUNTER_BITS) << SNOWFLAKE_TIME_SHIFT)
                    | ((machine & MACHINE_MASK) << COUNTER_BITS) | ((first + row) & ((1 << COUNTER_BITS) - 1)));
        });
    }

    private static long epochMs(String name, List<Argument> a) {
        return a.size() > 1 ? Signatures.constantInteger(name, a, 1) : 0;
    }

    private static void fromSnowflake(FunctionRegistry.Registration r, String name, boolean hasMillis) {
        r.add(name, takes(NumberType.UINT64::equals).optional(INTEGER).optional(TEXT), (a, c) -> {
            long epochMs = epochMs(name, a);
            ZoneId zone = ConversionFunctions.zone(name, a, 2);
            return ArithmeticFunctions.longs(hasMillis ? new DateTime64Type(3, zone) : new DateTimeType(zone),
                    a.subList(0, 1), (id, _) -> ((id >>> SNOWFLAKE_TIME_SHIFT) + epochMs) / (hasMillis ? 1 : 1000));
        });
    }

    private static void toSnowflake(FunctionRegistry.Registration r, String name, Predicate<DataType> time) {
        r.add(name, takes(time).optional(INTEGER), (a, c) -> {
            long epochMs = epochMs(name, a);
            long ticks = TimeFunctions.ticksPerSecond(a.getFirst().type());
            return ArithmeticFunctions.longs(NumberType.UINT64, a.subList(0, 1),
                    (x, _) -> (x / ticks * 1000 + x % ticks * 1000 / ticks - epochMs) << SNOWFLAKE_TIME_SHIFT);
        });
    }
}
