package io.millrace.sql.function.string;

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
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Replacing in strings: texts, regular expressions and single bytes. */
public final class ReplaceFunctions implements FunctionFamily {
    private static final int NO_GROUP = -1;
    private static final int MAX_KEPT_PATTERNS = 256;

    /** Of a replacement: a text, and the group that follows it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Piece(byte[] text, int group) {}

    /** Replaces the first or all matches of a pattern. An empty pattern replaces nothing. Immutable. */
    private static final class Substitution {
        private final RegularExpression pattern;
        private final long most;

        Substitution(String regexp, boolean all) {
            this.pattern = new RegularExpression(regexp);
            this.most = regexp.isEmpty() ? 0 : all ? Long.MAX_VALUE : 1;
        }

        Piece[] piecesOf(String replacement) {
            return most == 0 ? new Piece[0] : pieces(replacement, pattern.groupCount()).toArray(Piece[]::new);
        }

        Column apply(Piece[] replacement, StringInput texts, int rowCount) {
            GreedyMatches greedy = most == 1 || pattern.isAnchored() ? pattern.greedilyIn(texts, rowCount) : null;
            byte[] text = texts.bytes();
            return Kernels.joinedStrings(rowCount, (row, out) -> {
                if (greedy == null || !greedy.hasMatch(row)) {
                    apply(replacement, text, texts.start(row), texts.end(row), out);
                    return;
                }
                put(text, texts.start(row), greedy.start(0, row), out);
                for (Piece piece : replacement) {
                    put(piece.text, out);
                    if (piece.group != NO_GROUP) {
                        put(text, greedy.start(piece.group, row), greedy.end(piece.group, row), out);
                    }
                }
                put(text, greedy.end(0, row), texts.end(row), out);
            });
        }

        void apply(Piece[] replacement, byte[] text, int from, int end, ByteSink out) {
            RegularExpression.Search search = pattern.in(text, from, end);
            int taken = from;
            for (long done = 0; done < most && search.find(); done++) {
                put(text, taken, search.start(0), out);
                for (Piece piece : replacement) {
                    put(piece.text, out);
                    if (piece.group != NO_GROUP) {
                        put(text, search.start(piece.group), search.end(piece.group), out);
                    }
                }
                taken = search.end(0);
            }
            put(text, taken, end, out);
        }

        private static void put(byte[] bytes, ByteSink out) {
            put(bytes, 0, bytes.length, out);
        }

        /** Most texts are empty, and even an empty copy costs a call. */
        private static void put(byte[] bytes, int from, int end, ByteSink out) {
            if (end > from) {
                out.put(bytes, from, end - from);
            }
        }
    }

    @Override
    public void register(FunctionRegistry.Registration r) {
        r.add("replaceOne", (a, c) -> replace("replaceOne", a, false), Trait.ANY_CASE);
        r.add("replaceAll", List.of("replace"), (a, c) -> replace("replaceAll", a, true), Trait.ANY_CASE);
        r.add("replaceRegexpOne", (a, c) -> replaceRegexp("replaceRegexpOne", a, false));
        r.add("replaceRegexpAll", List.of("REGEXP_REPLACE"), (a, c) -> replaceRegexp("replaceRegexpAll", a, true),
                Trait.ANY_CASE);
        r.add("translate", (a, c) -> translate(a));
    }

