package io.millrace.sql.function.string;

import io.millrace.sql.function.Argument;
import io.millrace.sql.function.Signatures;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.LinearPatterns;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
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
        this.linear = (program == null || program.needsAscii()) && REPEATED_GROUP.matcher(regexp).find()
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
        if (program != null && (!program.needsAscii() || AsciiCase.isAscii(bytes, from, end))) {
            return new ByteSearch(program, bytes, from, end);
        }
        return new CharSearch(seesBytes ? SearchFunctions.latin1(bytes, from, end) : ByteText.decode(bytes, from, end));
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
        TextSearch.forRowsWith(texts, rowCount, program == null ? new byte[0] : program.requiredText(),
                row -> truths[row] = (byte) (in(texts, row).find() ? 1 : 0));
        return truths;
    }

    /** The matches in one text, from left to right. Not thread-safe. */
    interface Search {
        /** Moves to the next match, if there is one. */
        boolean find();

        boolean isEmpty();

        boolean startsAtEnd();

        /** Group 0 is the whole match. A group that is no part of it is empty. */
        byte[] group(int group);

        /** What stands between the match that was taken last and this one. */
        byte[] takeBefore();

        /** What follows the match that was taken last. */
        byte[] rest();
    }

    private final class CharSearch implements Search {
        private final String text;
        private final Matcher java;
        /** Once it is set, it replaces {@link #java}. */
        private com.google.re2j.@Nullable Matcher re2;
        private int nextStart;
        /** Where the match ends that {@link #takeBefore} saw last. */
        private int taken;

        private CharSearch(String text) {
            this.text = text;
            this.java = WatchedText.matcher(pattern, text);
            this.re2 = prefersJava || linear == null ? null : linear.matcher(new WatchedText(text));
        }

        @Override
        public boolean find() {
            while (nextStart <= text.length() && findNext()) {
                // After an empty match the search goes on one char later, which may be inside a character.
                if (start(0) == 0 || !Character.isHighSurrogate(text.charAt(start(0) - 1))) {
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
            nextStart = isFound ? end(0) + (isEmpty() ? 1 : 0) : Integer.MAX_VALUE;
            return isFound;
        }

        private int start(int group) {
            return re2 == null ? java.start(group) : re2.start(group);
        }

        private int end(int group) {
            return re2 == null ? java.end(group) : re2.end(group);
        }

        @Override
        public boolean isEmpty() {
            return start(0) == end(0);
        }

        @Override
        public boolean startsAtEnd() {
            return start(0) == text.length();
        }

        @Override
        public byte[] group(int group) {
            return start(group) < 0 ? new byte[0] : bytes(start(group), end(group));
        }

        @Override
        public byte[] takeBefore() {
            byte[] before = bytes(taken, start(0));
            taken = end(0);
            return before;
        }

        @Override
        public byte[] rest() {
            return bytes(taken, text.length());
        }

        private byte[] bytes(int from, int end) {
            String part = text.substring(from, end);
            return seesBytes ? part.getBytes(StandardCharsets.ISO_8859_1) : ByteText.encode(part);
        }
    }
}
