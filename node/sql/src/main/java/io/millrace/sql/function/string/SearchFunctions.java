package io.millrace.sql.function.string;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;

/** Finding in strings: plain, LIKE, and regular expressions (Java's, which are close to RE2's). */
public final class SearchFunctions implements FunctionFamily {
    @Override
    public void register(FunctionRegistry.Registration r) {
        position(r, "position", List.of(), false, false);
        r.add("locate", (a, c) -> {
            // MySQL's order: what is looked for comes first.
            Signatures.count("locate", a, 2, 3);
            List<Argument> turned = new ArrayList<>(a);
            Collections.swap(turned, 0, 1);
            Resolved position = FunctionBinder.bind(
                    Objects.requireNonNull(c.functions().find("position")), turned, c);
            return new Resolved(position.type(), (columns, n) -> {
                Column[] order = columns.clone();
                order[0] = columns[1];
                order[1] = columns[0];
                return position.kernel().apply(order, n);
            });
        }, Trait.ANY_CASE);
        position(r, "positionCaseInsensitive", List.of(), true, false);
        position(r, "positionUTF8", List.of(), false, true);
        position(r, "positionCaseInsensitiveUTF8", List.of(), true, true);
        count(r, "countSubstrings", false);
        count(r, "countSubstringsCaseInsensitive", true);
        like(r, "like", false, false);
        like(r, "notLike", false, true);
        like(r, "ilike", true, false);
        like(r, "notILike", true, true);
        r.add("match", List.of("REGEXP_MATCHES"), (a, c) -> matches("match", a));
        r.add("extract", (a, c) -> extract(a));
        r.add("regexpExtract", List.of("REGEXP_EXTRACT"), (a, c) -> regexpExtract(a));
        r.add("extractAll", (a, c) -> extractAll(a));
        r.add("countMatches", (a, c) -> {
            Pattern pattern = pattern("countMatches", a, 1, 0);
            return Kernels.measureString("countMatches", a.subList(0, 1), NumberType.UINT64, (b, from, end) -> {
                Matcher m = WatchedText.matcher(pattern, latin1(b, from, end));
                long n = 0;
                while (m.find()) {
                    n += m.end() > m.start() ? 1 : 0;
                }
                return n;
            });
        });
        any(r, "multiSearchAny", false);
        any(r, "multiMatchAny", true);
        r.add("hasToken", (a, c) -> token("hasToken", a, false));
        r.add("hasTokenCaseInsensitive", (a, c) -> token("hasTokenCaseInsensitive", a, true));
    }

