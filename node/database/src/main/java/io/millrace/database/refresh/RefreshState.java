package io.millrace.database.refresh;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.database.system.RoundState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the nodes agree on about one view. Times are Unix milliseconds; 0 is never.
 *
 * @param isStopped SYSTEM STOP REPLICATED VIEW
 * @param restUntilMs an incremental view starts no round before this time, unless one is asked for
 */
record RefreshState(@Stored(inline = true) Slots slots, @Stored(inline = true) Success success,
        @Stored(inline = true) Attempt attempt, boolean isStopped,
        @Stored(orElse = "0", omitDefault = true) long restUntilMs,
        @Stored(orElse = "{}", omitDefault = true) RoundState round) {

    static final JsonCodec<RefreshState> CODEC = JsonCodec.of("refresh", 1, RefreshState.class);

    /**
     * @param doneUpToMs the slots up to here are refreshed or given up
     * @param used       for each dependency's UUID, the end of its last refresh that this view has followed
     * @param failures   of the latest slot
     * @param retryAtMs  0 unless that slot is tried again
     */
    record Slots(long doneUpToMs, Map<String, Long> used, long failures, long retryAtMs) {
        static final StoredAs<Slots, Listed> STORED_AS = new StoredAs<>(Slots.class, Listed.class,
                it -> new Listed(it.doneUpToMs, new TreeMap<>(it.used).entrySet()
                        .stream()
                        .map(each -> new Used(each.getKey(), each.getValue()))
                        .toList(), it.failures, it.retryAtMs),
                it -> new Slots(it.doneUpToMs, it.used.stream().collect(Collectors.toMap(Used::view, Used::endMs)),
                        it.failures, it.retryAtMs));

        record Listed(long doneUpToMs, List<Used> used, long failures, long retryAtMs) {}

        record Used(String view, long endMs) {}

        Slots {
            used = Map.copyOf(used);
        }
    }

    /** @param coversUpToMs the slots up to here need no further refresh, so dependent views may go on */
    record Success(@Stored("successStartMs") long startMs, @Stored("successEndMs") long endMs, long coversUpToMs) {}

    /**
     * @param instance the process that made the attempt, or created the state
     * @param number   counts the claims
     * @param atMs     its start while it runs, then its end
     * @param error    of the last attempt that has ended; empty for none
     */
    record Attempt(String node, String instance, @Stored("attempt") long number, boolean isRunning,
            @Stored("attemptAtMs") long atMs, String error) {}

    static RefreshState first(String instance, long doneUpToMs, Map<String, Long> used) {
        return new RefreshState(new Slots(doneUpToMs, used, 0, 0), new Success(0, 0, doneUpToMs),
                new Attempt("", instance, 0, false, 0, ""), false, 0, RoundState.NONE);
    }

    RefreshState claimed(String node, String instance, long nowMs) {
        return new RefreshState(slots, success,
                new Attempt(node, instance, attempt.number() + 1, true, nowMs, attempt.error()), isStopped, restUntilMs,
                round);
    }

    /** The attempt is over. Its slot stays due, unless {@link #with} changes that. */
    RefreshState ended(long nowMs, String error) {
        return !attempt.isRunning() ? this
                : new RefreshState(slots, success,
                        new Attempt(attempt.node(), attempt.instance(), attempt.number(), false, nowMs, error),
                        isStopped, restUntilMs, round);
    }

    RefreshState with(Slots nextSlots, Success nextSuccess) {
        return new RefreshState(nextSlots, nextSuccess, attempt, isStopped, restUntilMs, round);
    }

    RefreshState with(RoundState next) {
        return new RefreshState(slots, success, attempt, isStopped, restUntilMs, next);
    }

    RefreshState restingUntil(long timeMs) {
        return new RefreshState(slots, success, attempt, isStopped, timeMs, round);
    }

    /** The schedule goes on as if the last attempt had ended at this time. */
    RefreshState setBackTo(long timeMs) {
        return new RefreshState(new Slots(timeMs, slots.used(), slots.failures(), 0), success,
                new Attempt(attempt.node(), attempt.instance(), attempt.number(), false, timeMs, attempt.error()),
                isStopped, 0, round);
    }

    /** Makes a refresh due at once, for whichever node may run it. */
    RefreshState askedFor() {
        return with(new Slots(slots.doneUpToMs(), slots.used(), slots.failures(), 1), success);
    }

    boolean isAskedFor() {
        return slots.retryAtMs() == 1;
    }

    RefreshState stopped(boolean stopped) {
        return new RefreshState(slots, success, attempt, stopped, restUntilMs, round);
    }

    long endedAttempts() {
        return attempt.number() - (attempt.isRunning() ? 1 : 0);
    }
}
