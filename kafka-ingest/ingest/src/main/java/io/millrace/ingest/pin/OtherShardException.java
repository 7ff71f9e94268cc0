package io.millrace.ingest.pin;

/** This node may not read a topic partition. The message says why, and what to do. */
public final class OtherShardException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean mayOthersRead;

    OtherShardException(String why, boolean mayOthersRead) {
        super(why);
        this.mayOthersRead = mayOthersRead;
    }

    /** Whether a rebalance may find a member that can read it. */
    public boolean mayOthersRead() {
        return mayOthersRead;
    }
}
