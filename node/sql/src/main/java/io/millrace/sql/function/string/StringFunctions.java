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
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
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
        r.add("upper", List.of("ucase"), takes(TEXT), (a, c) -> new Resolved(StringType.STRING,
                (columns, n) -> AsciiCase.upperColumn(StringInput.of(columns[0]), n)), Trait.ANY_CASE);
        r.add("lowerUTF8", takes(TEXT),
                (a, c) -> new Resolved(StringType.STRING, (columns, n) -> Utf8Case.LOWER.apply(columns[0])));
        r.add("upperUTF8", takes(TEXT),
                (a, c) -> new Resolved(StringType.STRING, (columns, n) -> Utf8Case.UPPER.apply(columns[0])));
        r.add("reverse", (a, c) -> a.size() == 1 && a.getFirst().type() instanceof ArrayType ? ArrayFunctions.reverse(a)
                : Kernels.mapString("reverse", a, (b, from, end, out) -> {
                    for (int i = end - 1; i >= from; i--) {
                        out.put(b[i]);
                    }
                }), Trait.ANY_CASE);
        TextEditFunctions.map(r, "reverseUTF8",
                (b, from, end, out) -> out.put(new StringBuilder(ByteText.decode(b, from, end)).reverse().toString()));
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
        affix(r, "startsWith", true);
        affix(r, "endsWith", false);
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

    private static void affix(FunctionRegistry.Registration r, String name, boolean isPrefix) {
        r.add(name, takes(TEXT, TEXT), (a, c) -> new Resolved(Kernels.UINT8, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            StringInput part = StringInput.of(columns[1]);
            return part.isConstant()
                    ? ColumnShapes.ofBytes(TextSearch.rowsWithAffix(text, n, part.copy(0), isPrefix), n)
                    : Kernels.longs(Kernels.UINT8, n,
                            row -> matchesAt(text, isPrefix ? text.start(row) : text.end(row) - part.length(row), part,
                                    row));
        }));
    }

    private static long codePoints(byte[] bytes, int from, int end) {
        int count = end - from;
        for (int at = from; at < end; at += Long.BYTES) {
            long word = ShortBytes.wordAt(bytes, at, end);
            // A byte that starts with the bits 10 continues a character.
            count -= Long.bitCount(word & ~(word << 1) & 0x8080_8080_8080_8080L);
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
        int length = part.length(row);
        return at >= text.start(row) && at + length <= text.end(row)
                && ShortBytes.equal(text.bytes(), at, part.bytes(), part.start(row), length) ? 1 : 0;
    }

    private static void trim(FunctionRegistry.Registration r, String name, String alias, boolean left, boolean right) {
        r.add(name, List.of(alias), takes(TEXT).optional(TEXT), (a, c) -> {
            String strip = SearchFunctions.latin1(a.size() > 1 ? Signatures.constantString(name, a, 1) : " ");
            return new Resolved(StringType.STRING, (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                return Kernels.joinedStrings(n, (row, out) -> {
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
            return Kernels.joinedStrings(n, (row, out) -> {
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
            return Kernels.joinedStrings(n, (row, out) -> {
                for (int i = 1; i < in.length; i++) {
                    if (i > 1) {
                        out.put(separator);
                    }
                    out.put(in[i].bytes(), in[i].start(row), in[i].length(row));
                }
            });
        });
    }

    /** As in ClickHouse, the offset counts from 1, or from the end if it is negative. A negative length stops before the end. */
    private static Resolved substring(String name, List<Argument> a, boolean utf8) {
        takes(TEXT, INTEGER).optional(INTEGER).check(name, a);
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongInput offset = Kernels.integers(columns, a, 1);
            LongInput count = a.size() == 3 ? Kernels.integers(columns, a, 2) : null;
            return Kernels.joinedStrings(n, (row, out) -> {
                long most = count == null ? Long.MAX_VALUE : count.at(row);
                byte[] b = in.bytes();
                int from = in.start(row);
                // Counted from the start, a part needs only a bound for the number of characters.
                long size = utf8 && (offset.at(row) < 0 || most < 0) ? Utf8.characterCount(b, from, in.end(row))
                        : in.length(row);
                long start = offset.at(row) > 0 ? offset.at(row) - 1 : size + offset.at(row);
                long end = offset.at(row) == 0 ? 0 : most < 0 ? size + most : most > size - start ? size : start + most;
                int first = Math.clamp(start, 0, (int) size);
                int length = Math.clamp(end, first, (int) size) - first;
                if (utf8) {
                    int at = Utf8.afterCharacters(b, from, in.end(row), first);
                    out.put(b, at, Utf8.afterCharacters(b, at, in.end(row), length) - at);
                } else {
                    out.put(b, from + first, length);
                }
            });
        });
    }

    private static Resolved side(List<Argument> a, boolean left) {
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongInput count = Kernels.integers(columns, a, 1);
            return Kernels.joinedStrings(n, (row, out) -> {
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
            return Kernels.joinedStrings(n, (row, out) -> {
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
            return Kernels.joinedStrings(n, (row, out) -> {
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
