package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.NUMBER;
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
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FloatText;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Durations, sizes and numbers as people write them. */
public final class ReadableFunctions implements FunctionFamily {
    private static final Pattern DURATION = Pattern.compile("(\\d++(?:\\.\\d++)?) *+(\\p{L}++) *+[;+,:-]? *+");
    private static final Pattern SIZE = Pattern.compile("([-+]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][-+]?\\d++)?)\\s*+");
    private static final Pattern SIZE_UNIT = Pattern.compile("(?:([kmgtpe])(i)?)?b");
    private static final int MAX_FRACTION_DIGITS = 77;

    /** From the longest to the shortest. A month has 30.5 days. */
    private enum Unit {
        YEAR(31_536_000, "yr|y"), MONTH(2_635_200, "mo"), WEEK(604_800, "w"), DAY(86_400, "d"), HOUR(3600, "hr|h"),
        MINUTE(60, "min|m"), SECOND(1, "sec|s"),
        MILLISECOND(1e-3, "millisec|ms"), MICROSECOND(1e-6, "microsec|[uµμ]s"), NANOSECOND(1e-9, "nanosec|ns");

        private final BigDecimal seconds;
        private final String word = name().toLowerCase(Locale.ROOT);
        private final Pattern spellings;

        Unit(double seconds, String shortForms) {
            this.seconds = BigDecimal.valueOf(seconds);
            this.spellings = Pattern.compile(word + "s?|" + shortForms);
        }
    }

