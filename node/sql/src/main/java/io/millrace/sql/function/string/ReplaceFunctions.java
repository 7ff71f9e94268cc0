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
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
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

        List<Piece> piecesOf(String replacement) {
            return most == 0 ? List.of() : pieces(replacement, pattern.groupCount());
        }

        Column apply(List<Piece> replacement, StringInput texts, int rowCount) {
            GreedyMatches greedy = most == 1 || pattern.isAnchored() ? pattern.greedilyIn(texts, rowCount) : null;
            Piece[] pieces = replacement.toArray(Piece[]::new);
            byte[] text = texts.bytes();
            return Kernels.joinedStrings(rowCount, (row, out) -> {
                if (greedy == null || !greedy.hasMatch(row)) {
                    apply(replacement, text, texts.start(row), texts.end(row), out);
                    return;
                }
                put(text, texts.start(row), greedy.start(0, row), out);
                for (Piece piece : pieces) {
                    put(piece.text, out);
                    if (piece.group != NO_GROUP) {
                        put(text, greedy.start(piece.group, row), greedy.end(piece.group, row), out);
                    }
                }
                put(text, greedy.end(0, row), texts.end(row), out);
            });
        }

        void apply(List<Piece> replacement, byte[] text, int from, int end, ByteSink out) {
            RegularExpression.Search search = pattern.in(text, from, end);
            for (long done = 0; done < most && search.find(); done++) {
                put(search.takeBefore(), out);
                for (Piece piece : replacement) {
                    put(piece.text, out);
                    if (piece.group != NO_GROUP) {
                        put(search.group(piece.group), out);
                    }
                }
            }
            put(search.rest(), out);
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
            return Kernels.strings(n, (row, out) -> {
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

    private static Resolved replaceRegexp(String name, List<Argument> a, boolean all) {
        takes(TEXT, TEXT, TEXT).check(name, a);
        if (a.get(1).isConstant() && a.get(2).isConstant()) {
            Substitution substitution = new Substitution(Signatures.constantString(name, a, 1), all);
            List<Piece> replacement = substitution.piecesOf(Signatures.constantString(name, a, 2));
            return new Resolved(StringType.STRING,
                    (columns, n) -> substitution.apply(replacement, StringInput.of(columns[0]), n));
        }
        return new Resolved(StringType.STRING, (columns, n) -> {
            StringInput text = StringInput.of(columns[0]);
            StringInput patterns = StringInput.of(columns[1]);
            StringInput with = StringInput.of(columns[2]);
            Map<String, Substitution> compiled = new HashMap<>();
            return Kernels.strings(n, (row, out) -> {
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
        return Kernels.mapString("translate", a.subList(0, 1), (b, start, end, out) -> {
            for (int i = start; i < end; i++) {
                int at = from.lastIndexOf(b[i] & 0xFF);
                if (at < 0) {
                    out.put(b[i]);
                } else if (at < to.length()) {
                    out.put(to.charAt(at));
                }
            }
        });
    }
}
