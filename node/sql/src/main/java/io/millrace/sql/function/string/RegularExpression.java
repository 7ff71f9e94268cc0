package io.millrace.sql.function.string;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Signatures;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.LinearPatterns;
import io.millrace.values.text.Utf8;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A pattern in RE2's syntax. A {@link ByteSearch} runs the common ones. Of the others, RE2/J runs those that repeat a group, for which
 * Java's engine needs stack in proportion to the text; Java's engine runs the rest. It sees characters of UTF-8, and a byte that is none as
 * one character. A pattern that is not UTF-8 itself sees only bytes, as in ClickHouse. Immutable.
 */
final class RegularExpression {
    private static final Pattern REPEATED_GROUP = Pattern.compile("\\)[*+{]");
    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");
    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");

    private final boolean seesBytes;
    private final Pattern pattern;
    private final @Nullable RegexpProgram program;
    private final com.google.re2j.@Nullable Pattern linear;
    /** RE2/J's Unicode classes lack the newer characters, so it gets only the texts on which Java's engine overflows the stack. */
    private final boolean prefersJava;

    /** @throws UserException CANNOT_COMPILE_REGEXP (427) */
    RegularExpression(String regexp) {
        this.seesBytes = !ByteText.isUtf8(regexp);
        String java = Re2Syntax.toJava(regexp);
        // ClickHouse turns RE2's (?s) on.
        int flags = Pattern.DOTALL | Pattern.UNIX_LINES;
        try {
            this.pattern = seesBytes ? Pattern.compile(SearchFunctions.latin1(java), flags)
                    : Pattern.compile(java, flags | Pattern.UNICODE_CASE);
        } catch (PatternSyntaxException e) {
            throw new UserException(ErrorCode.CANNOT_COMPILE_REGEXP,
                    "OptimizedRegularExpression: cannot compile re2: " + regexp + ", error: " + e.getDescription(), e);
        }
        this.program = seesBytes ? null : RegexpCompiler.compile(java).orElse(null);
        this.linear = (program == null || !program.isRightForAllTexts()) && REPEATED_GROUP.matcher(regexp).find()
                ? linear(regexp, seesBytes)
                : null;
        this.prefersJava = linear == null || UNICODE_CLASS.matcher(regexp).find();
    }

    /** Null for what only Java's engine can do, such as back references. */
    private static com.google.re2j.@Nullable Pattern linear(String regexp, boolean seesBytes) {
        if (seesBytes && IGNORES_CASE.matcher(regexp).find()) {
            return null;
        }
        try {
            return LinearPatterns.compile("(?s)" + (seesBytes ? SearchFunctions.latin1(regexp) : regexp), "pattern",
                    ErrorCode.CANNOT_COMPILE_REGEXP);
        } catch (UserException _) {
            return null;
        }
    }

    /** Of an argument that must be constant. */
    static RegularExpression of(String function, List<Argument> a, int index) {
        if (a.size() <= index) {
            Signatures.count(function, a, index + 1);
        }
        return new RegularExpression(Signatures.constantString(function, a, index));
    }

    int groupCount() {
        return pattern.matcher("").groupCount();
    }

    Search in(StringInput texts, int row) {
        return in(texts.bytes(), texts.start(row), texts.end(row));
    }

    Search in(byte[] bytes, int from, int end) {
        if (program != null && program.isRightFor(bytes, from, end)) {
            return new ByteSearch(program, bytes, from, end);
        }
        return new CharSearch(bytes, from, end);
    }

    /** Null if the pattern is not one for that, or the rows are too few. */
    @Nullable
    GreedyMatches greedilyIn(StringInput texts, int rowCount) {
        return program != null && rowCount > 1 && GreedyMatches.takes(program)
                ? new GreedyMatches(program, texts, rowCount)
                : null;
    }

    /** Whether a text can have only one match. */
    boolean isAnchored() {
        return program != null && program.isAnchored();
    }

    /** For each row, 1 if it has a match. */
    byte[] matches(StringInput texts, int rowCount) {
        byte[] truths = new byte[rowCount];
        markMatches(texts, truths);
        return truths;
    }

