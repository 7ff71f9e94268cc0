package io.millrace.clustertests.history;

/**
 * What a client knows about when its request took effect. All times of one history are nanoseconds of one monotonic clock, from 0.
 *
 * @param earliestNs it had no effect before this time
 * @param certainNs  it has taken effect by this time, or {@link #NEVER} if the client was not told so
 * @param latestNs   neither it nor a repeat of it takes effect after this time
 */
public record Call(long earliestNs, long certainNs, long latestNs) {
    public static final long NEVER = Long.MAX_VALUE;
    /** The client was told that nothing was done. */
    public static final Call FAILED = new Call(NEVER, NEVER, -1);

    public static Call ok(long startNs, long endNs) {
        return new Call(startNs, endNs, endNs);
    }

    /** The outcome is unknown, or the request has taken effect in some shards only. */
    public static Call unknown(long startNs, long latestNs) {
        return new Call(startNs, NEVER, latestNs);
    }

    /** Both tries of one request as a single call. */
    public Call repeatedBy(Call repeat) {
        return new Call(Math.min(earliestNs, repeat.earliestNs), Math.min(certainNs, repeat.certainNs),
                Math.max(latestNs, repeat.latestNs));
    }

    public boolean isOk() {
        return certainNs != NEVER;
    }

    public boolean hasFailed() {
        return earliestNs == NEVER;
    }

    /** Whether it may have taken effect between these times. */
    boolean overlaps(long fromNs, long toNs) {
        return !hasFailed() && earliestNs <= toNs && latestNs >= fromNs;
    }

    /** The same call after its effect was seen at that time. */
    Call seenAt(long atNs) {
        return hasFailed() ? this : new Call(earliestNs, Math.min(certainNs, atNs), latestNs);
    }

    Call withUnknownOutcome() {
        return new Call(earliestNs, NEVER, latestNs);
    }

    @Override
    public String toString() {
        return hasFailed() ? "failed"
                : "from " + text(earliestNs) + ", certain " + text(certainNs) + ", latest " + text(latestNs);
    }

    static String text(long ns) {
        return ns == NEVER ? "never" : ns / 1_000_000 + " ms";
    }
}
