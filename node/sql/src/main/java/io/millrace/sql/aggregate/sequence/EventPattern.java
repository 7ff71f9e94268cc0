package io.millrace.sql.aggregate.sequence;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A pattern such as {@code (?1).*(?2)(?t<=60)(?3)}. Events are pairs of a time and the conditions met, sorted by time. Immutable. */
final class EventPattern {
    private static final Pattern TOKEN = Pattern.compile("\\.\\*?|\\(\\?(t(?:[<>]=?|==))?(\\d{1,18})\\)");
    private static final int MAX_TRIES = 1_000_000;
    private static final Gap ANY_GAP = new Gap(0, Long.MAX_VALUE);

    private sealed interface Step {}

    /** One event that meets any of the conditions. */
    private record Event(long conditions) implements Step {}

    /** Any events, until one that comes so long after the event before the gap. */
    private record Gap(long least, long most) implements Step {}

    private final List<Step> steps;
    private final List<Step> withoutTimes;
    private final boolean hasTimes;

    private EventPattern(List<Step> steps) {
        this.steps = List.copyOf(steps);
        this.withoutTimes = steps.stream().map(step -> step instanceof Gap ? ANY_GAP : step).toList();
        this.hasTimes = !steps.equals(withoutTimes);
    }

    static EventPattern parse(String text, int conditionCount) {
        List<Step> steps = new ArrayList<>(List.of(ANY_GAP));
        Matcher token = TOKEN.matcher(text);
        for (int at = 0; at < text.length(); at = token.end()) {
            if (!token.region(at, text.length()).lookingAt()) {
                throw new UserException(ErrorCode.SYNTAX_ERROR, "Cannot parse the pattern '" + text + "' at position "
                        + at + ": expected (?N), (?t<N), .* or a dot");
            }
            if (token.group(1) != null && steps.getLast() instanceof Gap gap && !gap.equals(ANY_GAP)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "The time condition at position " + at + " of the pattern '" + text + "' must follow an event");
            }
            steps.add(step(token, conditionCount));
        }
        return new EventPattern(steps);
    }

    private static Step step(Matcher token, int conditionCount) {
        if (token.group(2) == null) {
            return token.group().equals(".") ? new Event(-1) : ANY_GAP;
        }
        long number = Long.parseLong(token.group(2));
        if (token.group(1) == null) {
            if (number < 1 || number > conditionCount) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Event number " + number + " is out of range: there are " + conditionCount + " conditions");
            }
            return new Event(1L << (number - 1));
        }
        return switch (token.group(1)) {
            case "t<" -> new Gap(0, number - 1);
            case "t<=" -> new Gap(0, number);
            case "t>" -> new Gap(number + 1, Long.MAX_VALUE);
            case "t>=" -> new Gap(number, Long.MAX_VALUE);
            default -> new Gap(number, number);
        };
    }

    boolean matches(long[] events) {
        return endOfMatch(events, 0) >= 0;
    }

    /** Matches that do not overlap. */
    long count(long[] events) {
        long count = 0;
        for (int from = 0; from < events.length; count++) {
            int end = endOfMatch(events, from);
            if (end < 0) {
                break;
            }
            from = Math.max(end, from + 2);
        }
        return count;
    }

    /** The search without times is fast, and often shows that there is no match. */
    private int endOfMatch(long[] events, int from) {
        int end = search(withoutTimes, false, events, from);
        return end >= 0 && hasTimes ? search(steps, true, events, from) : end;
    }

    /** Keeps each gap as short as it can. Without times, only the last gap ever needs to grow. Returns -1 if there is no match. */
    private static int search(List<Step> steps, boolean isTimed, long[] events, int from) {
        // The gaps that may grow: their step, their end, and the event that they are measured from.
        int[] open = new int[3 * steps.size()];
        int openEnd = 0;
        int step = 0;
        int at = from;
        int base = from;
        for (long tries = 0; step < steps.size() && at < events.length; tries++) {
            if (isTimed && tries > MAX_TRIES) {
                throw new UserException(ErrorCode.TOO_SLOW,
                        "The pattern of events needs more than " + MAX_TRIES + " steps for one group");
            }
            long elapsed = isTimed ? events[at] - events[base] : 0;
            long met = events[at + 1];
            boolean hasMore = at + 2 < events.length;
            switch (steps.get(step)) {
                case Event event when (event.conditions() & met) != 0 -> { base = at; at += 2; step++; }
                case Gap gap when elapsed < gap.least() && hasMore -> at += 2;
                case Gap gap when elapsed >= gap.least() && elapsed <= gap.most() -> {
                    openEnd = isTimed ? openEnd : 0;
                    if (hasMore) {
                        open[openEnd++] = step;
                        open[openEnd++] = at;
                        open[openEnd++] = base;
                    }
                    base = at;
                    step++;
                }
                case Step failed -> {
                    if (openEnd == 0) {
                        return -1;
                    }
                    base = open[--openEnd];
                    at = open[--openEnd] + 2;
                    step = open[--openEnd];
                }
            }
        }
        while (step < steps.size() && steps.get(step) instanceof Gap gap && gap.least() == 0) {
            step++;
        }
        return step == steps.size() ? at : -1;
    }
}
