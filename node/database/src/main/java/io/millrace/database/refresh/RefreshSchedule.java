package io.millrace.database.refresh;

import io.millrace.coordination.time.Retry;
import io.millrace.sql.settings.RefreshSettings;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.RefreshInterval;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * When a view refreshes, and what an attempt does to its state. Pure. Times are Unix milliseconds, and calendars are in UTC.
 *
 * @param seed makes RANDOMIZE FOR differ between views, and agree between nodes
 */
record RefreshSchedule(RefreshClause clause, long seed, List<Dependency> dependencies) {
    /** Periods count from the Monday before 1970, so that weeks start on Mondays. */
    private static final long MONDAY_MS = Duration.ofDays(-3).toMillis();

    /** An incremental view rests twice as long as its round has exceeded this time. Rounds are longer when changes pile up, or the cores are busy. */
    private static final long SHORT_ROUND_MS = 1000;
    private static final long LONGEST_REST_MS = 10_000;

    /** Clocks that agree well enough differ by less than this. */
    private static final long CLOCK_TOLERANCE_MS = 60_000;

    record Dependency(String uuid, RefreshClause clause, RefreshState.Success success) {}

    RefreshSchedule {
        dependencies = List.copyOf(dependencies);
    }

    /** The first slot after this time. */
    static long slotAfter(RefreshClause clause, long timeMs) {
        RefreshInterval period = clause.period();
        if (!clause.isEvery()) {
            return plus(timeMs, period);
        }
        long startMs = periodStart(period, timeMs);
        long slotMs = plus(startMs, clause.offset());
        return slotMs > timeMs ? slotMs : plus(plus(startMs, period), clause.offset());
    }

    private static long periodStart(RefreshInterval period, long timeMs) {
        if (period.months() == 0) {
            return timeMs - Math.floorMod(timeMs - MONDAY_MS, period.seconds() * 1000);
        }
        long months = ChronoUnit.MONTHS.between(utc(0), utc(timeMs));
        return plus(0, new RefreshInterval(months - months % period.months(), 0));
    }

    private static long plus(long timeMs, RefreshInterval interval) {
        return utc(timeMs).plusMonths(interval.months()).plusSeconds(interval.seconds()).toInstant().toEpochMilli();
    }

    private static OffsetDateTime utc(long timeMs) {
        return Instant.ofEpochMilli(timeMs).atOffset(ZoneOffset.UTC);
    }

    boolean lacksDependencies() {
        return dependencies.size() < clause.dependencies().size();
    }

    /** Whether a dependency must refresh before the next slot can. */
    boolean isBlocked(RefreshState state) {
        return !state.isAskedFor()
                && (lacksDependencies() || !dependencies.stream().allMatch(other -> isReady(other, state)));
    }

    private boolean isReady(Dependency other, RefreshState state) {
        RefreshState.Success success = other.success();
        if (clause.isEvery() && other.clause().isEvery()) {
            return success.coversUpToMs() > 0 && slotAfter(other.clause(), success.coversUpToMs()) > slot(state);
        }
        return success.endMs() > state.slots().used().getOrDefault(other.uuid(), 0L);
    }

    /** 0 for the refresh that follows CREATE. */
    private long slot(RefreshState state) {
        long baseMs = clause.isEvery() || dependencies.isEmpty() ? state.slots().doneUpToMs()
                : Collections.max(dependencyEnds().values());
        return baseMs == 0 ? 0 : slotAfter(clause, baseMs);
    }

    /** When the next attempt starts, unless it {@link #isBlocked}. */
    long dueMs(RefreshState state) {
        return state.slots().retryAtMs() > 0 ? state.slots().retryAtMs()
                : Math.max(state.restUntilMs(), spreadSlot(state));
    }

