package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.ANYTHING;
import static io.millrace.sql.function.Takes.ARRAY;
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
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.NullableType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Finding in strings: plain, LIKE, and regular expressions. */
public final class SearchFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        for (Letters letters : Letters.values()) {
            position(r, letters);
        }
        // MySQL's order: what is looked for comes first.
        r.add("locate", takes(ANYTHING, ANYTHING).optional(ANYTHING), Composition.of(f -> {
            List<Composition.Term> turned = new ArrayList<>(f.argumentsFrom(0));
            Collections.swap(turned, 0, 1);
            return f.call("position", turned);
        }), Trait.ANY_CASE);
        count(r, Letters.BYTES);
        count(r, Letters.ASCII_ANY_CASE);
        count(r, Letters.UTF8_ANY_CASE);
        like(r, "like", false, false);
        like(r, "notLike", false, true);
        like(r, "ilike", true, false);
        like(r, "notILike", true, true);
        r.add("match", List.of("REGEXP_MATCHES"), (a, c) -> matches("match", a));
        r.add("extract", (a, c) -> extract(a));
        r.add("regexpExtract", List.of("REGEXP_EXTRACT"), (a, c) -> regexpExtract(a));
        r.add("extractAll", takes(TEXT, TEXT), (a, c) -> extractAll(a));
        r.add("countMatches", (a, c) -> {
            RegularExpression pattern = RegularExpression.of("countMatches", a, 1);
            return Kernels.measureString("countMatches", a.subList(0, 1), NumberType.UINT64, (b, from, end) -> {
                RegularExpression.Search search = pattern.in(b, from, end);
                long n = 0;
                while (search.find()) {
                    n += search.isEmpty() ? 0 : 1;
                }
                return n;
            });
        });
        any(r, "multiSearchAny", false);
        any(r, "multiMatchAny", true);
        hasToken(r, "hasToken", false);
        hasToken(r, "hasTokenCaseInsensitive", true);
    }

    private static void hasToken(FunctionRegistry.Registration r, String name, boolean fold) {
        r.add(name, takes(TEXT, TEXT), (a, c) -> token(name, a, fold));
        r.add(name + "OrNull", takes(TEXT, TEXT), (a, c) -> tokenOrNull(name + "OrNull", a, fold));
    }

    /** NULL if what is looked for is no token. */
    private static Resolved tokenOrNull(String name, List<Argument> a, boolean fold) {
        NullableType type = new NullableType(Kernels.UINT8);
        if (!isToken(latin1(Signatures.constantString(name, a, 1)))) {
            return Kernels.defaults(type);
        }
        Resolved found = token(name, a, fold);
        return new Resolved(type, (columns, n) -> ColumnShapes.withMask(found.kernel().apply(columns, n), null));
    }

    private static boolean isToken(String latin1) {
        return latin1.matches("[A-Za-z0-9\\x80-\\xFF]*");
    }

    private static Resolved token(String name, List<Argument> a, boolean fold) {
        String token = latin1(Signatures.constantString(name, a, 1));
        if (!isToken(token)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Needle must not contain whitespace or separator characters");
        }
        byte[] bytes = token.getBytes(StandardCharsets.ISO_8859_1);
        byte[] wanted = fold ? AsciiCase.lower(bytes, 0, bytes.length) : bytes;
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            StringInput text = fold ? AsciiCase.lower(StringInput.of(columns[0]), n) : StringInput.of(columns[0]);
            byte[] truths = new byte[n];
            if (wanted.length > 0) {
                TextSearch.forRowsWith(text, n, wanted,
                        row -> truths[row] = (byte) (hasToken(text, row, wanted) ? 1 : 0));
            }
            return ColumnShapes.ofBytes(truths, n);
        });
    }

    private static boolean hasToken(StringInput text, int row, byte[] token) {
        byte[] bytes = text.bytes();
        int end = text.end(row);
        for (int at = text.start(row); at < end;) {
            int found = TextSearch.indexOf(bytes, at, end, token, 0, token.length);
            if (found < 0) {
                return false;
            }
            at = found + token.length;
            while (at < end && isOfToken(bytes[at])) {
                at++;
            }
            if (at == found + token.length && (found == text.start(row) || !isOfToken(bytes[found - 1]))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOfToken(byte value) {
        return value < 0 || Character.isLetterOrDigit(value);
    }

    /** One char per byte, so that positions are byte positions. */
    static String latin1(byte[] b, int from, int end) {
        return new String(b, from, end - from, StandardCharsets.ISO_8859_1);
    }

    static String latin1(String text) {
        return new String(ByteText.encode(text), StandardCharsets.ISO_8859_1);
    }

    static void put(ByteSink out, String latin1) {
        out.put(latin1.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static void position(FunctionRegistry.Registration r, Letters letters) {
        String name = "position" + letters.suffix();
        r.add(name, takes(TEXT, TEXT).optional(INTEGER), (a, c) -> new Resolved(NumberType.UINT64, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            StringInput part = StringInput.of(columns[1]);
            LongInput start = a.size() == 3 ? Kernels.integers(columns, a, 2) : null;
            Kernels.RowToLong general = row -> {
                long from = start == null ? 0 : Math.max(0, start.at(row) - 1);
                if (letters == Letters.BYTES && from <= text.length(row)) {
                    int at = TextSearch.indexOf(text.bytes(), text.start(row) + (int) from, text.end(row),
                            part.bytes(), part.start(row), part.end(row));
                    return at < 0 ? 0 : at - text.start(row) + 1;
                }
                String t = letters.read(text, row);
                if (from > t.codePointCount(0, t.length())) {
                    return 0;
                }
                int at = TextSearch.indexOf(t, letters.read(part, row), t.offsetByCodePoints(0, (int) from));
                return at < 0 ? 0 : t.codePointCount(0, at) + 1;
            };
            return start == null && part.isConstant()
                    ? NeedleQuestion.FIRST_POSITION.answer(NumberType.UINT64, letters, columns[0],
                            List.of(letters.read(part, 0)), general)
                    : Kernels.longs(NumberType.UINT64, n, general);
        }), Trait.ANY_CASE);
    }

    private static void count(FunctionRegistry.Registration r, Letters letters) {
        String name = "countSubstrings" + letters.suffix();
        r.add(name, (a, c) -> Kernels.compareStrings(name, a, NumberType.UINT64, (text, part, row) -> {
            if (letters == Letters.BYTES) {
                return countBytes(text, part, row);
            }
            String t = letters.read(text, row);
            String p = letters.read(part, row);
            long n = 0;
            for (int at = TextSearch.indexOf(t, p, 0); at >= 0 && !p.isEmpty(); at = TextSearch.indexOf(t, p,
                    at + p.length())) {
                n++;
            }
            return n;
        }));
    }

    private static long countBytes(StringInput text, StringInput part, int row) {
        long count = 0;
        for (int at = text.start(row); part.length(row) > 0; at += part.length(row), count++) {
            at = TextSearch.indexOf(text.bytes(), at, text.end(row), part.bytes(), part.start(row), part.end(row));
            if (at < 0) {
                break;
            }
        }
        return count;
    }

    private static void any(FunctionRegistry.Registration r, String name, boolean regexp) {
        r.add(name, takes(TEXT, ARRAY), (a, c) -> {
            Column given = a.get(1).constant();
            if (given == null || Signatures.element(name, a, 1) != StringType.STRING) {
                throw Signatures.illegal(name, a, 1);
            }
            ArrayColumn needles = ColumnShapes.compact(given);
            StringInput parts = StringInput.of(needles.elements());
            int count = needles.lengthAt(0);
            if (!regexp) {
                return anyPart(IntStream.range(0, count).mapToObj(parts::copy).toList());
            }
            List<RegularExpression> patterns = IntStream.range(0, count)
                    .mapToObj(i -> new RegularExpression(parts.string(i)))
                    .toList();
            return new Resolved(Kernels.UINT8, (columns, n) -> {
                byte[] truths = new byte[n];
                patterns.forEach(pattern -> pattern.markMatches(StringInput.of(columns[0]), truths));
                return ColumnShapes.ofBytes(truths, n);
            });
        });
    }

    private static Resolved anyPart(List<byte[]> parts) {
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            byte[] truths = new byte[n];
            TextSearch.forRowsWithAny(text, n, parts, row -> truths[row] = 1);
            return ColumnShapes.ofBytes(truths, n);
        });
    }

    private static void like(FunctionRegistry.Registration r, String name, boolean fold, boolean negated) {
        r.add(name, takes(TEXT, TEXT), (a, c) -> {
            LikePattern constant = a.get(1).isConstant() ? new LikePattern(a.get(1).string(), fold) : null;
            return new Resolved(Kernels.UINT8, (columns, n) -> {
                byte[] truths = constant == null ? likeByRow(columns, n, fold)
                        : constant.matches(StringInput.of(columns[0]), n);
                for (int row = 0; negated && row < n; row++) {
                    truths[row] ^= 1;
                }
                return ColumnShapes.ofBytes(truths, n);
            });
        });
    }

    private static byte[] likeByRow(Column[] columns, int rowCount, boolean fold) {
        StringInput like = StringInput.of(columns[1]);
        byte[] truths = new byte[rowCount];
        for (int row = 0; row < rowCount; row++) {
            truths[row] = new LikePattern(like.string(row), fold).matches(
                    StringInput.of(columns[0].slice(row, row + 1)),
                    1)[0];
        }
        return truths;
    }

    private static Resolved matches(String name, List<Argument> a) {
        Signatures.count(name, a, 2);
        if (!a.get(1).isConstant()) {
            return Kernels.compareStrings(name, a, Kernels.UINT8,
                    (text, pattern, row) -> new RegularExpression(pattern.string(row)).in(text, row).find() ? 1 : 0);
        }
        RegularExpression pattern = RegularExpression.of(name, a, 1);
        Signatures.string(name, a, 0);
        return new Resolved(Kernels.UINT8,
                (columns, n) -> ColumnShapes.ofBytes(pattern.matches(StringInput.of(columns[0]), n), n));
    }

    private static Resolved extract(List<Argument> a) {
        Signatures.count("extract", a, 2);
        RegularExpression pattern = RegularExpression.of("extract", a, 1);
        return firstMatch("extract", a, pattern, Math.min(1, pattern.groupCount()));
    }

    private static Resolved regexpExtract(List<Argument> a) {
        Signatures.count("regexpExtract", a, 2, 3);
        return firstMatch("regexpExtract", a, RegularExpression.of("regexpExtract", a, 1),
                a.size() == 3 ? Signatures.constantInteger("regexpExtract", a, 2) : 1);
    }

    private static Resolved firstMatch(String name, List<Argument> a, RegularExpression pattern, long group) {
        if (group < 0) {
            throw new UserException(ErrorCode.INDEX_OF_POSITIONAL_ARGUMENT_IS_OUT_OF_RANGE,
                    "The group in function " + name + " must not be negative, but is " + group);
        }
        boolean hasGroup = group <= pattern.groupCount();
        takes(TEXT).check(name, a.subList(0, 1));
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            GreedyMatches greedy = hasGroup ? pattern.greedilyIn(text, n) : null;
            return Kernels.joinedStrings(n, (row, out) -> {
                if (greedy != null && greedy.hasMatch(row)) {
                    int from = greedy.start((int) group, row);
                    out.put(text.bytes(), from, greedy.end((int) group, row) - from);
                    return;
                }
                if (greedy != null && !greedy.mayHaveMatch(row)) {
                    return;
                }
                RegularExpression.Search search = pattern.in(text, row);
                if (hasGroup && search.find()) {
                    int from = search.start((int) group);
                    out.put(text.bytes(), from, search.end((int) group) - from);
                }
            });
        });
    }

    private static Resolved extractAll(List<Argument> a) {
        RegularExpression pattern = RegularExpression.of("extractAll", a, 1);
        int group = Math.min(1, pattern.groupCount());
        return SplitFunctions.pieces(0, (text, row, out) -> {
            RegularExpression.Search search = pattern.in(text, row);
            // Nothing can follow a match of nothing.
            while (search.find() && !search.isEmpty()) {
                search.appendGroup(group, text, out);
            }
        });
    }
}
