package io.millrace.sql.function.builtin;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.ServerVersion;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SecretText;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.uuid.UuidType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** What the server knows, randomness, and functions that are there for their side effect. */
final class ServerFunctions implements FunctionFamily {
    private static final long REVISION = 54_485;
    private static final long MAX_SLEEP_SECONDS = 3;
    /** After this long, a sleeping function checks whether the statement was cancelled. */
    private static final long SLICE_MS = 100;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    @Override
    public void register(FunctionRegistry.Registration r) {
        text(r, "version", List.of(), c -> ServerVersion.COMPATIBLE, Trait.ANY_CASE);
        text(r, "timezone", List.of("timeZone", "serverTimezone", "serverTimeZone"), c -> c.serverZone().getId(),
                Trait.ANY_CASE);
        text(r, "currentDatabase", List.of("database", "DATABASE", "SCHEMA"),
                FunctionContext::currentDatabase,
                Trait.PER_QUERY);
        text(r, "currentUser", List.of("user", "USER"), FunctionContext::currentUser, Trait.PER_QUERY);
        text(r, "hostName", List.of("hostname"), FunctionContext::hostName, Trait.PER_QUERY);
        text(r, "fqdn", List.of("fullHostName", "FQDN"), FunctionContext::hostName, Trait.PER_QUERY);
        text(r, "displayName", List.of(), FunctionContext::hostName, Trait.PER_QUERY);
        text(r, "queryID", List.of("query_id"), FunctionContext::queryId, Trait.PER_QUERY);
        text(r, "initialQueryID", List.of("initial_query_id"), FunctionContext::initialQueryId, Trait.PER_QUERY);
        text(r, "buildId", List.of(), c -> "");
        r.add("uptime", (a, c) -> Kernels.constantLong(NumberType.UINT32, c.uptimeSeconds()), Trait.PER_QUERY);
        // Analysis gives them other values over a Distributed table.
        for (String name : List.of("shardNum", "shardCount")) {
            r.add(name, Takes.takes(), (a, c) -> Kernels.constantLong(NumberType.UINT32, 0), Trait.PER_QUERY);
        }
        r.add("revision", (a, c) -> Kernels.constantLong(NumberType.UINT32, REVISION), Trait.ANY_CASE);
        r.add("connectionId", List.of("connection_id"), (a, c) -> Kernels.constantLong(NumberType.UINT64, 0),
                Trait.ANY_CASE);
        r.add("getSetting", (a, c) -> setting(a, c), Trait.PER_QUERY);
        names(r, "currentProfiles", c -> c.profile().names().current());
        names(r, "enabledProfiles", c -> c.profile().names().enabled());
        names(r, "defaultProfiles", c -> c.profile().names().defaults());
        names(r, "currentRoles", c -> c.rights().currentRoles().stream().sorted().toList());
        names(r, "enabledRoles", c -> c.rights().enabledRoles().stream().sorted().toList());
        names(r, "defaultRoles", c -> c.rights().defaultRoles().stream().sorted().toList());
        r.add("getMacro", (a, c) -> {
            String name = Signatures.constantString("getMacro", a, 0);
            return Kernels.constantString(c.macro(name)
                    .orElseThrow(() -> new UserException(ErrorCode.NO_ELEMENTS_IN_CONFIG,
                            "No macro '" + name + "' in config")));
        });
        r.add("toTypeName", (a, c) -> {
            Signatures.count("toTypeName", a, 1);
            DataType type = a.getFirst().type();
            boolean isPretty = c.settings().get(QuerySettings.PRINT_PRETTY_TYPE_NAMES);
            return Kernels.constantString(isPretty ? type.prettyText(0) : type.text());
        }, Trait.SEES_DECLARED_TYPES, Trait.HANDLES_NULLS, Trait.HANDLES_LOW_CARDINALITY);
        r.add("isConstant", Takes.takes(Takes.ANYTHING),
                (a, c) -> Kernels.constantLong(Kernels.UINT8, a.getFirst().isConstant() ? 1 : 0), Trait.HANDLES_NULLS,
                Trait.HANDLES_LOW_CARDINALITY);
        r.add("ignore", (a, c) -> Kernels.constantLong(Kernels.UINT8, 0), Trait.HANDLES_NULLS,
                Trait.HANDLES_LOW_CARDINALITY);
        r.add("throwIf", (a, c) -> throwIf(a), Trait.MAY_THROW);
        r.add("sleep", (a, c) -> sleep("sleep", a, false), Trait.VOLATILE, Trait.MAY_THROW);
        r.add("sleepEachRow", (a, c) -> sleep("sleepEachRow", a, true), Trait.VOLATILE, Trait.MAY_THROW);
        r.add("rand", List.of("rand32"), (a, c) -> random(NumberType.UINT32), Trait.VOLATILE, Trait.HANDLES_NULLS,
                Trait.ANY_CASE);
        r.add("rand64", (a, c) -> random(NumberType.UINT64), Trait.VOLATILE, Trait.HANDLES_NULLS);
        r.add("randCanonical", (a, c) -> new Resolved(NumberType.FLOAT64, (columns, n) -> {
            double[] out = new double[n];
            for (int i = 0; i < n; i++) {
                out[i] = ThreadLocalRandom.current().nextDouble();
            }
            return ColumnShapes.ofDoubles(NumberType.FLOAT64, out, n);
        }), Trait.VOLATILE);
        r.add("generateUUIDv4", (a, c) -> new Resolved(UuidType.UUID, (columns, n) -> {
            byte[] bytes = new byte[16 * n];
            for (int i = 0; i < n; i++) {
                UUID id = UUID.randomUUID();
                LONGS.set(bytes, i * 16, id.getMostSignificantBits());
                LONGS.set(bytes, i * 16 + 8, id.getLeastSignificantBits());
            }
            return new FixedBytesColumn(bytes, 16, 0, n);
        }), Trait.VOLATILE);
        r.add("UUIDNumToString", Takes.takes(new FixedStringType(16)::equals), (a, c) -> {
            return new Resolved(StringType.STRING, (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                ValueText text = new ValueText(UuidType.UUID, FormatSettings.defaults(c.serverZone()));
                byte[] swapped = new byte[16];
                Column uuid = new FixedBytesColumn(swapped, 16, 0, 1);
                return Kernels.strings(n, (row, out) -> {
                    for (int i = 0; i < 16; i++) {
                        swapped[i] = in.bytes()[in.start(row) + (i < 8 ? 7 - i : 23 - i)];
                    }
                    text.write(uuid, 0, out);
                });
            });
        });
        r.add("randomPrintableASCII", (a, c) -> {
            long length = Signatures.constantInteger("randomPrintableASCII", a, 0);
            return new Resolved(StringType.STRING, (columns, n) -> {
                SplittableRandom random = new SplittableRandom();
                return Kernels.strings(n, (row, out) -> {
                    for (long i = 0; i < length; i++) {
                        out.put(32 + random.nextInt(95));
                    }
                });
            });
        }, Trait.VOLATILE);
        r.add("formatReadableSize", List.of("FORMAT_BYTES"),
                (a, c) -> readable("formatReadableSize", a, 1024, List.of("B", "KiB",
                        "MiB", "GiB", "TiB", "PiB", "EiB", "ZiB", "YiB")));
        r.add("formatReadableDecimalSize",
                (a, c) -> readable("formatReadableDecimalSize", a, 1000, List.of("B", "KB", "MB", "GB",
                        "TB", "PB", "EB", "ZB", "YB")));
        r.add("formatReadableQuantity",
                (a, c) -> readable("formatReadableQuantity", a, 1000, List.of("", " thousand", " million",
                        " billion", " trillion", " quadrillion", " quintillion", " sextillion", " septillion")));
    }

