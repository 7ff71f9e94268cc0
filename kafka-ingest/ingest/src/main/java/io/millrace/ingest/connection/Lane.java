package io.millrace.ingest.connection;

/** A kind of request. Each kind has its own connections, so slow requests do not delay quick ones. */
public enum Lane {
    HEARTBEATS(true, 60_000),
    /** Metadata and offsets. */
    QUESTIONS(true, 60_000),
    /** These wait for replication. */
    COMMITS(true, 20_000),
    /** The broker holds these back on purpose: joins and long polls. */
    WAITS(false, 5_000),
    /** Connections are not kept, because a bootstrap name may be moved to another cluster. */
    BOOTSTRAP(true, 0);

    private final boolean isQuick;
    private final long keptMs;

    Lane(boolean isQuick, long keptMs) {
        this.isQuick = isQuick;
        this.keptMs = keptMs;
    }

    /** Whether it pays to wait for a connection that is in use. */
    boolean isQuick() {
        return isQuick;
    }

    /** How long an unused connection stays open. */
    long keptMs() {
        return keptMs;
    }
}
