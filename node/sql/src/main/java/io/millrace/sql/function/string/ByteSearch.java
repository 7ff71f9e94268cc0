package io.millrace.sql.function.string;

import io.millrace.sql.function.string.RegexpProgram.Kind;
import io.millrace.sql.function.string.RegexpProgram.Step;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ShortBytes;
import io.millrace.values.text.Utf8;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link RegexpProgram} over the bytes of one text, by backtracking. When it has done more work than there are pairs of a step and a
 * place, it begins to note the pairs that it has tried, and tries none twice. So a search takes linear time, and the usual one pays nothing
 * for that. Not thread-safe.
 */
final class ByteSearch implements RegularExpression.Search {
    private static final int NONE = -1;

    private static final int WORK_BETWEEN_CHECKS = 1 << 20;
    /** Beyond it, only the limits of the statement end a search that takes too long. */
    private static final long MOST_NOTED_PAIRS = 1 << 28;
    /** The search for a leading text is not cancellable, and may compare all of that text at each place. */
    private static final int MOST_SEARCHED_BYTES = 32;
    /** Ints of one entry of {@link #choices}. */
    private static final int ENTRY = 3;
    private static final int[] NO_CHOICES = {};

    private final RegexpProgram program;
    private final byte[] text;
    private final int from;
    private final int end;
    /** Start and end of each group. */
    private final int[] marks;
    /**
     * What to try after a failure: a step, and the places from the last down to the first. Or what to undo: the complement of a mark's
     * number, and its former value.
     */
    private int[] choices = NO_CHOICES;
    private int choicesEnd;
    /** A bit for each pair of a step and a place. */
    private long @Nullable [] tried;
    private long work;
    private long workAtNextCheck;
    private int nextStart;

    ByteSearch(RegexpProgram program, byte[] text, int from, int end) {
        this.program = program;
        this.text = text;
        this.from = from;
        this.end = end;
        this.marks = new int[2 * program.groupCount() + 2];
        this.nextStart = from;

    }

    @Override
    public boolean find() {
        return program.isOneRun() ? findRun() : findAny();
    }

    private boolean findRun() {
        marks[0] = nextCandidate(nextStart);
        marks[1] = afterAll(program.firstBytes(0), marks[0]);
        nextStart = marks[1];
        return marks[0] < end;
    }

    private boolean findAny() {
        int lastStart = program.isAnchored() ? from : end;
        int start = nextStart > lastStart || program.isAnchored() ? nextStart : nextCandidate(nextStart);
        nextStart = Integer.MAX_VALUE;
        if (start > lastStart || !program.isAnchored() && lacksRequiredText(start)) {
            return false;
        }
        Arrays.fill(marks, NONE);
        tried = null;
        work = 0;
        workAtNextCheck = Math.min(pairCount(), WORK_BETWEEN_CHECKS);
        while (!isBetweenCharacters(start) || !matchesAt(start)) {
            if (start == lastStart || (start = nextCandidate(start + 1)) > lastStart) {
                return false;
            }
        }
        nextStart = isEmpty() ? start + 1 : marks[1];
        return true;
    }

    /** The next place at which a match may start; after the end if there is none. */
    private int nextCandidate(int start) {
        if (program.leadingTexts().size() == 1 && program.leadingTexts().getFirst().length <= MOST_SEARCHED_BYTES) {
            byte[] leading = program.leadingTexts().getFirst();
            int found = program.ignoresCase() ? AsciiCase.indexInAnyCase(text, start, end, leading)
                    : TextSearch.indexOf(text, start, end, leading, 0, leading.length);
            return found < 0 ? end + 1 : found;
        }
        byte[] firstBytes = program.firstBytes(0);
        int at = start;
        while (at < end && firstBytes[text[at] & 0xFF] == 0) {
            at++;
        }
        return at;
    }

    private boolean lacksRequiredText(int start) {
        byte[] required = program.requiredText();
        return !program.ignoresCase() && TextSearch.indexOf(text, start, end, required, 0, required.length) < 0;
    }

    private long pairCount() {
        return program.stepCount() * (end - from + 1L);
    }

    private boolean matchesAt(int start) {
        choicesEnd = 0;
        int matchEnd = follow(0, start);
        while (matchEnd == NONE && choicesEnd > 0) {
            if (work > workAtNextCheck) {
                check();
            }
            matchEnd = takeChoice();
        }
        if (work > workAtNextCheck) {
            check();
        }
        marks[0] = start;
        marks[1] = matchEnd;
        return matchEnd != NONE;
    }

    private void check() {
        Allowance.checkCurrent();
        workAtNextCheck = work + WORK_BETWEEN_CHECKS;
        if (tried == null && work > pairCount() && pairCount() <= MOST_NOTED_PAIRS) {
            tried = new long[Allowance.arrayLength(pairCount() / Long.SIZE + 1, Long.BYTES)];
        }
    }

    private int takeChoice() {
        int top = choicesEnd - ENTRY;
        int step = choices[top];
        int place = choices[top + 1];
        if (step >= 0 && place > choices[top + 2]) {
            place = lastCandidate(program.firstBytes(step), choices[top + 2], place);
        }
        if (step >= 0 && place > choices[top + 2]) {
            choices[top + 1] = place - 1;
        } else {
            choicesEnd = top;
        }
        if (step < 0) {
            marks[~step] = place;
            return NONE;
        }
        return isBetweenCharacters(place) ? follow(step, place) : NONE;
    }

