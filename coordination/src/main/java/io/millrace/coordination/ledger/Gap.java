package io.millrace.coordination.ledger;

import java.util.Objects;

/** Offsets that were passed over without being seen, and why. */
public record Gap(long firstOffset, long endOffsetExclusive, String reason, long recordedAtMs) {
    public Gap {
        Objects.requireNonNull(reason, "reason");
        if (firstOffset < 0 || endOffsetExclusive < firstOffset) {
            throw new IllegalArgumentException("not a range: [" + firstOffset + ", " + endOffsetExclusive + ")");
        }
    }

    /** Whether no offset was passed over. The ledger was then moved back to this offset, or stayed there. */
    public boolean isEmpty() {
        return firstOffset == endOffsetExclusive;
    }

    /** Whether the brokers had lost the messages from this offset on, so that later messages have got their offsets. */
    public boolean isTruncation() {
        return reason.startsWith("LOG_TRUNCATED");
    }
}
