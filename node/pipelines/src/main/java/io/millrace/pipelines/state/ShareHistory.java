package io.millrace.pipelines.state;

import io.millrace.ingest.consume.ConsumerStatus;
import java.util.List;

/** The last hour of this node's share of one pipeline, in under 6 KB. Thread-safe. */
final class ShareHistory {
    static final int KEPT_STEPS = 3600 / Trace.STEP_SECONDS;
    static final int RECENT_STEPS = 30;

    private static final int FIGURE_COUNT = Trace.Figure.values().length;

    /** By figure, then by step modulo their number. */
    private final float[][] rings = new float[FIGURE_COUNT][KEPT_STEPS];
    private long firstStep;
    private long endStepExclusive;
    private Progress last;
    private Progress beforeLast;

    /** The counters of a table's consumers at one moment. */
    record Progress(long atMs, long messagesRead, long messagesCommitted, long blocksDropped) {
        static Progress of(List<ConsumerStatus> consumers, long nowMs) {
            long read = 0;
            long committed = 0;
            long dropped = 0;
            for (ConsumerStatus consumer : consumers) {
                read += consumer.counts().messagesRead();
                committed += consumer.counts().messagesCommitted();
                dropped += consumer.counts().blocksDropped();
            }
            return new Progress(nowMs, read, committed, dropped);
        }

        /** Commits come in bursts, so the count of messages read is smoother. But a block that fails is read again and again. */
        double rateSince(Progress earlier) {
            // ALTER makes new consumers, which count from 0.
            boolean isAnew = messagesRead < earlier.messagesRead || messagesCommitted < earlier.messagesCommitted;
            Progress from = isAnew ? new Progress(earlier.atMs, 0, 0, 0) : earlier;
            long messages = blocksDropped == from.blocksDropped
                    ? messagesRead - from.messagesRead
                    : messagesCommitted - from.messagesCommitted;
            return messages * 1000.0 / Math.max(1000, atMs - from.atMs);
        }
    }

    /** @param sinceMs the Unix time at which the table was last seen without consumers */
    ShareHistory(long sinceMs) {
        last = new Progress(sinceMs, 0, 0, 0);
        beforeLast = last;
    }

    /** Notes the present step. If the clock has gone back, the history begins again. */
    synchronized void note(Progress now, Lag lag) {
        long step = Trace.stepAt(now.atMs());
        if (step < endStepExclusive - 1 || step - endStepExclusive >= KEPT_STEPS || endStepExclusive == 0) {
            firstStep = step;
            endStepExclusive = step;
        }
        for (long missed = endStepExclusive; missed < step; missed++) {
            put(missed, Double.NaN, Double.NaN, Double.NaN, Double.NaN);
        }
        put(step, now.rateSince(last), lag.messages(), lag.seconds(), lag.retentionLeftSeconds());
        endStepExclusive = step + 1;
        beforeLast = last;
        last = now;
    }

    private void put(long step, double... figures) {
        for (int figure = 0; figure < FIGURE_COUNT; figure++) {
            rings[figure][(int) (step % KEPT_STEPS)] = (float) figures[figure];
        }
    }

    /** Over the last one or two steps. */
    synchronized double rate(Progress now) {
        return now.rateSince(beforeLast);
    }

    synchronized boolean hasExpired(long nowMs) {
        return Trace.stepAt(nowMs - last.atMs()) > KEPT_STEPS;
    }

    Trace all() {
        return copy(KEPT_STEPS, FIGURE_COUNT);
    }

    Trace recentRates() {
        return copy(RECENT_STEPS, 1);
    }

    private synchronized Trace copy(int stepCount, int figureCount) {
        long from = Math.max(firstStep, endStepExclusive - stepCount);
        float[][] values = new float[figureCount][(int) (endStepExclusive - from)];
        for (int figure = 0; figure < figureCount; figure++) {
            for (int i = 0; i < values[figure].length; i++) {
                values[figure][i] = rings[figure][(int) ((from + i) % KEPT_STEPS)];
            }
        }
        return new Trace(from, values);
    }
}