    /** Sets the byte of each row that has a match to 1. A row whose byte is 1 already is not searched. */
    void markMatches(StringInput texts, byte[] truths) {
        int rowCount = truths.length;
        IntConsumer judge = row -> truths[row] = (byte) (truths[row] == 1 || in(texts, row).find() ? 1 : 0);
        List<byte[]> filter = program == null ? List.of() : program.filterTexts();
        if (program == null || rowCount == 0 || !Needles.takes(filter) || program.ignoresCase()
                && AsciiCase.hasOtherCaseOfAscii(texts.bytes(), texts.start(0), texts.end(rowCount - 1))) {
            IntStream.range(0, rowCount).forEach(judge);
        } else if (program.ignoresCase()) {
            new Needles(filter, true).forRows(texts, rowCount, judge);
        } else {
            TextSearch.forRowsWithAny(texts, rowCount, filter, judge);
        }
    }

    /** The matches in one text, from left to right. Not thread-safe. */
    interface Search {
        /** Moves to the next match, if there is one. */
        boolean find();

        boolean isEmpty();

        boolean startsAtEnd();

        /** The place in the bytes where a group starts. Group 0 is the whole match. A group that is no part of it is empty. */
        int start(int group);

        int end(int group);

        /** @param texts those that are searched */
        default void appendGroup(int group, StringInput texts, StringColumnBuilder out) {
            out.append(texts.bytes(), start(group), end(group) - start(group));
        }
    }

    private final class CharSearch implements Search {
        private final String text;
        /** For each char, and for the end of the text, its place in the bytes. */
        private final IntUnaryOperator places;
        private final Matcher java;
        /** Once it is set, it replaces {@link #java}. */
        private com.google.re2j.@Nullable Matcher re2;
        private int nextStart;

        private CharSearch(byte[] bytes, int from, int end) {
            this.text = seesBytes ? SearchFunctions.latin1(bytes, from, end) : ByteText.decode(bytes, from, end);
            this.places = text.length() == end - from ? index -> from + index
                    : placesOfChars(bytes, from, end, text.length());
            this.java = WatchedText.matcher(pattern, text);
            this.re2 = prefersJava || linear == null ? null : linear.matcher(new WatchedText(text));
        }

        @Override
        public boolean find() {
            while (nextStart <= text.length() && findNext()) {
                // After an empty match the search goes on one char later, which may be inside a character.
                if (charStart(0) == 0 || !Character.isHighSurrogate(text.charAt(charStart(0) - 1))) {
                    return true;
                }
            }
            return false;
        }

        private boolean findNext() {
            boolean isFound;
            try {
                isFound = re2 == null ? java.find() : re2.find(nextStart);
            } catch (StackOverflowError e) {
                if (linear == null) {
                    throw e;
                }
                re2 = linear.matcher(new WatchedText(text));
                isFound = re2.find(nextStart);
            }
            nextStart = isFound ? charEnd(0) + (isEmpty() ? 1 : 0) : Integer.MAX_VALUE;
            return isFound;
        }

        private int charStart(int group) {
            return re2 == null ? java.start(group) : re2.start(group);
        }

        private int charEnd(int group) {
            return re2 == null ? java.end(group) : re2.end(group);
        }

        @Override
        public boolean isEmpty() {
            return charStart(0) == charEnd(0);
        }

        @Override
        public boolean startsAtEnd() {
            return charStart(0) == text.length();
        }

        @Override
        public int start(int group) {
            return places.applyAsInt(Math.max(0, charStart(group)));
        }

        @Override
        public int end(int group) {
            return places.applyAsInt(Math.max(0, charEnd(group)));
        }
    }

    private static IntUnaryOperator placesOfChars(byte[] bytes, int from, int end, int charCount) {
        int[] places = new int[Allowance.arrayLength(charCount + 1L, Integer.BYTES)];
        int index = 0;
        for (int at = from; at < end;) {
            int size = Math.max(1, Utf8.sequence(bytes, at, end));
            places[index++] = at;
            at += size;
            if (size == 4) {
                places[index++] = at; // the second half of a surrogate pair
            }
        }
        places[index] = end;
        return charIndex -> places[charIndex];
    }
}
