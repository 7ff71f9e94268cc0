package io.millrace.sql.function.string;

import static io.millrace.sql.function.Takes.INTEGER;
import static io.millrace.sql.function.Takes.TEXT;
import static io.millrace.sql.function.Takes.takes;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.Kernels;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.Signatures;
import io.millrace.sql.function.Trait;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.string.StringType;
import java.text.Normalizer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Cuts, pads, overlays and normalizes text, mostly by characters of UTF-8. */
public final class TextEditFunctions implements FunctionFamily {
    private static final int MAX_PADDED_LENGTH = 1_000_000;
    private static final Pattern MARKS = Pattern.compile("\\p{Mn}");

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("leftUTF8", takes(TEXT, INTEGER), (a, c) -> side(a, true));
        r.add("rightUTF8", takes(TEXT, INTEGER), (a, c) -> side(a, false));
        pad(r, "leftPadUTF8", true);
        pad(r, "rightPadUTF8", false);
        r.add("overlay", takes(TEXT, TEXT, INTEGER).optional(INTEGER), (a, c) -> overlay(a, false), Trait.ANY_CASE);
        r.add("overlayUTF8", takes(TEXT, TEXT, INTEGER).optional(INTEGER), (a, c) -> overlay(a, true));
        r.add("translateUTF8", takes(TEXT, TEXT, TEXT), (a, c) -> translate(a));
        for (Normalizer.Form form : Normalizer.Form.values()) {
            unicode(r, "normalizeUTF8" + form, text -> Normalizer.normalize(text, form));
        }
        unicode(r, "removeDiacriticsUTF8",
                text -> Normalizer.normalize(
                        MARKS.matcher(Normalizer.normalize(text, Normalizer.Form.NFD)).replaceAll(""),
                        Normalizer.Form.NFC));
        map(r, "basename", (b, from, end, out) -> {
            int at = end;
            while (at > from && b[at - 1] != '/' && b[at - 1] != '\\') {
                at--;
            }
            out.put(b, at, end - at);
        });
        map(r, "firstLine", (b, from, end, out) -> {
            for (int i = from; i < end && b[i] != '\n' && b[i] != '\r'; i++) {
                out.put(b[i]);
            }
        });
        map(r, "regexpQuoteMeta", (b, from, end, out) -> {
            for (int i = from; i < end; i++) {
                if ("\0\\|()^$.[]?*+{:-".indexOf(b[i]) >= 0) {
                    out.put('\\');
                }
                out.put(b[i]);
            }
        });
        r.add("isValidASCII", (a, c) -> Kernels.measureString(
                "isValidASCII", a, Kernels.UINT8, (b, from, end) -> AsciiCase.isAscii(b, from, end) ? 1 : 0));
    }

    static void map(FunctionRegistry.Registration r, String name, Kernels.StringToString edit, Trait... traits) {
        r.add(name, (a, c) -> Kernels.mapString(name, a, edit), traits);
    }

    /** @param edit leaves ASCII as it is */
    private static void unicode(FunctionRegistry.Registration r, String name, UnaryOperator<String> edit) {
        map(r, name, (b, from, end, out) -> {
            if (AsciiCase.isAscii(b, from, end)) {
                out.put(b, from, end - from);
                return;
            }
            Allowance.ask(4L * (end - from));
            out.put(edit.apply(ByteText.decode(b, from, end)));
        });
    }

    /** The position {@code count} characters after {@code from}, or the end of the row. */
    static int skip(StringInput in, int row, int from, long count) {
        int at = from;
        for (long left = count; left > 0 && at < in.end(row); left--) {
            do {
                at++;
            } while (at < in.end(row) && (in.bytes()[at] & 0xC0) == 0x80);
        }
        return at;
    }

    private static int characterCount(StringInput in, int row) {
        int count = 0;
        for (int at = in.start(row); at < in.end(row); at = skip(in, row, at, 1)) {
            count++;
        }
        return count;
    }

    /** A negative count tells how many characters to leave out. */
    private static Resolved side(List<Argument> a, boolean isLeft) {
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            LongInput counts = Kernels.integers(columns, a, 1);
            return Kernels.joinedStrings(n, (row, out) -> {
                int length = characterCount(in, row);
                long kept = counts.at(row) < 0 ? Math.max(0, length + counts.at(row)) : counts.at(row);
                int from = skip(in, row, in.start(row), isLeft ? 0 : length - kept);
                out.put(in.bytes(), from, skip(in, row, from, kept) - from);
            });
        });
    }

    private static void pad(FunctionRegistry.Registration r, String name, boolean isLeft) {
        r.add(name, takes(TEXT, INTEGER).optional(TEXT), (a, c) -> {
            String given = a.size() > 2 ? Signatures.constantString(name, a, 2) : "";
            List<String> filler = (given.isEmpty() ? " " : given).codePoints().mapToObj(Character::toString).toList();
            return new Resolved(StringType.STRING, (columns, n) -> {
                StringInput in = StringInput.of(columns[0]);
                LongInput lengths = Kernels.integers(columns, a, 1);
                return Kernels.joinedStrings(n, (row, out) -> {
                    long length = lengths.at(row);
                    if (length < 0 || length > MAX_PADDED_LENGTH) {
                        throw new UserException(
                                length < 0 ? ErrorCode.INDEX_OF_POSITIONAL_ARGUMENT_IS_OUT_OF_RANGE
                                        : ErrorCode.TOO_LARGE_STRING_SIZE,
                                "The length in function " + name + " must be 0 to " + MAX_PADDED_LENGTH + ", not "
                                        + length);
                    }
                    int keptBytes = skip(in, row, in.start(row), length) - in.start(row);
                    out.put(in.bytes(), in.start(row), isLeft ? 0 : keptBytes);
                    for (int i = 0, missing = (int) length - characterCount(in, row); i < missing; i++) {
                        out.put(filler.get(i % filler.size()));
                    }
                    out.put(in.bytes(), in.start(row), isLeft ? keptBytes : 0);
                });
            });
        }, Trait.MAY_THROW);
    }

    private static Resolved overlay(List<Argument> a, boolean isUtf8) {
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput in = StringInput.of(columns[0]);
            StringInput with = StringInput.of(columns[1]);
            LongInput offsets = Kernels.integers(columns, a, 2);
            Kernels.RowToLong counts = a.size() > 3 ? Kernels.integers(columns, a, 3)::at : row -> -1;
            return Kernels.joinedStrings(n, (row, out) -> {
                int length = isUtf8 ? characterCount(in, row) : in.length(row);
                int before = Math.clamp(offsets.at(row) > 0 ? offsets.at(row) - 1 : length + offsets.at(row), 0,
                        length);
                long count = counts.apply(row) >= 0 ? counts.apply(row)
                        : isUtf8 ? characterCount(with, row) : with.length(row);
                int from = isUtf8 ? skip(in, row, in.start(row), before) : in.start(row) + before;
                int end = isUtf8 ? skip(in, row, from, count) : from + Math.clamp(count, 0, length - before);
                out.put(in.bytes(), in.start(row), from - in.start(row));
                out.put(with.bytes(), with.start(row), with.length(row));
                out.put(in.bytes(), end, in.end(row) - end);
            });
        });
    }

    private static Resolved translate(List<Argument> a) {
        int[] old = Signatures.constantString("translateUTF8", a, 1).codePoints().toArray();
        int[] with = Signatures.constantString("translateUTF8", a, 2).codePoints().toArray();
        if (old.length < with.length) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Function translateUTF8 has " + with.length + " replacements for " + old.length + " characters");
        }
        return Kernels.mapString("translateUTF8", a.subList(0, 1), translation(old, with));
    }

    /** Replaces each code point of {@code old} by the one at its place in {@code with}, or removes it if there is none. */
    static Kernels.StringToString translation(int[] old, int[] with) {
        Map<Integer, String> replacements = new HashMap<>();
        for (int i = 0; i < old.length; i++) {
            replacements.put(old[i], i < with.length ? Character.toString(with[i]) : "");
        }
        return (b, from, end, out) -> ByteText.decode(b, from, end)
                .codePoints()
                .forEach(letter -> out.put(replacements.getOrDefault(letter, Character.toString(letter))));
    }
}