    /** Weeks are only read. */
    private static final List<Unit> WRITTEN = Stream.of(Unit.values()).filter(unit -> unit != Unit.WEEK).toList();

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("formatReadableTimeDelta", takes(NumberRules::isNumber).optional(TEXT).optional(TEXT),
                (a, c) -> durations(a));
        r.add("parseTimeDelta", takes(TEXT), (a, c) -> new Resolved(NumberType.FLOAT64, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            return Kernels.doubles(NumberType.FLOAT64, n, row -> seconds(in.string(row).strip()));
        }), Trait.MAY_THROW);
        r.add("parseReadableSize", takes(TEXT), (a, c) -> sizes(true), Trait.MAY_THROW);
        r.add("parseReadableSizeOrNull", takes(TEXT), (a, c) -> sizes(false));
        r.add("parseReadableSizeOrZero", takes(TEXT),
                Composition.of(f -> f.call("ifNull", f.call("parseReadableSizeOrNull", f.argument(0)), f.integer(0))));
        r.add("toDecimalString", takes(NUMBER, INTEGER), (a, c) -> fixedPoint(a), Trait.MAY_THROW, Trait.ANY_CASE);
    }

    private static int unitPlace(List<Argument> a, int index, Unit otherwise) {
        String text = index < a.size() ? Signatures.constantString("formatReadableTimeDelta", a, index) : "";
        List<String> names = WRITTEN.stream().map(unit -> unit.word + "s").toList();
        if (!text.isEmpty() && !names.contains(text)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Function formatReadableTimeDelta has no unit '" + text + "'. Its units are " + names);
        }
        return text.isEmpty() ? WRITTEN.indexOf(otherwise) : names.indexOf(text);
    }

    private static Resolved durations(List<Argument> a) {
        int longest = unitPlace(a, 1, Unit.YEAR);
        int shortest = unitPlace(a, 2, longest > WRITTEN.indexOf(Unit.SECOND) ? Unit.NANOSECOND : Unit.SECOND);
        if (shortest < longest) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The minimum unit of function formatReadableTimeDelta, "
                    + a.getLast().string() + ", is longer than the maximum unit");
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            DoubleInput in = DoubleInput.of(columns[0], a.getFirst().type());
            return Kernels.strings(n, (row, out) -> duration(in.at(row), WRITTEN.subList(longest, shortest + 1), out));
        });
    }

    private static void duration(double seconds, List<Unit> units, ByteSink out) {
        if (!Double.isFinite(seconds)) {
            FloatText.write(seconds, out);
            return;
        }
        List<String> parts = new ArrayList<>();
        BigDecimal left = BigDecimal.valueOf(Math.abs(seconds)).setScale(9, RoundingMode.HALF_UP);
        for (Unit unit : units) {
            BigDecimal count = left.divide(unit.seconds, 0, RoundingMode.DOWN);
            left = left.subtract(count.multiply(unit.seconds));
            if (count.signum() > 0
                    || (parts.isEmpty() && unit == units.getLast() && unit.compareTo(Unit.SECOND) >= 0)) {
                parts.add(count.toPlainString() + " " + unit.word + (count.compareTo(BigDecimal.ONE) == 0 ? "" : "s"));
            }
        }
        out.put(seconds < 0 ? "-" : "");
        for (int i = 0; i < parts.size(); i++) {
            out.put(i == 0 ? "" : i == parts.size() - 1 ? " and " : ", ");
            out.put(parts.get(i));
        }
    }

    private static double seconds(String text) {
        Supplier<UserException> refusal = () -> new UserException(ErrorCode.BAD_ARGUMENTS,
                "Function parseTimeDelta cannot read '" + text + "': expected numbers with units, such as 1h 30min");
        Matcher part = DURATION.matcher(text);
        double seconds = 0;
        do {
            if (!part.lookingAt()) {
                throw refusal.get();
            }
            Unit unit = Stream.of(Unit.values())
                    .filter(u -> u.spellings.matcher(part.group(2)).matches())
                    .findFirst()
                    .orElseThrow(refusal);
            seconds += Double.parseDouble(part.group(1)) * unit.seconds.doubleValue();
            part.region(part.end(), text.length());
        } while (part.regionStart() < text.length());
        return seconds;
    }

    private static Resolved sizes(boolean isStrict) {
        return new Resolved(isStrict ? NumberType.UINT64 : TypeTraits.asNullable(NumberType.UINT64), (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongColumnBuilder out = new LongColumnBuilder(n);
            byte[] nulls = new byte[n];
            for (int row = 0; row < n; row++) {
                ErrorCode failure = appendSize(in.string(row).toLowerCase(Locale.ROOT), out);
                if (failure != null && isStrict) {
                    throw new UserException(failure, "Function parseReadableSize cannot read '" + in.string(row)
                            + "': expected a size from 0 B to below 16 EiB, such as 1.5 MiB");
                }
                if (failure != null) {
                    nulls[row] = 1;
                    out.appendDefault();
                }
            }
            return isStrict ? out.build() : ColumnShapes.withMask(out.build(), nulls);
        });
    }

    /** Returns what is wrong with the text; null if its size was appended. */
    private static @Nullable ErrorCode appendSize(String text, LongColumnBuilder out) {
        Matcher number = SIZE.matcher(text);
        if (!number.lookingAt()) {
            return ErrorCode.CANNOT_PARSE_NUMBER;
        }
        Matcher unit = SIZE_UNIT.matcher(text.substring(number.end()));
        if (!unit.matches()) {
            return ErrorCode.CANNOT_PARSE_TEXT;
        }
        double bytes = Double.parseDouble(number.group(1)) * Math.pow(unit.group(2) == null ? 1000 : 1024,
                unit.group(1) == null ? 0 : 1 + "kmgtpe".indexOf(unit.group(1)));
        if (bytes < 0 || bytes >= 0x1p64) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        out.append(new BigDecimal(Math.ceil(bytes)).longValue());
        return null;
    }

    private static Resolved fixedPoint(List<Argument> a) {
        DataType type = a.getFirst().type();
        return new Resolved(StringType.STRING, (columns, n) -> {
            Column values = Columns.full(columns[0]);
            DoubleInput floats = NumberRules.isFloating(type) ? DoubleInput.of(values, type) : null;
            LongInput digits = Kernels.integers(columns, a, 1);
            return Kernels.strings(n, (row, out) -> {
                if (digits.at(row) < 0 || digits.at(row) > MAX_FRACTION_DIGITS) {
                    throw new UserException(ErrorCode.CANNOT_PRINT_FLOAT_OR_DOUBLE_NUMBER,
                            "Function toDecimalString writes 0 to " + MAX_FRACTION_DIGITS
                                    + " digits after the point, not " + digits.at(row));
                }
                if (floats != null && !Double.isFinite(floats.at(row))) {
                    FloatText.write(floats.at(row), out);
                    return;
                }
                BigDecimal value = floats != null ? new BigDecimal(floats.at(row))
                        : new BigDecimal(WideIntegers.at(values, row, TypeTraits.isSigned(type)), type.scale());
                out.put(value.setScale((int) digits.at(row), RoundingMode.HALF_UP).toPlainString());
            });
        });
    }
}
