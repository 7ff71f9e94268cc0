package io.millrace.sql.function.string;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** A regular expression as steps for a {@link ByteSearch}. Immutable. */
final class RegexpProgram {
    static final int BYTE_VALUES = 256;

    enum Kind {
        /** These bytes. */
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
    private final boolean needsAscii;
    private final byte[] requiredText;
    private final byte[] firstBytes = new byte[BYTE_VALUES];

    /** @param steps the last is {@link Kind#MATCH} */
    RegexpProgram(List<Step> steps, int groupCount, boolean needsAscii) {
        this.steps = steps.toArray(Step[]::new);
        this.groupCount = groupCount;
        this.needsAscii = needsAscii;
        this.requiredText = findRequiredText();
        findFirstBytes();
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

    private void findFirstBytes() {
        BitSet seen = new BitSet();
        Deque<Integer> reached = new ArrayDeque<>(List.of(0));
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
                case TEXT -> firstBytes[step.bytes()[0] & 0xFF] = 1;
                case ONE -> addFirstBytes(step.bytes());
                case MANY -> {
                    addFirstBytes(step.bytes());
                    reached.push(at + 1);
                }
                case MATCH -> Arrays.fill(firstBytes, (byte) 1);
                case JUMP -> {
                    // This step has no other successor.
                }
                case TRY_NEXT, TRY_OTHER, MARK, START, END, WORD_EDGE, NO_WORD_EDGE -> reached.push(at + 1);
            }
        }
    }

    private void addFirstBytes(byte[] set) {
        for (int value = 0; value < BYTE_VALUES; value++) {
            firstBytes[value] |= set[value];
        }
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

    /** Whether it is right only for ASCII text, because it ignores case or looks for words. */
    boolean needsAscii() {
        return needsAscii;
    }

    /** Whether it matches only at the start of a text. */
    boolean isAnchored() {
        return steps[0].kind() == Kind.START;
    }

    /** Bytes that every match contains; may be empty. Do not write them. */
    byte[] requiredText() {
        return requiredText;
    }

    boolean mayStartWith(byte value) {
        return firstBytes[value & 0xFF] != 0;
    }
}
