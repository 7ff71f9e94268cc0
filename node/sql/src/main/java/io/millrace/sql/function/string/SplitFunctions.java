package io.millrace.sql.function.string;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.JoinedTexts;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.regex.Pattern;

/** Strings to arrays of strings and back. */
public final class SplitFunctions implements FunctionFamily {
    /** Appends the pieces of one row. */
    interface Splitter {
        void split(StringInput texts, int row, StringColumnBuilder out);
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("splitByChar", (a, c) -> {
            String separator = Signatures.constantString("splitByChar", a, 0);
            if (separator.length() != 1) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Illegal separator for function splitByChar. Must be exactly one byte.");
            }
            return split("splitByChar", a, separator);
        });
        r.add("splitByString", List.of("splitByCharUTF8"),
                (a, c) -> split("splitByString", a, Signatures.constantString(
                        "splitByString", a, 0)));
        r.add("substringIndex", List.of("SUBSTRING_INDEX"), (a, c) -> upToDelimiter("substringIndex", a, false),
                Trait.ANY_CASE);
        r.add("substringIndexUTF8", (a, c) -> upToDelimiter("substringIndexUTF8", a, true));
        r.add("splitByRegexp", (a, c) -> splitByRegexp(a));
        words(r, "splitByWhitespace", "[ \\t\\n\\x0B\\f\\r]");
        words(r, "splitByNonAlpha", "[\\s\\p{Punct}]");
        words(r, "alphaTokens", "[^A-Za-z]");
        r.add("arrayStringConcat", (a, c) -> join(a, c));
        r.add("toStringCutToZero", (a, c) -> Kernels.mapString("toStringCutToZero", a, (b, from, end, out) -> {
            int stop = from;
            while (stop < end && b[stop] != 0) {
                stop++;
            }
            out.put(b, from, stop - from);
        }));
    }

    /** What stands before the n-th delimiter, or for a negative n after the n-th from the end. */
    private static Resolved upToDelimiter(String name, List<Argument> a, boolean isUtf8) {
        Signatures.count(name, a, 3);
        Signatures.string(name, a, 0);
        String written = Signatures.constantString(name, a, 1);
        byte[] delimiter = ByteText.encode(written);
        Signatures.integer(name, a, 2);
        if ((isUtf8 ? written.codePointCount(0, written.length()) : delimiter.length) != 1) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Second argument to " + name + " must be a single character, not '" + a.get(1).string() + "'");
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongInput counts = Kernels.integers(columns, a, 2);
            return Kernels.joinedStrings(n, (row, out) -> {
                byte[] text = in.bytes();
                int from = in.start(row);
                int end = in.end(row);
                long count = counts.at(row);
                int at = count > 0 ? from - 1 : end;
                for (long i = count; i != 0; i -= Long.signum(count)) {
                    at = count > 0 ? TextSearch.indexOf(text, at + 1, end, delimiter, 0, delimiter.length)
                            : lastIndexOf(text, from, Math.min(at - 1, end - delimiter.length), delimiter);
                    if (at < from) {
                        out.put(text, from, end - from);
                        return;
                    }
                }
                if (count > 0) {
                    out.put(text, from, at - from);
                } else if (count < 0) {
                    out.put(text, at + delimiter.length, end - at - delimiter.length);
                }
            });
        });
    }

    /** Less than {@code from} if the part starts at none of the places. */
    private static int lastIndexOf(byte[] text, int from, int lastPlace, byte[] part) {
        int at = lastPlace;
        while (at >= from && (text[at] != part[0] || !ShortBytes.equal(text, at, part, 0, part.length))) {
            at--;
        }
        return at;
    }

    /** An array of strings for each row of the argument at {@code index}. */
    static Resolved pieces(int index, Splitter splitter) {
        ArrayType type = new ArrayType(StringType.STRING);
        return new Resolved(type, (columns, n) -> {
            StringInput texts = StringInput.of(columns[index]);
            ArrayColumnBuilder out = (ArrayColumnBuilder) type.newBuilder(n);
            StringColumnBuilder elements = (StringColumnBuilder) out.elements();
            for (int row = 0; row < n; row++) {
                if (row == n / JoinedTexts.SAMPLE_SHARE) {
                    elements.reserve(JoinedTexts.estimate(elements.length()));
                }
                splitter.split(texts, row, elements);
                out.endRow();
            }
            return out.build();
        });
    }

    private static Resolved split(String name, List<Argument> a, String separator) {
        Signatures.count(name, a, 2, 3);
        Signatures.string(name, a, 1);
        byte[] by = ByteText.encode(separator);
        long most = a.size() == 3 ? Signatures.constantInteger(name, a, 2) : 0;
        if (by.length == 1) {
            return pieces(1, (in, row, out) -> split(in.bytes(), in.start(row), in.end(row), by[0], most, out));
        }
        return pieces(1, (in, row, out) -> {
            byte[] bytes = in.bytes();
            int at = in.start(row);
            int end = in.end(row);
            if (at == end && by.length == 0) {
                return;
            }
            for (int made = 0; most <= 0 || made < most; made++) {
                int found = by.length == 0 ? at + 1 : TextSearch.indexOf(bytes, at, end, by, 0, by.length);
                int stop = found < 0 ? end : Math.min(found, end);
                out.append(bytes, at, stop - at);
                if (found < 0 || by.length == 0 && found >= end) {
                    break;
                }
                at = found + by.length;
            }
        });
    }

    /** Finds the separators of 64 bytes at once, since a search for each would begin again for a few bytes. */
    private static void split(byte[] text, int from, int end, byte separator, long most, StringColumnBuilder out) {
        int start = from;
        long made = 0;
        for (int at = from; at < end; at += Long.SIZE) {
            for (long marks = TextSearch.bitsOf(text, at, end, separator); marks != 0; marks &= marks - 1) {
                int stop = at + Long.numberOfTrailingZeros(marks);
                out.append(text, start, stop - start);
                if (++made == most) {
                    return;
                }
                start = stop + 1;
            }
        }
        out.append(text, start, end - start);
    }

    private static Resolved splitByRegexp(List<Argument> a) {
        Signatures.count("splitByRegexp", a, 2, 3);
        Signatures.string("splitByRegexp", a, 1);
        String regexp = Signatures.constantString("splitByRegexp", a, 0);
        if (regexp.isEmpty()) {
            return split("splitByRegexp", a, "");
        }
        RegularExpression pattern = new RegularExpression(regexp);
        long limit = a.size() == 3 ? Signatures.constantInteger("splitByRegexp", a, 2) : 0;
        long most = limit <= 0 ? Long.MAX_VALUE : limit;
        return pieces(1, (in, row, out) -> {
            RegularExpression.Search search = pattern.in(in, row);
            long made = 0;
            int taken = in.start(row);
            // As in ClickHouse, an empty match ends the splitting.
            while (made < most && search.find() && !search.isEmpty()) {
                out.append(in.bytes(), taken, search.start(0) - taken);
                taken = search.end(0);
                made++;
            }
            if (made < most) {
                out.append(in.bytes(), taken, in.end(row) - taken);
            }
        });
    }

    /** @param separator matches one byte */
    private static void words(FunctionRegistry.Registration r, String name, String separator) {
        Pattern pattern = Pattern.compile(separator);
        ByteSplitter splitter = new ByteSplitter(value -> pattern.matcher(Character.toString(value)).matches());
        r.add(name, (a, c) -> {
            Signatures.count(name, a, 1, 2);
            Signatures.string(name, a, 0);
            long most = a.size() == 2 ? Signatures.constantInteger(name, a, 1) : 0;
            return new Resolved(new ArrayType(StringType.STRING),
                    (columns, n) -> splitter.split(StringInput.of(columns[0]), n, most <= 0 ? Long.MAX_VALUE : most));
        });
    }

    private static Resolved join(List<Argument> a, FunctionContext c) {
        Signatures.count("arrayStringConcat", a, 1, 2);
        var element = Signatures.element("arrayStringConcat", a, 0);
        String separator = a.size() == 2 ? Signatures.constantString("arrayStringConcat", a, 1) : "";
        var toText = Casts.of(element, element.isNullable()
                ? new NullableType(StringType.STRING)
                : StringType.STRING, c.serverZone());
        return new Resolved(StringType.STRING, (columns, n) -> {
            ArrayColumn array = ColumnShapes.compact(columns[0]);
            Column texts = Columns.full(toText.apply(array.elements()));
            StringInput in = StringInput.of(ColumnShapes.withoutNulls(texts));
            return Kernels.joinedStrings(n, (row, out) -> {
                boolean any = false;
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    if (!texts.isNull(e)) {
                        if (any) {
                            out.put(separator);
                        }
                        any = true;
                        out.put(in.bytes(), in.start(e), in.length(e));
                    }
                }
            });
        });
    }
}