    private static void text(FunctionRegistry.Registration r, String name, List<String> aliases,
            Function<FunctionContext, String> value, Trait... traits) {
        r.add(name, aliases, Takes.takes(), (a, c) -> Kernels.constantString(value.apply(c)), traits);
    }

    private static void names(FunctionRegistry.Registration r, String name,
            Function<FunctionContext, List<String>> which) {
        r.add(name, Takes.takes(), (a, c) -> {
            List<String> names = which.apply(c);
            return new Resolved(new ArrayType(StringType.STRING), (columns, n) -> Kernels.arrays(StringType.STRING, n,
                    (_, elements) -> names.forEach(((StringColumnBuilder) elements)::append)));
        }, Trait.PER_QUERY);
    }

    private static Resolved custom(Literal value) {
        return switch (value) {
            case Literal.IntegerLiteral whole -> Kernels.constantLong(
                    whole.value().signum() < 0 ? NumberType.INT64 : NumberType.UINT64, whole.value().longValue());
            case Literal.BooleanLiteral truth -> Kernels.constantLong(NumberType.UINT8, truth.value() ? 1 : 0);
            case Literal.FloatLiteral real -> new Resolved(NumberType.FLOAT64,
                    (columns, n) -> Kernels.doubles(NumberType.FLOAT64, n, _ -> real.value()));
            case Literal.StringLiteral _,Literal.NullLiteral _ -> Kernels.constantString(Settings.text(value));
        };
    }