    /** Goes back over the places at which the next step cannot match, but not before the first. */
    private int lastCandidate(byte[] firstBytes, int firstPlace, int lastPlace) {
        int at = lastPlace;
        while (at > firstPlace && firstBytes[text[at] & 0xFF] == 0) {
            at--;
        }
        return at;
    }

    /** Goes the first way from a step on, and notes the others. Returns where the match ends, or {@link #NONE}. */
    private int follow(int firstStep, int firstPlace) {
        int at = firstPlace;
        for (int number = firstStep; at != NONE; number++) {
            Step step = program.step(number);
            work++;
            if (tried != null && !isFirstTry(tried, number, at)) {
                return NONE;
            }
            // Not a switch: its jump table is predicted worse than these tests.
            Kind kind = step.kind();
            if (kind == Kind.TEXT) {
                at = afterText(step.bytes(), at);
            } else if (kind == Kind.ONE) {
                at = at < end && step.bytes()[text[at] & 0xFF] != 0 ? at + characterLength(at) : NONE;
            } else if (kind == Kind.MANY) {
                at = afterMany(number, step, at);
            } else if (kind == Kind.MARK) {
                push(~step.number(), marks[step.number()], NONE);
                marks[step.number()] = at;
            } else if (kind == Kind.TRY_NEXT) {
                push(number + step.number(), at, at);
            } else if (kind == Kind.TRY_OTHER) {
                push(number + 1, at, at);
                number += step.number() - 1;
            } else if (kind == Kind.JUMP) {
                number += step.number() - 1;
            } else if (kind == Kind.MATCH) {
                return at;
            } else if (!holds(kind, at)) {
                return NONE;
            }
        }
        return NONE;
    }

    private boolean holds(Kind anchor, int at) {
        if (anchor == Kind.START) {
            return at == from;
        }
        if (anchor == Kind.WORD_EDGE || anchor == Kind.NO_WORD_EDGE) {
            return isWordEdge(at) == (anchor == Kind.WORD_EDGE);
        }
        return at == end;
    }

    private boolean isFirstTry(long[] pairs, int step, int at) {
        long pair = step * (end - from + 1L) + (at - from);
        long before = pairs[(int) (pair >>> 6)];
        pairs[(int) (pair >>> 6)] = before | 1L << pair;
        return (before & 1L << pair) == 0;
    }

    private int afterText(byte[] wanted, int at) {
        if (wanted.length > end - at) {
            return NONE;
        }
        boolean isThere = program.ignoresCase() ? AsciiCase.hasInAnyCase(text, at, wanted)
                : wanted.length == 1 ? text[at] == wanted[0] : ShortBytes.equal(text, at, wanted, 0, wanted.length);
        return isThere ? at + wanted.length : NONE;
    }

    private int afterMany(int number, Step step, int start) {
        long[] pairs = tried;
        byte[] set = step.bytes();
        int at = start;
        if (pairs == null) {
            at = step.number() == 1 ? end : afterAll(set, start);
        } else {
            // Stops at a position that this step has visited: all that follows from there was tried.
            while (at < end && set[text[at] & 0xFF] != 0 && isFirstTry(pairs, number, at + characterLength(at))) {
                at += characterLength(at);
            }
        }
        work += at - start;
        if (at > start) {
            push(number + 1, at - 1, start);
        }
        return at;
    }

    private int afterAll(byte[] set, int start) {
        int at = start;
        while (at < end && set[text[at] & 0xFF] != 0) {
            at++;
        }
        return at;
    }

    private void push(int step, int place, int firstPlace) {
        if (choicesEnd == choices.length) {
            choices = Arrays.copyOf(choices,
                    Allowance.arrayLength(Math.max(8 * ENTRY, 2L * choicesEnd), Integer.BYTES));
        }
        choices[choicesEnd] = step;
        choices[choicesEnd + 1] = place;
        choices[choicesEnd + 2] = firstPlace;
        choicesEnd += ENTRY;
    }

    static boolean isWord(int character) {
        return character == '_' || (character >= 0 && Character.isLetterOrDigit(character));
    }

    private boolean isWordEdge(int at) {
        return (at > from && isWord(text[at - 1])) != (at < end && isWord(text[at]));
    }

    private boolean isBetweenCharacters(int at) {
        for (int start = at; start < end && start > from && at - start < 3 && isContinuation(start); start--) {
            if (start - 1 + characterLength(start - 1) > at) {
                return false;
            }
        }
        return true;
    }

    private boolean isContinuation(int at) {
        return (text[at] & 0xC0) == 0x80;
    }

    /** 1 also for a byte that begins no well-formed character. */
    private int characterLength(int at) {
        return text[at] >= 0 ? 1 : Math.max(1, Utf8.sequence(text, at, end));
    }

    @Override
    public boolean isEmpty() {
        return marks[0] == marks[1];
    }

    @Override
    public boolean startsAtEnd() {
        return marks[0] == end;
    }

    @Override
    public int start(int group) {
        return Math.max(from, marks[2 * group]);
    }

    @Override
    public int end(int group) {
        return Math.max(from, marks[2 * group + 1]);
    }
}
