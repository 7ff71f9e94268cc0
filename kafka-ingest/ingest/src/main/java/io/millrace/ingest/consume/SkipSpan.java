package io.millrace.ingest.consume;

import io.millrace.ingest.block.BlockLimits;

/**
 * The blocks in which {@code kafka_skip_broken_messages} counts as in one: those that were flushed early, until they have the rows, the
 * bytes or the age of a whole block. Owned by the consumer's thread.
 */
final class SkipSpan {
    private final BlockLimits limits;
    private long startNs;
    private long rowCount;
    private long sizeBytes;
    private long skippedCount;

    SkipSpan(BlockLimits limits) {
        this.limits = limits;
    }

    /** The broken messages that were skipped in this span, those of the open block included. */
    long skippedWith(OpenBlock open, long nowNs) {
        return open.brokenCount() + (isOver(open, nowNs) ? 0 : skippedCount);
    }

    private boolean isOver(OpenBlock open, long nowNs) {
        return skippedCount == 0 || nowNs - startNs >= limits.maxAge().toNanos()
                || rowCount + open.rowCount() >= limits.maxRows() || sizeBytes + open.sizeBytes() >= limits.maxBytes();
    }

    void blockClosed(OpenBlock open, boolean isEarly, long nowNs) {
        if (isOver(open, nowNs)) {
            startNs = nowNs;
            rowCount = 0;
            sizeBytes = 0;
            skippedCount = 0;
        }
        rowCount += open.rowCount();
        sizeBytes += open.sizeBytes();
        skippedCount = isEarly ? skippedCount + open.brokenCount() : 0;
    }
}
