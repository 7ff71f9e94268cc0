package io.millrace.sql.function.string;

import io.millrace.values.column.ByteText;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The right side of LIKE or ILIKE. Most are matched by searching bytes. A regular expression is needed for {@code _}, and for ILIKE where
 * the pattern is not ASCII, or the text has another case of an ASCII letter. Immutable.
 */
final class LikePattern {
    private final boolean ignoresCase;
    /** A pattern that is not UTF-8 is matched byte by byte, as in ClickHouse. */
    private final boolean seesBytes;
    /** The texts around each {@code %}; null if there is a {@code _}, or bytes cannot tell the case. */
    private final byte @Nullable [][] parts;
    /** Bytes that every match contains; may be empty. */
    private final byte[] anchor;
    private final @Nullable Pattern regexp;

    LikePattern(String like, boolean ignoresCase) {
        this.ignoresCase = ignoresCase;
        this.seesBytes = !ignoresCase && !ByteText.isUtf8(like);
        List<List<String>> pieces = split(like);
        boolean hasBytes = !ignoresCase || like.chars().allMatch(c -> c < 0x80);
        this.parts = hasBytes && pieces.stream().allMatch(part -> part.size() == 1)
                ? pieces.stream().map(part -> bytes(part.getFirst())).toArray(byte[][]::new)
                : null;
        // A start or an end is quicker to compare than to search for.
        List<List<String>> searched = parts == null ? pieces : pieces.subList(1, Math.max(1, pieces.size() - 1));
        this.anchor = bytes(hasBytes
                ? searched.stream().flatMap(List::stream).max(Comparator.comparingInt(String::length)).orElse("")
                : "");
        this.regexp = parts == null || ignoresCase ? compile(pieces) : null;
    }

    /** Splits at each {@code %}, then at each {@code _}, and removes the escapes. */
    private static List<List<String>> split(String like) {
        List<List<String>> pieces = new ArrayList<>(List.of(new ArrayList<>()));
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < like.length(); i++) {
            char ch = like.charAt(i);
            if (ch == '\\' && i + 1 == like.length()) {
                throw new UserException(ErrorCode.CANNOT_PARSE_ESCAPE_SEQUENCE,
                        "Invalid escape sequence at the end of LIKE pattern '" + like + "'");
            }
            if (ch != '%' && ch != '_') {
                text.append(ch == '\\' && "%_\\".indexOf(like.charAt(i + 1)) >= 0 ? like.charAt(++i) : ch);
                continue;
            }
            pieces.getLast().add(text.toString());
            text.setLength(0);
            if (ch == '%') {
                pieces.add(new ArrayList<>());
            }
        }
        pieces.getLast().add(text.toString());
        return pieces;
    }

    private byte[] bytes(String text) {
        byte[] bytes = ByteText.encode(text);
        return ignoresCase ? AsciiCase.lower(bytes, 0, bytes.length) : bytes;
    }

    /**
     * What stands between two %, found where it first comes, need never be looked for further on. So these parts are atomic groups, and
     * only what follows the last % is tried in several places.
     */
    private Pattern compile(List<List<String>> pieces) {
        StringBuilder whole = new StringBuilder();
        for (int p = 0; p < pieces.size(); p++) {
            String part = String.join(".",
                    pieces.get(p).stream().map(this::quoted).toList());
            whole.append(p == 0 ? part
                    : p == pieces.size() - 1 ? ".*" + part : part.isEmpty() ? "" : "(?>.*?" + part + ")");
        }
        return Pattern.compile(whole.toString(),
                Pattern.DOTALL | (ignoresCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0));
    }

    /** Character by character, because the JDK prepares a longer literal in quadratic time. */
    private String quoted(String text) {
        StringBuilder quoted = new StringBuilder();
        (seesBytes ? SearchFunctions.latin1(text) : text).codePoints()
                .forEach(c -> quoted.append("\\x{").append(Integer.toHexString(c)).append('}'));
        return quoted.toString();
    }

    /** For each row, 1 if it matches. */
    byte[] matches(StringInput texts, int rowCount) {
        if (parts != null && !ignoresCase && parts.length == 2 && (parts[0].length == 0 || parts[1].length == 0)) {
            boolean isPrefix = parts[0].length > 0;
            return TextSearch.rowsWithAffix(texts, rowCount, parts[isPrefix ? 0 : 1], isPrefix);
        }
        byte[] truths = new byte[rowCount];
        StringInput searched = ignoresCase ? AsciiCase.lower(texts, rowCount) : texts;
        IntConsumer judge = row -> truths[row] = (byte) (isMatch(searched, row) ? 1 : 0);
        TextSearch.forRowsWith(searched, rowCount, anchor, judge);
        if (ignoresCase && anchor.length > 0 && rowCount > 0
                && AsciiCase.hasOtherCaseOfAscii(texts.bytes(), texts.start(0), texts.end(rowCount - 1))) {
            // Some other letters, such as the Kelvin sign, have an ASCII letter as their other case.
            for (int row = 0; row < rowCount; row++) {
                if (truths[row] == 0 && hasOtherCase(texts, row)) {
                    judge.accept(row);
                }
            }
        }
        return truths;
    }

    /** @param texts with {@code ignoresCase}, their ASCII letters are in lower case */
    private boolean isMatch(StringInput texts, int row) {
        if (parts != null && (regexp == null || !hasOtherCase(texts, row))) {
            return hasParts(parts, texts.bytes(), texts.start(row), texts.end(row));
        }
        return regexp != null
                && WatchedText.matcher(regexp, seesBytes ? texts.latin1(row) : texts.string(row)).matches();
    }

    private static boolean hasOtherCase(StringInput texts, int row) {
        return AsciiCase.hasOtherCaseOfAscii(texts.bytes(), texts.start(row), texts.end(row));
    }

    private static boolean hasParts(byte[][] parts, byte[] text, int from, int end) {
        byte[] first = parts[0];
        if (parts.length == 1) {
            return Arrays.equals(text, from, end, first, 0, first.length);
        }
        byte[] last = parts[parts.length - 1];
        int at = from + first.length;
        int lastFrom = end - last.length;
        if (at > lastFrom || !ShortBytes.equal(text, from, first, 0, first.length)
                || !ShortBytes.equal(text, lastFrom, last, 0, last.length)) {
            return false;
        }
        for (int p = 1; p < parts.length - 1; p++) {
            int found = TextSearch.indexOf(text, at, lastFrom, parts[p], 0, parts[p].length);
            if (found < 0) {
                return false;
            }
            at = found + parts[p].length;
        }
        return true;
    }
}