    private static Resolved token(String name, List<Argument> a, boolean fold) {
        Signatures.count(name, a, 2);
        Signatures.string(name, a, 0);
        String token = latin1(Signatures.constantString(name, a, 1));
        if (!token.matches("[A-Za-z0-9\\x80-\\xFF]*")) {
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
        int at = text.start(row);
        while (at < text.end(row)) {
            int from = at;
            while (at < text.end(row) && (bytes[at] < 0 || Character.isLetterOrDigit(bytes[at]))) {
                at++;
            }
            if (Arrays.equals(bytes, from, at, token, 0, token.length)) {
                return true;
            }
            at++;
        }
        return false;
    }

    /** Regular expressions see one char per byte, so that positions are byte positions and nothing is malformed. */
    static String latin1(byte[] b, int from, int end) {
        return new String(b, from, end - from, StandardCharsets.ISO_8859_1);
    }

    static String latin1(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    static void put(ByteSink out, String latin1) {
        for (int i = 0; i < latin1.length(); i++) {
            out.put(latin1.charAt(i));
        }
    }

    static Pattern pattern(String name, List<Argument> a, int index, int flags) {
        if (a.size() <= index) {
            Signatures.count(name, a, index + 1);
        }
        String regexp = Signatures.constantString(name, a, index);
        return compile(regexp, flags);
    }

    static Pattern compile(String regexp, int flags) {
        try {
            // RE2's (?s) is on by default in ClickHouse's match; named groups are written (?P<name>…).
            return Pattern.compile(latin1(Re2Syntax.toJava(regexp).replace("(?P<", "(?<")), flags | Pattern.DOTALL);
        } catch (PatternSyntaxException e) {
            throw new UserException(ErrorCode.CANNOT_COMPILE_REGEXP,
                    "OptimizedRegularExpression: cannot compile re2: " + regexp
                            + ", error: " + e.getDescription(),
                    e);
        }
    }

    private static void position(FunctionRegistry.Registration r, String name, List<String> aliases, boolean fold,
            boolean utf8) {
        r.add(name, aliases, (a, c) -> {
            Signatures.count(name, a, 2, 3);
            Signatures.string(name, a, 0);
            Signatures.string(name, a, 1);
            if (a.size() == 3) {
                Signatures.integer(name, a, 2);
            }
            return new Resolved(NumberType.UINT64, (columns, n) -> {
                StringInput text = StringInput.of(columns[0]);
                StringInput part = StringInput.of(columns[1]);
                LongInput start = a.size() == 3 ? Kernels.integers(columns, a, 2) : null;
                return Kernels.longs(NumberType.UINT64, n, row -> {
                    long from = start == null ? 0 : Math.max(0, start.at(row) - 1);
                    if (!fold && !utf8 && from <= text.length(row)) {
                        int at = TextSearch.indexOf(text.bytes(), text.start(row) + (int) from, text.end(row),
                                part.bytes(), part.start(row), part.end(row));
                        return at < 0 ? 0 : at - text.start(row) + 1;
                    }
                    String t = utf8 ? text.string(row) : text.latin1(row);
                    String p = utf8 ? part.string(row) : part.latin1(row);
                    if (from > t.length()) {
                        return 0;
                    }
                    int at = fold
                            ? TextSearch.indexOf(t.toLowerCase(Locale.ROOT), p.toLowerCase(Locale.ROOT), (int) from)
                            : TextSearch.indexOf(t, p, (int) from);
                    return at < 0 ? 0 : utf8 ? t.codePointCount(0, at) + 1 : at + 1;
                });
            });
        }, Trait.ANY_CASE);
    }

    private static void count(FunctionRegistry.Registration r, String name, boolean fold) {
        r.add(name, (a, c) -> Kernels.compareStrings(name, a, NumberType.UINT64, (text, part, row) -> {
            String t = fold ? text.latin1(row).toLowerCase(Locale.ROOT) : text.latin1(row);
            String p = fold ? part.latin1(row).toLowerCase(Locale.ROOT) : part.latin1(row);
            long n = 0;
            for (int at = TextSearch.indexOf(t, p, 0); at >= 0 && !p.isEmpty(); at = TextSearch.indexOf(t, p,
                    at + p.length())) {
                n++;
            }
            return n;
        }));
    }

    private static void any(FunctionRegistry.Registration r, String name, boolean regexp) {
        r.add(name, (a, c) -> {
            Signatures.count(name, a, 2);
            Signatures.string(name, a, 0);
            if (!(a.get(1).type() instanceof ArrayType t) || t.element() != StringType.STRING
                    || !a.get(1).isConstant()) {
                throw Signatures.illegal(name, a, 1);
            }
            StringInput parts = StringInput
                    .of(ColumnShapes.compact(Objects.requireNonNull(a.get(1)
                            .constant())).elements());
            int count = ColumnShapes
                    .compact(Objects.requireNonNull(a.get(1).constant()))
                    .lengthAt(0);
            if (!regexp) {
                return anyPart(IntStream.range(0, count).mapToObj(parts::copy).toList());
            }
            Pattern[] patterns = new Pattern[count];
            for (int i = 0; i < count; i++) {
                patterns[i] = compile(parts.string(i), 0);
            }
            return Kernels.measureString(name, a.subList(0, 1), Kernels.UINT8, (b, from, end) -> {
                String text = latin1(b, from, end);
                for (Pattern p : patterns) {
                    if (WatchedText.matcher(p, text).find()) {
                        return 1;
                    }
                }
                return 0;
            });
        });
    }

    private static Resolved anyPart(List<byte[]> parts) {
        return new Resolved(Kernels.UINT8, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            byte[] truths = new byte[n];
            for (byte[] part : parts) {
                Allowance.checkCurrent();
                TextSearch.forRowsWith(text, n, part, row -> truths[row] = 1);
            }
            return ColumnShapes.ofBytes(truths, n);
        });
    }

    private static void like(FunctionRegistry.Registration r, String name, boolean fold, boolean negated) {
        r.add(name, (a, c) -> {
            Signatures.count(name, a, 2);
            Signatures.string(name, a, 0);
            Signatures.string(name, a, 1);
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
                    (text, pattern,
                            row) -> WatchedText.matcher(compile(pattern.string(row), 0), text.latin1(row)).find() ? 1
                                    : 0);
        }
        Pattern pattern = pattern(name, a, 1, 0);
        return Kernels.measureString(name, a.subList(0, 1), Kernels.UINT8,
                (b, from, end) -> WatchedText.matcher(pattern, latin1(b, from, end)).find() ? 1 : 0);
    }

    private static Resolved extract(List<Argument> a) {
        Signatures.count("extract", a, 2);
        Pattern pattern = pattern("extract", a, 1, 0);
        return Kernels.mapString("extract", a.subList(0, 1), (b, from, end, out) -> {
            Matcher m = WatchedText.matcher(pattern, latin1(b, from, end));
            if (m.find()) {
                String found = m.groupCount() > 0 ? m.group(1) : m.group();
                put(out, found == null ? "" : found);
            }
        });
    }

    private static Resolved regexpExtract(List<Argument> a) {
        Signatures.count("regexpExtract", a, 2, 3);
        Pattern pattern = pattern("regexpExtract", a, 1, 0);
        long group = a.size() == 3 ? Signatures.constantInteger("regexpExtract", a, 2) : 1;
        return Kernels.mapString("regexpExtract", a.subList(0, 1), (b, from, end, out) -> {
            Matcher m = WatchedText.matcher(pattern, latin1(b, from, end));
            if (m.find() && group <= m.groupCount()) {
                String found = m.group((int) group);
                put(out, found == null ? "" : found);
            }
        });
    }

    private static Resolved extractAll(List<Argument> a) {
        Signatures.count("extractAll", a, 2);
        Signatures.string("extractAll", a, 0);
        Pattern pattern = pattern("extractAll", a, 1, 0);
        return new Resolved(new ArrayType(StringType.STRING), (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            return SplitFunctions.arrays(n, (row, add) -> {
                Matcher m = WatchedText.matcher(pattern, text.latin1(row));
                // Nothing can follow a match of nothing.
                while (m.find() && m.end() > m.start()) {
                    String found = m.groupCount() > 0 ? m.group(1) : m.group();
                    add.accept((found == null ? "" : found).getBytes(StandardCharsets.ISO_8859_1));
                }
            });
        });
    }
}
