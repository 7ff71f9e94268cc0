package io.millrace.database.refresh;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What the nodes agree on about one view. Times are Unix milliseconds; 0 is never.
 *
 * @param isStopped SYSTEM STOP REPLICATED VIEW
 */
record RefreshState(Slots slots, Success success, Attempt attempt, boolean isStopped) {
    private static final ValueFormat FORMAT = new ValueFormat("refresh", 1);

    /**
     * @param doneUpToMs the slots up to here are refreshed or given up
     * @param used       for each dependency's UUID, the end of its last refresh that this view has followed
     * @param failures   of the latest slot
     * @param retryAtMs  0 unless that slot is tried again
     */
    record Slots(long doneUpToMs, Map<String, Long> used, long failures, long retryAtMs) {
        Slots {
            used = Map.copyOf(used);
        }
    }

    /** @param coversUpToMs the slots up to here need no further refresh, so dependent views may go on */
    record Success(long startMs, long endMs, long coversUpToMs) {}

    /**
     * @param instance the process that made the attempt, or created the state
     * @param number   counts the claims
     * @param atMs     its start while it runs, then its end
     * @param error    of the last attempt that has ended; empty for none
     */
    record Attempt(String node, String instance, long number, boolean isRunning, long atMs, String error) {}

    static RefreshState first(String instance, long doneUpToMs, Map<String, Long> used) {
        return new RefreshState(new Slots(doneUpToMs, used, 0, 0), new Success(0, 0, doneUpToMs),
                new Attempt("", instance, 0, false, 0, ""), false);
    }

    RefreshState claimed(String node, String instance, long nowMs) {
        return new RefreshState(slots, success,
                new Attempt(node, instance, attempt.number() + 1, true, nowMs, attempt.error()), isStopped);
    }

    /** The attempt is over. Its slot stays due, unless {@link #with} changes that. */
    RefreshState ended(long nowMs, String error) {
        return !attempt.isRunning() ? this
                : new RefreshState(slots, success,
                        new Attempt(attempt.node(), attempt.instance(), attempt.number(), false, nowMs, error),
                        isStopped);
    }

    RefreshState with(Slots nextSlots, Success nextSuccess) {
        return new RefreshState(nextSlots, nextSuccess, attempt, isStopped);
    }

    RefreshState stopped(boolean stopped) {
        return new RefreshState(slots, success, attempt, stopped);
    }

    long endedAttempts() {
        return attempt.number() - (attempt.isRunning() ? 1 : 0);
    }

    String encode() {
        List<Fields> used = new TreeMap<>(slots.used()).entrySet()
                .stream()
                .map(each -> new Fields().with("view", each.getKey()).with("endMs", each.getValue()))
                .toList();
        return FORMAT.encode(new Fields().with("doneUpToMs", slots.doneUpToMs())
                .withObjects("used", used)
                .with("failures", slots.failures())
                .with("retryAtMs", slots.retryAtMs())
                .with("successStartMs", success.startMs())
                .with("successEndMs", success.endMs())
                .with("coversUpToMs", success.coversUpToMs())
                .with("node", attempt.node())
                .with("instance", attempt.instance())
                .with("attempt", attempt.number())
                .with("running", attempt.isRunning())
                .with("attemptAtMs", attempt.atMs())
                .with("error", attempt.error())
                .with("stopped", isStopped));
    }

    static RefreshState decode(String text, String where) {
        Fields f = FORMAT.decode(text, where);
        Map<String, Long> used = f.objects("used")
                .stream()
                .collect(Collectors.toMap(each -> each.string("view"), each -> each.longValue("endMs")));
        return new RefreshState(
                new Slots(f.longValue("doneUpToMs"), used, f.longValue("failures"), f.longValue("retryAtMs")),
                new Success(f.longValue("successStartMs"), f.longValue("successEndMs"), f.longValue("coversUpToMs")),
                new Attempt(f.string("node"), f.string("instance"), f.longValue("attempt"), f.booleanValue("running"),
                        f.longValue("attemptAtMs"), f.string("error")),
                f.booleanValue("stopped"));
    }
}
