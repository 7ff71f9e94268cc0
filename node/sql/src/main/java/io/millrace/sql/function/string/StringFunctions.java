package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.ArgumentCasts;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.sql.function.array.ArrayFunctions;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.Utf8;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.uuid.UuidType;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Strings as bytes: length, case, parts, joining. Functions named UTF8 count code points. */
public final class StringFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("length", List.of("OCTET_LENGTH", "octet_length"), (a, c) -> length(a), Trait.ANY_CASE);
        r.add("lengthUTF8", List.of("char_length", "CHAR_LENGTH", "CHARACTER_LENGTH", "character_length"),
                (a, c) -> Kernels
                        .measureString("lengthUTF8", a, NumberType.UINT64, StringFunctions::codePoints));
        r.add("empty", ArgumentCasts.asBytes(IpType.class::isInstance, (a, c) -> emptiness("empty", a, 1)));
        r.add("notEmpty", ArgumentCasts.asBytes(IpType.class::isInstance, (a, c) -> emptiness("notEmpty", a, 0)));
        r.add("lower", List.of("lcase"), takes(TEXT), (a, c) -> new Resolved(StringType.STRING,
                (columns, n) -> AsciiCase.lowerColumn(StringInput.of(columns[0]), n)), Trait.ANY_CASE);
        r.add("upper", List.of("ucase"), (a, c) -> Kernels.mapString("upper", a, StringFunctions::upper),
                Trait.ANY_CASE);
        decoded(r, "lowerUTF8", text -> text.toLowerCase(Locale.ROOT));
        decoded(r, "upperUTF8", text -> text.toUpperCase(Locale.ROOT));
        r.add("reverse", (a, c) -> a.size() == 1 && a.getFirst().type() instanceof ArrayType ? ArrayFunctions.reverse(a)
                : Kernels.mapString("reverse", a, (b, from, end, out) -> {
                    for (int i = end - 1; i >= from; i--) {
                        out.put(b[i]);
                    }
                }), Trait.ANY_CASE);
        decoded(r, "reverseUTF8", text -> new StringBuilder(text).reverse().toString());
        trim(r, "trimBoth", "trim", true, true);
        trim(r, "trimLeft", "ltrim", true, false);
        trim(r, "trimRight", "rtrim", false, true);
        r.add("concat", (a, c) -> concat(a, c),
                Trait.ANY_CASE);
        r.add("concatWithSeparator", List.of("concat_ws"), (a, c) -> concatWithSeparator(a, c), Trait.ANY_CASE);
        r.add("substring", List.of("substr", "mid", "byteSlice"), (a, c) -> substring("substring", a, false),
                Trait.ANY_CASE);
        r.add("substringUTF8", List.of("substrUTF8"), (a, c) -> substring("substringUTF8", a, true));
        r.add("left", takes(TEXT, INTEGER), (a, c) -> side(a, true), Trait.ANY_CASE);
        r.add("right", takes(TEXT, INTEGER), (a, c) -> side(a, false), Trait.ANY_CASE);
        r.add("startsWith",
                (a, c) -> Kernels.compareStrings("startsWith", a, Kernels.UINT8, (x, y, i) -> matchesAt(x, x.start(i),
                        y, i)));
        r.add("endsWith",
                (a, c) -> Kernels.compareStrings("endsWith", a, Kernels.UINT8, (x, y, i) -> matchesAt(x, x.end(i) - y
                        .length(i), y, i)));
        r.add("startsWithUTF8", (a, c) -> Kernels.compareStrings("startsWithUTF8", a, Kernels.UINT8,
                (x, y, i) -> isBetweenCharacters(x, x.start(i) + y.length(i), i) ? matchesAt(x, x.start(i), y, i) : 0));
        r.add("endsWithUTF8", (a, c) -> Kernels.compareStrings("endsWithUTF8", a, Kernels.UINT8,
                (x, y, i) -> isBetweenCharacters(x, x.end(i) - y.length(i), i)
                        ? matchesAt(x, x.end(i) - y.length(i), y, i)
                        : 0));
        r.add("ascii",
                (a, c) -> Kernels.measureString("ascii", a, NumberType.INT32,
                        (b, from, end) -> end > from ? b[from] : 0),
                Trait.ANY_CASE);
        r.add("char", (a, c) -> character(a), Trait.ANY_CASE);
        r.add("appendTrailingCharIfAbsent", takes(TEXT, TEXT), (a, c) -> {
            byte[] suffix = ByteText.encode(Signatures.constantString("appendTrailingCharIfAbsent", a, 1));
            return Kernels.mapString("appendTrailingCharIfAbsent", a.subList(0, 1), (b, from, end, out) -> {
                out.put(b, from, end - from);
                int last = Math.max(from, end - suffix.length);
                if (end > from && !Arrays.equals(b, last, end, suffix, 0, suffix.length)) {
                    out.put(suffix);
                }
            });
        });
        r.add("isValidUTF8", (a, c) -> Kernels.measureString(
                "isValidUTF8", a, Kernels.UINT8, (b, from, end) -> Utf8.isWellFormed(b, from, end) ? 1 : 0));
        TextEditFunctions.map(r, "toValidUTF8", Utf8::repair);
        r.add("format", (a, c) -> format(a, c));
    }

    private static void decoded(FunctionRegistry.Registration r, String name, UnaryOperator<String> edit) {
        TextEditFunctions.map(r, name, (b, from, end, out) -> out.put(edit.apply(ByteText.decode(b, from, end))));
    }

    private static void upper(byte[] b, int from, int end, ByteSink out) {
        for (int i = from; i < end; i++) {
            out.put(b[i] >= 'a' && b[i] <= 'z' ? b[i] ^ 0x20 : b[i]);
        }
    }

    private static long codePoints(byte[] bytes, int from, int end) {
        long count = 0;
        for (int i = from; i < end; i++) {
            count += (bytes[i] & 0xC0) != 0x80 ? 1 : 0;
        }
        return count;
    }

    private static Resolved length(List<Argument> a) {
        Signatures.count("length", a, 1);
        if (a.getFirst().type() instanceof ArrayType) {
            return new Resolved(NumberType.UINT64, (columns, n) -> {
                ArrayColumn array = (ArrayColumn) Columns.full(columns[0]);
                return Kernels.longs(NumberType.UINT64, n, array::lengthAt);
            });
        }
        Signatures.string("length", a, 0);
        return new Resolved(NumberType.UINT64, (columns, n) -> lengths(StringInput.of(columns[0]), n));
    }

    private static Column lengths(StringInput texts, int rowCount) {
        long[] lengths = new long[rowCount];
        for (int row = 0; row < rowCount; row++) {
            lengths[row] = texts.length(row);
        }
        return ColumnShapes.ofLongs(NumberType.UINT64, lengths, rowCount);
    }

    private static Resolved emptiness(String name, List<Argument> a, int whenEmpty) {
        Signatures.count(name, a, 1);
        if (a.getFirst().type() instanceof ArrayType) {
            return new Resolved(Kernels.UINT8, (columns, n) -> {
                ArrayColumn array = (ArrayColumn) Columns.full(columns[0]);
                return Kernels.longs(Kernels.UINT8, n, row -> array.lengthAt(row) == 0 ? whenEmpty : 1 - whenEmpty);
            });
        }
        if (a.getFirst().type() == UuidType.UUID || a.getFirst().type() instanceof FixedStringType) {
            return new Resolved(Kernels.UINT8, (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                return Kernels.longs(Kernels.UINT8, n, row -> {
                    boolean zero = true;
                    for (int i = in.start(row); i < in.end(row); i++) {
                        zero &= in.bytes()[i] == 0;
                    }
                    return zero ? whenEmpty : 1 - whenEmpty;
                });
            });
        }
        return Kernels.measureString(name, a, Kernels.UINT8, (b, from, end) -> end == from ? whenEmpty : 1 - whenEmpty);
    }

    /** Whether no character of UTF-8 is cut there. */
    private static boolean isBetweenCharacters(StringInput text, int at, int row) {
        return at <= text.start(row) || at >= text.end(row) || (text.bytes()[at] & 0xC0) != 0x80;
    }

    private static long matchesAt(StringInput text, int at, StringInput part, int row) {
        return at >= text.start(row) && at + part.length(row) <= text.end(row)
                && Arrays.equals(text.bytes(), at, at + part.length(
                        row), part.bytes(), part.start(row), part.end(row)) ? 1 : 0;
    }

    private static void trim(FunctionRegistry.Registration r, String name, String alias, boolean left, boolean right) {
        r.add(name, List.of(alias), takes(TEXT).optional(TEXT), (a, c) -> {
            String strip = SearchFunctions.latin1(a.size() > 1 ? Signatures.constantString(name, a, 1) : " ");
            return new Resolved(StringType.STRING, (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                return Kernels.strings(n, (row, out) -> {
                    int from = in.start(row);
                    int end = in.end(row);
                    while (left && from < end && strip.indexOf(in.bytes()[from] & 0xFF) >= 0) {
                        from++;
                    }
                    while (right && end > from && strip.indexOf(in.bytes()[end - 1] & 0xFF) >= 0) {
                        end--;
                    }
                    out.put(in.bytes(), from, end - from);
                });
            });
        }, Trait.ANY_CASE);
    }

    /** Arguments that are not strings are printed as toString does. */
    static StringInput[] texts(FunctionContext c, List<Argument> a, Column[] columns) {
        StringInput[] out = new StringInput[columns.length];
        for (int i = 0; i < out.length; i++) {
            DataType type = a.get(i).type();
            out[i] = StringInput.of(StringType.isStringLike(type) ? columns[i]
                    : Casts.of(type, StringType.STRING, c.serverZone()).apply(columns[i]));
        }
        return out;
    }

    private static Resolved concat(List<Argument> a, FunctionContext c) {
        Signatures.count("concat", a, 1, Integer.MAX_VALUE);
        if (a.stream().allMatch(x -> x.type() instanceof ArrayType)) {
            return ArrayFunctions.concat("concat", a, c);
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput[] in = texts(c, a, columns);
            return Kernels.strings(n, (row, out) -> {
                for (StringInput part : in) {
                    out.put(part.bytes(), part.start(row), part.length(row));
                }
            });
        });
    }

    private static Resolved concatWithSeparator(List<Argument> a, FunctionContext c) {
        Signatures.count("concatWithSeparator", a, 1, Integer.MAX_VALUE);
        String separator = Signatures.constantString("concatWithSeparator", a, 0);
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput[] in = texts(c, a, columns);
            return Kernels.strings(n, (row, out) -> {
                for (int i = 1; i < in.length; i++) {
                    if (i > 1) {
                        out.put(separator);
                    }
                    out.put(in[i].bytes(), in[i].start(row), in[i].length(row));
                }
            });
        });
    }

    private static Resolved substring(String name, List<Argument> a, boolean utf8) {
        takes(TEXT, INTEGER).optional(INTEGER).check(name, a);
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongInput offset = Kernels.integers(columns, a, 1);
            LongInput count = a.size() == 3 ? Kernels.integers(columns, a, 2) : null;
            return Kernels.strings(n, (row, out) -> {
                long most = count == null ? Long.MAX_VALUE : count.at(row);
                if (utf8) {
                    String text = in.string(row);
                    int size = text.codePointCount(0, text.length());
                    long[] range = range(offset.at(row), most, size);
                    out.put(text.substring(text.offsetByCodePoints(0, (int) range[0]), text.offsetByCodePoints(0,
                            (int) range[1])));
                } else {
                    long[] range = range(offset.at(row), most, in.length(row));
                    out.put(in.bytes(), in.start(row) + (int) range[0], (int) (range[1] - range[0]));
                }
            });
        });
    }

    /** Start and end of a part given as ClickHouse does: from 1, negative from the end; a negative length stops before the end. */
    private static long[] range(long offset, long count, long size) {
        if (offset == 0) {
            return new long[] {0, 0};
        }
        long start = offset > 0 ? offset - 1 : size + offset;
        long end = count < 0 ? size + count : count > size - start ? size : start + count;
        start = Math.clamp(start, 0L, size);
        return new long[] {start, Math.clamp(end, start, Math.max(start, size))};
    }

    private static Resolved side(List<Argument> a, boolean left) {
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongInput count = Kernels.integers(columns, a, 1);
            return Kernels.strings(n, (row, out) -> {
                long wanted = count.at(row) < 0 ? Math.max(0, in.length(row) + count.at(row)) : count.at(row);
                int size = (int) Math.min(wanted, in.length(row));
                out.put(in.bytes(), left ? in.start(row) : in.end(row) - size, size);
            });
        });
    }

    private static Resolved character(List<Argument> a) {
        if (a.isEmpty()) {
            throw new UserException(ErrorCode.TOO_FEW_ARGUMENTS_FOR_FUNCTION,
                    "Number of arguments for function char can't be 0, should be at least 1");
        }
        takes(NumberRules::isNumber).orMore().check("char", a);
        return new Resolved(StringType.STRING, (columns, n) -> {
            DoubleInput[] codes = Kernels.numbers(columns, a);
            return Kernels.strings(n, (row, out) -> {
                for (DoubleInput code : codes) {
                    out.put((int) (long) code.at(row));
                }
            });
        });
    }

    private static Resolved format(List<Argument> a, FunctionContext c) {
        Signatures.count("format", a, 2, Integer.MAX_VALUE);
        List<BracePattern.Part> parts = BracePattern.parse(Signatures.constantString("format", a, 0), a.size() - 1);
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput[] in = texts(c, a, columns);
            return Kernels.strings(n, (row, out) -> {
                for (BracePattern.Part part : parts) {
                    out.put(part.text());
                    if (part.argument() >= 0) {
                        StringInput value = in[part.argument() + 1];
                        out.put(value.bytes(), value.start(row), value.length(row));
                    }
                }
            });
        });
    }
}
