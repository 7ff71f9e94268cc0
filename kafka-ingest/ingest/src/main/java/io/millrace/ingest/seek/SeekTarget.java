package io.millrace.ingest.seek;

import java.time.Instant;

/** Where a seek leads. */
public sealed interface SeekTarget {
    /** An end of what the brokers have. */
    enum Edge implements SeekTarget {
        EARLIEST, LATEST
    }

    /** The next offset to read. */
    record At(long offset) implements SeekTarget {}

    /** The first message at or after the time, or else the end. */
    record Since(Instant time) implements SeekTarget {}
}
