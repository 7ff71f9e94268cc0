package io.millrace.pipelines.verify;

import java.time.Duration;
import java.util.Optional;

/**
 * What ZooKeeper stores about the verifications of one mirror. The names of the components must not change.
 *
 * @param requestCount how many times a user has asked for one
 * @param repairsUpTo the latest of those requests that asks for a repair; 0 if none does
 * @param last the verification that has ended last
 * @param differing the latest that has found a difference, unless a later one has found none or mended it
 * @param lastEqualMs when the latest began after which the table was equal; 0 if there is none
 */
public record Verification(long requestCount, long repairsUpTo, Optional<Running> running, Optional<VerifyReport> last,
        Optional<VerifyReport> differing, long lastEqualMs, Optional<KnownColumns> known) {

    public static final Verification NONE = new Verification(0, 0, Optional.empty(), Optional.empty(), Optional.empty(),
            0, Optional.empty());

    private static final Duration AFTER_FAILURE = Duration.ofMinutes(1);
    private static final Duration AFTER_UNDECIDED = Duration.ofMinutes(10);
    /** An undecided verification is repeated only after this many times its duration, so that it does not keep the source busy. */
    private static final int REST_FACTOR = 10;

    /**
     * A verification that has begun.
     *
     * @param owner differs for each node and task that works on it. Only the latest may write
     * @param request the latest request that had been made when it began
     * @param gapCount how many offsets the mirror had skipped unread when the first rows were read
     * @param definitions a hash of the definitions of both tables, for which the cursor holds
     */
    public record Running(String owner, long request, boolean repairs, long startMs, long gapCount, String definitions,
            ScanCursor cursor,
            RowFindings findings) {

        Running at(ScanCursor nextCursor, RowFindings nextFindings) {
            return new Running(owner, request, repairs, startMs, gapCount, definitions, nextCursor, nextFindings);
        }
    }

    long servedCount() {
        return last.map(VerifyReport::request).orElse(0L);
    }

    boolean isRequested() {
        return requestCount > servedCount();
    }

    /** Returns the report that says most about the table. An undecided one does not hide a known difference. */
    public Optional<VerifyReport> shown() {
        return differing.or(() -> last);
    }

    Verification requesting(boolean repairs) {
        return new Verification(requestCount + 1, repairs ? requestCount + 1 : repairsUpTo, running, last, differing,
                lastEqualMs, known);
    }

    /**
     * Whether a verification is to run.
     *
     * @param occasion changes when something has happened to the mirror that calls for one, such as a schema change
     * @param interval zero if there is no schedule
     */
    boolean isDue(String occasion, Duration interval, long nowMs) {
        VerifyReport report = last.orElse(null);
        if (isRequested() || running.isPresent() || report == null || !report.occasion().equals(occasion)) {
            return true;
        }
        long pauseMs = interval.isZero() ? Long.MAX_VALUE : interval.toMillis();
        if (report.verdict() == MirrorVerdict.UNDECIDED) {
            pauseMs = Math.min(pauseMs, Math.max((report.isWarning() ? AFTER_FAILURE : AFTER_UNDECIDED).toMillis(),
                    REST_FACTOR * (report.endMs() - report.startMs())));
        }
        return nowMs - report.endMs() >= pauseMs;
    }

    /** Takes over the verification that has begun, unless it does not serve a request that waits. Otherwise it begins one. */
    Verification begunBy(String owner, boolean repairsAlways, long nowMs) {
        return with(running.filter(begun -> !isRequested() || begun.request() > servedCount())
                .map(begun -> new Running(owner, begun.request(), begun.repairs(), begun.startMs(), begun.gapCount(),
                        begun.definitions(), begun.cursor(), begun.findings()))
                .orElseGet(() -> new Running(owner, requestCount,
                        isRequested() ? repairsUpTo > servedCount() : repairsAlways, nowMs, 0, "",
                        ScanCursor.START, RowFindings.NONE)));
    }

    Verification with(Running next) {
        return new Verification(requestCount, repairsUpTo, Optional.of(next), last, differing, lastEqualMs, known);
    }

    Verification knowing(KnownColumns columns) {
        return new Verification(requestCount, repairsUpTo, running, last, differing, lastEqualMs, Optional.of(columns));
    }

    Verification endedWith(VerifyReport report) {
        return new Verification(requestCount, repairsUpTo, Optional.empty(), Optional.of(report),
                switch (report.verdict()) {
                    case EQUAL, REPAIRED -> Optional.empty();
                    case DIFFERS -> Optional.of(report);
                    case UNDECIDED -> differing;
                }, report.verdict().endsEqual() ? report.startMs() : lastEqualMs, known);
    }
}
