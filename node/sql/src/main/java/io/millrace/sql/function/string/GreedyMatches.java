package io.millrace.sql.function.string;

import io.millrace.sql.function.string.RegexpProgram.Kind;
import io.millrace.sql.function.string.RegexpProgram.Step;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringInput;
import io.millrace.values.text.Utf8;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The first match of a regular expression in each row of a column, where it needs no backtracking. Each step runs over all rows, and takes
 * the way that a {@link ByteSearch} would try first. A row in which that way fails is left to such a search. Not thread-safe.
 */
final class GreedyMatches {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int FAILED = -1;

    private final byte[] text;
    private final int[] ends;
    /** How far each row has come. */
    private final int[] places;
    /** Start and end of each group, by row. */
    private final int[][] marks;

    /** @param program one that this {@link #takes} */
    GreedyMatches(RegexpProgram program, StringInput texts, int rowCount) {
        this.text = texts.bytes();
        this.ends = new int[rowCount];
        this.places = new int[rowCount];
        this.marks = new int[2 * program.groupCount() + 2][];
        locate(texts);
        if (!program.isAnchored()) {
            moveTo(program.step(0).bytes());
        }
        Allowance.ask((long) Integer.BYTES * rowCount * marks.length);
        Arrays.fill(marks, places.clone()); // a group that has no steps is empty
        marks[1] = places;
        for (int number = program.isAnchored() ? 1 : 0; number < program.stepCount() - 1; number++) {
            Step step = program.step(number);
            switch (step.kind()) {
                case TEXT -> passText(step.bytes(), false);
                case TRY_NEXT -> passText(program.step(++number).bytes(), true);
                case ONE -> passOne(step.bytes());
                case MANY -> passMany(step);
                case MARK -> marks[step.number()] = places.clone();
                default -> requireEnd();
            }
        }
    }

    /** Whether it starts with an anchor or a text, and has no choices but optional texts and repeated characters. */
    static boolean takes(RegexpProgram program) {
        boolean takes = program.isRightForAllTexts() && (program.isAnchored() || program.step(0).kind() == Kind.TEXT);
        for (int number = 1; takes && number < program.stepCount(); number++) {
            Step step = program.step(number);
            takes = switch (step.kind()) {
                case TEXT, ONE, MANY, MARK, END, MATCH -> true;
                case TRY_NEXT -> step.number() == 2 && program.step(number + 1).kind() == Kind.TEXT;
                case TRY_OTHER, JUMP, START, WORD_EDGE, NO_WORD_EDGE -> false;
            };
        }
        return takes;
    }

    /** If not, the row may still have a match. */
    boolean hasMatch(int row) {
        return places[row] != FAILED;
    }

    /** If not, the row lacks the text that the pattern starts with, and needs no search. */
    boolean mayHaveMatch(int row) {
        return marks[0][row] != FAILED;
    }

    /** Group 0 is the whole match. */
    int start(int group, int row) {
        return marks[2 * group][row];
    }

    int end(int group, int row) {
        return marks[2 * group + 1][row];
    }

    private void locate(StringInput texts) {
        for (int row = 0; row < places.length; row++) {
            places[row] = texts.start(row);
            ends[row] = texts.end(row);
        }
    }

    private void moveTo(byte[] wanted) {
        for (int row = 0; row < places.length; row++) {
            places[row] = TextSearch.indexOf(text, places[row], ends[row], wanted, 0, wanted.length);
        }
    }

    private void passText(byte[] wanted, boolean isOptional) {
        int length = wanted.length;
        long word = (long) WORDS.get(Arrays.copyOf(wanted, Long.BYTES), 0);
        long mask = -1L >>> Byte.SIZE * Math.max(0, Long.BYTES - length);
        int lastWord = length <= Long.BYTES ? text.length - Long.BYTES : -1;
        for (int row = 0; row < places.length; row++) {
            int at = places[row];
            boolean isThere = at != FAILED && length <= ends[row] - at
                    && (at <= lastWord ? ((long) WORDS.get(text, at) & mask) == word
                            : Arrays.equals(text, at, at + length, wanted, 0, length));
            places[row] = isThere ? at + length : isOptional ? at : FAILED;
        }
    }

    private void passOne(byte[] set) {
        for (int row = 0; row < places.length; row++) {
            int at = places[row];
            places[row] = at == FAILED || at == ends[row] || set[text[at] & 0xFF] == 0 ? FAILED
                    : at + (text[at] >= 0 ? 1 : Math.max(1, Utf8.sequence(text, at, ends[row])));
        }
    }

    private void passMany(Step step) {
        byte[] set = step.bytes();
        int[] stops = IntStream.range(0, set.length).filter(value -> set[value] == 0).toArray();
        if (stops.length == 0) {
            passAll();
        } else if (stops.length == 1) {
            passUntil((byte) stops[0]);
        } else {
            passWhile(set);
        }
    }

    private void passAll() {
        for (int row = 0; row < places.length; row++) {
            places[row] = places[row] == FAILED ? FAILED : ends[row];
        }
    }

    private void passUntil(byte stop) {
        for (int row = 0; row < places.length; row++) {
            places[row] = places[row] == FAILED ? FAILED : TextSearch.until(text, places[row], ends[row], stop);
        }
    }

    private void passWhile(byte[] set) {
        for (int row = 0; row < places.length; row++) {
            int at = places[row];
            for (int end = at == FAILED ? FAILED : ends[row]; at < end && set[text[at] & 0xFF] != 0;) {
                at++;
            }
            places[row] = at;
        }
    }

    private void requireEnd() {
        for (int row = 0; row < places.length; row++) {
            places[row] = places[row] == ends[row] ? places[row] : FAILED;
        }
    }
}
