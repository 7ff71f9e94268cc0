package io.millrace.sql.function.string;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** A regular expression as steps for a {@link ByteSearch}. Immutable. */
final class RegexpProgram {
    static final int BYTE_VALUES = 256;

    enum Kind {
        /** These bytes. If the program ignores case, they are in lower case. */
        TEXT,
        /** One character of a set. */
        ONE,
        /** As many characters of a set as can be had, then fewer. */
        MANY,
        /** The next step; if that fails, the one that is {@code number} steps away. */
        TRY_NEXT,
        /** The same in the other order. */
        TRY_OTHER,
        /** Goes {@code number} steps on, or back. */
        JUMP,
        /** Notes where group {@code number / 2} starts or, if the number is odd, ends. */
        MARK, START, END, WORD_EDGE, NO_WORD_EDGE, MATCH
    }

    /**
     * @param number for {@link Kind#MANY}, 1 if the set has every character
     * @param bytes a text, or a set: 1 at each byte of its characters. A set has all characters outside ASCII, or none
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Step(Kind kind, int number, byte[] bytes) {
        Step(Kind kind, int number) {
            this(kind, number, new byte[0]);
        }
    }

    private final Step[] steps;
    private final int groupCount;
    private final boolean ignoresCase;
    private final boolean hasWordEdge;
    private final boolean isOneRun;
    private final byte[] requiredText;
    private final List<byte[]> leadingTexts;
    /** For the first step, and each that follows a {@link Kind#MANY}: 1 at each byte with which a match may go on from there. */
    private final byte[][] firstBytes;

    /** @param steps the last is {@link Kind#MATCH} */
    RegexpProgram(List<Step> steps, int groupCount, boolean ignoresCase, boolean hasWordEdge) {
        this.steps = steps.toArray(Step[]::new);
        this.groupCount = groupCount;
        this.ignoresCase = ignoresCase;
        this.hasWordEdge = hasWordEdge;
        this.isOneRun = steps.size() == 3 && steps.get(0).kind() == Kind.ONE && steps.get(1).kind() == Kind.MANY
                && Arrays.equals(steps.get(0).bytes(), steps.get(1).bytes());
        this.requiredText = findRequiredText();
        List<Step> first = firstTests(0);
        this.leadingTexts = first.stream().allMatch(step -> step.kind() == Kind.TEXT)
                ? first.stream().map(Step::bytes).toList()
                : List.of();
        this.firstBytes = new byte[this.steps.length][];
        for (int number = 0; number < firstBytes.length; number++) {
            if (number == 0 || this.steps[number - 1].kind() == Kind.MANY) {
                firstBytes[number] = firstBytesOf(firstTests(number));
            }
        }
    }

    /** The longest text that no step leads past. */
    private byte[] findRequiredText() {
        BitSet skipped = new BitSet();
        for (int at = 0; at < steps.length; at++) {
            if (isJump(steps[at]) && steps[at].number() > 0) {
                skipped.set(at, at + steps[at].number());
            }
        }
        skipped.flip(0, steps.length);
        return skipped.stream()
                .filter(at -> steps[at].kind() == Kind.TEXT)
                .mapToObj(at -> steps[at].bytes())
                .max(Comparator.comparingInt(text -> text.length))
                .orElse(new byte[0]);
    }

    private static boolean isJump(Step step) {
        return step.kind() == Kind.TRY_NEXT || step.kind() == Kind.TRY_OTHER || step.kind() == Kind.JUMP;
    }

    /** The steps that may be the first to read a byte, or to end the match, on the ways from a step on. */
    private List<Step> firstTests(int firstStep) {
        List<Step> tests = new ArrayList<>();
        BitSet seen = new BitSet();
        Deque<Integer> reached = new ArrayDeque<>(List.of(firstStep));
        while (!reached.isEmpty()) {
            int at = reached.pop();
            if (seen.get(at)) {
                continue;
            }
            seen.set(at);
            Step step = steps[at];
            if (isJump(step)) {
                reached.push(at + step.number());
            }
            switch (step.kind()) {
                case TEXT, ONE, END, MATCH -> tests.add(step);
                case MANY -> {
                    tests.add(step);
                    reached.push(at + 1);
                }
                case JUMP -> {
                    // This step has no other successor.
                }
                case TRY_NEXT, TRY_OTHER, MARK, START, WORD_EDGE, NO_WORD_EDGE -> reached.push(at + 1);
            }
        }
        return tests;
    }

    private byte[] firstBytesOf(List<Step> tests) {
        byte[] set = new byte[BYTE_VALUES];
        for (Step test : tests) {
            if (test.kind() == Kind.TEXT) {
                int first = test.bytes()[0] & 0xFF;
                set[first] = 1;
                set[ignoresCase ? Character.toUpperCase(first) : first] = 1;
            } else if (test.kind() == Kind.MATCH) {
                Arrays.fill(set, (byte) 1);
            } else if (test.kind() != Kind.END) {
                for (int value = 0; value < BYTE_VALUES; value++) {
                    set[value] |= test.bytes()[value];
                }
            }
        }
        return set;
    }

    Step step(int number) {
        return steps[number];
    }

    int stepCount() {
        return steps.length;
    }

    int groupCount() {
        return groupCount;
    }

    /** Whether it is one or more characters of a set and nothing else, as {@code \d+} is. */
    boolean isOneRun() {
        return isOneRun;
    }

    boolean ignoresCase() {
        return ignoresCase;
    }

    /** It is not if it ignores case or looks for words, which it does only for ASCII. */
    boolean isRightForAllTexts() {
        return !ignoresCase && !hasWordEdge;
    }

    boolean isRightFor(byte[] text, int from, int end) {
        return hasWordEdge ? AsciiCase.isAscii(text, from, end)
                : !ignoresCase || !AsciiCase.hasOtherCaseOfAscii(text, from, end);
    }

    /** Whether it matches only at the start of a text. */
    boolean isAnchored() {
        return steps[0].kind() == Kind.START;
    }

    /** Bytes that every match contains; may be empty. Do not write them. */
    byte[] requiredText() {
        return requiredText;
    }

    /** Every match starts with one of these; none if that is not known. Do not write them. */
    List<byte[]> leadingTexts() {
        return leadingTexts;
    }

    /** Every match contains one of these; none if that is not known. Do not write them. */
    List<byte[]> filterTexts() {
        return Needles.shortestLength(leadingTexts) >= requiredText.length ? leadingTexts : List.of(requiredText);
    }

    /**
     * Has 1 at each byte with which a match may go on from this step. Do not write it.
     *
     * @param number 0, or of a step that follows a {@link Kind#MANY}
     */
    byte[] firstBytes(int number) {
        return firstBytes[number];
    }
}