    private static Resolved setting(List<Argument> a, FunctionContext c) {
        String name = Signatures.constantString("getSetting", a, 0);
        Optional<Literal> custom = KnownSettings.get().isKnown(name) ? Optional.empty()
                : c.profile().custom(name, c.settings());
        if (custom.isPresent()) {
            return custom(custom.get());
        }
        if (name.equals(QuerySettings.MAX_THREADS.name())) {
            return Kernels.constantLong(NumberType.UINT64, c.maxThreads());
        }
        String value = c.settings().text(KnownSettings.get().find(name));
        try {
            return Kernels.constantLong(NumberType.UINT64, Long.parseLong(value));
        } catch (NumberFormatException e) {
            return Kernels.constantString(SecretText.shown(name, value)); // a setting of text
        }
    }

    private static Resolved throwIf(List<Argument> a) {
        Takes.takes(NumberRules::isNumber).optional(Takes.ANYTHING).optional(Takes.ANYTHING).check("throwIf", a);
        String message = a.size() > 1 ? Signatures.constantString("throwIf", a, 1)
                : "Value passed to 'throwIf' function is non-zero";
        DataType type = a.getFirst().type();
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            for (byte truth : LogicFunctions.truths(columns[0], type, n)) {
                if (truth != 0) {
                    throw new UserException(ErrorCode.FUNCTION_THROW_IF_VALUE_IS_NON_ZERO, message);
                }
            }
            return ColumnShapes.constantLong(Kernels.UINT8, 0, n);
        });
    }

    private static Resolved sleep(String name, List<Argument> a, boolean eachRow) {
        Signatures.count(name, a, 1);
        if (!NumberRules.isNumber(a.getFirst().type()) || !a.getFirst().isConstant()) {
            throw new UserException(ErrorCode.ILLEGAL_COLUMN,
                    "The argument of function " + name + " must be constant.");
        }
        double seconds = a.getFirst().number();
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            double total = n == 0 ? 0 : seconds * (eachRow ? n : 1);
            if (total > MAX_SLEEP_SECONDS) {
                throw new UserException(ErrorCode.TOO_SLOW, "The maximum sleep time is " + MAX_SLEEP_SECONDS
                        + " seconds. Requested: " + total);
            }
            try {
                for (long leftMs = Math.round(total * 1000); leftMs > 0; leftMs -= SLICE_MS) {
                    Allowance.checkCurrent();
                    Thread.sleep(Math.min(leftMs, SLICE_MS));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Query was cancelled in function " + name, e);
            }
            return ColumnShapes.constantLong(Kernels.UINT8, 0, n);
        });
    }

    private static Resolved random(NumberType type) {
        return new Resolved(type,
                (columns, n) -> Kernels.longs(type, n, row -> ThreadLocalRandom.current().nextLong()));
    }

    private static Resolved readable(String name, List<Argument> a, int step, List<String> units) {
        Takes.takes(NumberRules::isAnyNumber).check(name, a);
        DataType type = a.getFirst().type();
        return new Resolved(StringType.STRING, (columns, n) -> {
            DoubleInput in = DoubleInput.of(columns[0], type);
            return Kernels.strings(n, (row, out) -> readable(in.at(row), step, units, out));
        });
    }

    private static void readable(double value, int step, List<String> units, ByteSink out) {
        double v = value;
        int unit = 0;
        while (Math.abs(v) >= step && unit < units.size() - 1) {
            v /= step;
            unit++;
        }
        String name = units.get(unit);
        double hundredths = Math.rint(v * 100);
        // Only near the middle between two results do the formatter's rules of rounding matter.
        if (v > 0 && v < step && Math.abs(v * 100 - hundredths) < 0.499) {
            out.putDecimal((long) hundredths, 2, true);
        } else {
            out.put(String.format(java.util.Locale.ROOT, "%.2f", v));
        }
        if (!name.isEmpty() && !name.startsWith(" ")) {
            out.put(' ');
        }
        out.put(name);
    }
}