    private long spreadSlot(RefreshState state) {
        long slotMs = slot(state);
        long halfMs = clause.spread().minSeconds() * 500;
        return slotMs == 0 ? 0 : slotMs + new SplittableRandom(seed ^ slotMs).nextLong(-halfMs, halfMs + 1);
    }

    boolean isDue(RefreshState state, long nowMs) {
        return dueMs(state) <= nowMs && !isBlocked(state);
    }

    /**
     * Returns the state with which an incremental view goes on if its last round lies in the future. It would otherwise stand still until
     * the clock is there again. Other views do wait, since a slot that is refreshed again could append its rows twice.
     */
    Optional<RefreshState> afterClockSetBack(RefreshState state, long nowMs) {
        return Optional.of(state)
                .filter(_ -> clause.isIncremental() && state.attempt().atMs() > nowMs + CLOCK_TOLERANCE_MS)
                .map(ahead -> ahead.setBackTo(nowMs).askedFor());
    }

    RefreshState first(String instance, long nowMs) {
        return clause.startsEmpty() ? RefreshState.first(instance, nowMs, dependencyEnds())
                : RefreshState.first(instance, 0, Map.of());
    }

    RefreshState succeeded(RefreshState claimed, long nowMs) {
        long doneUpToMs = doneUpTo(claimed, nowMs);
        long startMs = claimed.attempt().atMs();
        long endMs = Math.max(Math.max(startMs, nowMs), claimed.success().endMs() + 1); // the time rises even if clocks go back
        return ended(claimed, nowMs, "").with(new RefreshState.Slots(doneUpToMs, dependencyEnds(), 0, 0),
                new RefreshState.Success(startMs, endMs, doneUpToMs));
    }

    /** A failure of an attempt that was only asked for by hand leaves the schedule alone, unless the view is incremental. */
    RefreshState failed(RefreshState claimed, long nowMs, String error, boolean mayRetry) {
        RefreshState ended = ended(claimed, nowMs, error);
        if (!isScheduled(claimed) && !clause.isIncremental()) {
            return ended;
        }
        RefreshState.Slots slots = claimed.slots();
        RefreshSettings settings = RefreshSettings.of(clause);
        long earlier = slots.retryAtMs() > 0 ? slots.failures() : 0;
        if (mayRetry && (settings.retries() < 0 || earlier < settings.retries())) {
            Duration pause = Retry.doubling(settings.firstBackoff(), settings.maxBackoff()).pauseAfter(earlier);
            return ended.with(
                    new RefreshState.Slots(slots.doneUpToMs(), slots.used(), earlier + 1, nowMs + pause.toMillis()),
                    claimed.success());
        }
        return ended.with(new RefreshState.Slots(doneUpTo(claimed, nowMs), dependencyEnds(), earlier + 1, 0),
                claimed.success());
    }

    private RefreshState ended(RefreshState claimed, long nowMs, String error) {
        long restMs = Math.clamp(2 * (nowMs - claimed.attempt().atMs() - SHORT_ROUND_MS), 0, LONGEST_REST_MS);
        return claimed.ended(nowMs, error).restingUntil(clause.isIncremental() ? nowMs + restMs : 0);
    }

    private boolean isScheduled(RefreshState claimed) {
        return isDue(claimed, claimed.attempt().atMs());
    }

    /** One attempt covers all slots before its start, and its own slot if RANDOMIZE FOR made it early. */
    private long doneUpTo(RefreshState claimed, long nowMs) {
        if (!clause.isEvery()) {
            return nowMs;
        }
        long startMs = claimed.attempt().atMs();
        boolean isEarly = isScheduled(claimed) && slot(claimed) - startMs <= clause.spread().minSeconds() * 500;
        return Math.max(startMs, isEarly ? slot(claimed) : claimed.slots().doneUpToMs());
    }

    private Map<String, Long> dependencyEnds() {
        return dependencies.stream()
                .collect(Collectors.toMap(Dependency::uuid, other -> other.success().endMs(), Math::max));
    }
}