    private static Resolved replace(String name, List<Argument> a, boolean all) {
        takes(TEXT, TEXT, TEXT).check(name, a);
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            StringInput part = StringInput.of(columns[1]);
            StringInput with = StringInput.of(columns[2]);
            if (n > 0 && !text.isConstant() && part.isConstant() && part.length(0) > 0
                    && part.length(0) <= TextSearch.SHORT_PART) {
                return replaceInColumn(text, n, part, with, all);
            }
            return Kernels.joinedStrings(n, (row, out) -> {
                int at = text.start(row);
                int end = text.end(row);
                while (part.length(row) > 0) {
                    int found = TextSearch.indexOf(text.bytes(), at, end, part.bytes(), part.start(row), part.end(row));
                    if (found < 0) {
                        break;
                    }
                    out.put(text.bytes(), at, found - at);
                    out.put(with.bytes(), with.start(row), with.length(row));
                    at = found + part.length(row);
                    if (!all) {
                        break;
                    }
                }
                out.put(text.bytes(), at, end - at);
            });
        });
    }

    /** Searches the bytes of all rows at once, and copies what stands between two occurrences in one piece. */
    private static Column replaceInColumn(StringInput texts, int rowCount, StringInput part, StringInput with,
            boolean all) {
        byte[] text = texts.bytes();
        int copied = texts.start(0);
        int end = texts.end(rowCount - 1);
        ByteSink out = new ByteSink(Allowance.arrayLength((end - copied) * 9L / 8, 1));
        int[] offsets = new int[rowCount + 1];
        int found = TextSearch.indexOf(text, copied, end, part.bytes(), part.start(0), part.end(0));
        for (int row = 0; row < rowCount; row++) {
            int rowEnd = texts.end(row);
            while (found >= 0 && found < rowEnd) {
                boolean isInRow = found + part.length(0) <= rowEnd;
                if (isInRow) {
                    out.put(text, copied, found - copied);
                    out.put(with.bytes(), with.start(row), with.length(row));
                    copied = found + part.length(0);
                }
                found = TextSearch.indexOf(text, isInRow && all ? copied : rowEnd, end, part.bytes(), part.start(0),
                        part.end(0));
            }
            offsets[row + 1] = out.length() + rowEnd - copied;
        }
        out.put(text, copied, end - copied);
        return new StringColumn(out.array(), offsets, 0, rowCount);
    }

    private static Resolved replaceRegexp(String name, List<Argument> a, boolean all) {
        takes(TEXT, TEXT, TEXT).check(name, a);
        if (a.get(1).isConstant() && a.get(2).isConstant()) {
            Substitution substitution = new Substitution(Signatures.constantString(name, a, 1), all);
            Piece[] replacement = substitution.piecesOf(Signatures.constantString(name, a, 2));
            return new Resolved(StringType.STRING,
                    (columns, n) -> substitution.apply(replacement, StringInput.of(columns[0]), n));
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            StringInput patterns = StringInput.of(columns[1]);
            StringInput with = StringInput.of(columns[2]);
            Map<String, Substitution> compiled = new HashMap<>();
            return Kernels.joinedStrings(n, (row, out) -> {
                if (compiled.size() > MAX_KEPT_PATTERNS) {
                    compiled.clear();
                }
                Substitution substitution = compiled.computeIfAbsent(patterns.string(row),
                        regexp -> new Substitution(regexp, all));
                substitution.apply(substitution.piecesOf(with.string(row)), text.bytes(), text.start(row),
                        text.end(row), out);
            });
        });
    }

    /** {@code \1} is a group and {@code \\} a backslash; everything else stands for itself. */
    private static List<Piece> pieces(String replacement, int groupCount) {
        List<Piece> pieces = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        int i = 0;
        while (i < replacement.length()) {
            char ch = replacement.charAt(i++);
            char escaped = ch == '\\' && i < replacement.length() ? replacement.charAt(i) : 0;
            if (escaped < '0' || escaped > '9') {
                text.append(ch);
                i += escaped == '\\' ? 1 : 0;
                continue;
            }
            if (escaped - '0' > groupCount) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Substitution '\\" + escaped
                        + "' in replacement argument is invalid, regexp has only " + groupCount + " capturing groups");
            }
            pieces.add(new Piece(ByteText.encode(text.toString()), escaped - '0'));
            text.setLength(0);
            i++;
        }
        pieces.add(new Piece(ByteText.encode(text.toString()), NO_GROUP));
        return pieces;
    }

    private static Resolved translate(List<Argument> a) {
        Signatures.count("translate", a, 3);
        String from = Signatures.constantString("translate", a, 1);
        String to = Signatures.constantString("translate", a, 2);
        if ((from + to).chars().anyMatch(c -> c >= 0x80)) {
            // Byte by byte, other characters that share a byte with these would break.
            return Kernels.mapString("translate", a.subList(0, 1),
                    TextEditFunctions.translation(from.codePoints().toArray(), to.codePoints().toArray()));
        }
        byte[] replacements = new byte[256];
        byte[] lengths = new byte[replacements.length];
        for (int value = 0; value < replacements.length; value++) {
            int at = from.lastIndexOf(value);
            replacements[value] = (byte) (at >= 0 && at < to.length() ? to.charAt(at) : value);
            lengths[value] = (byte) (at < to.length() ? 1 : 0);
        }
        return Kernels.mapString("translate", a.subList(0, 1), (b, start, end, out) -> {
            byte[] target = out.reserve(end - start);
            int at = out.length();
            for (int i = start; i < end; i++) {
                target[at] = replacements[b[i] & 0xFF];
                at += lengths[b[i] & 0xFF];
            }
            out.advance(at - out.length());
        });
    }
}
