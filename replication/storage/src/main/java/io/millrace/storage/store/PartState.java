package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;

/** What the store's record says of a part. */
public enum PartState {
    /** The bytes are here; the log is not known to name the part. */
    PREPARED(1),
    /** The log names the part; the bytes are elsewhere. */
    KNOWN(2),
    /** The log names the part and the bytes are here. */
    LOCAL(3),
    /** The log has replaced the part. Its bytes are here, and queries read them until the replacement is local. */
    STAND_IN(4);

    private final int code;

    PartState(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static PartState of(int code) {
        for (PartState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        throw new CorruptionException("unknown part state " + code
                + "; the store was written by a newer version or is damaged");
    }

    /** Whether the part's file must be here. */
    public boolean hasBytes() {
        return switch (this) {
            case PREPARED, LOCAL, STAND_IN -> true;
            case KNOWN -> false;
        };
    }
}
