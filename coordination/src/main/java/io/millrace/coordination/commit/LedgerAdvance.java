package io.millrace.coordination.commit;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.Znodes;
import java.util.Objects;

/**
 * The update that a block's commit makes to one ledger, the znode that records how far a topic partition has been consumed.
 *
 * @param expectedVersion the ledger's version after the caller's last write. The commit fails if anybody else has written since
 * @param next the state to write; its token must be the commit's
 * @param consumedBefore the ledger's counter {@code consumed} at the expected version
 */
public record LedgerAdvance(LedgerKey key, int expectedVersion, LedgerState next, long consumedBefore) {
    /**
     * Creates an update of a ledger, the znode with a topic partition's offset, from {@code held} to {@code next}. {@code held} is the
     * state and version after the caller's last write.
     */
    public LedgerAdvance(LedgerKey key, Versioned<LedgerState> held, LedgerState next) {
        this(key, held.version(), next, held.value().counters().consumed());
    }

    public LedgerAdvance {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(next, "next");
        if (expectedVersion == Znodes.ANY_VERSION) {
            throw new IllegalArgumentException("a ledger is fenced by its version: key=" + key + " expectedVersion="
                    + expectedVersion);
        }
    }

    /** Returns a copy of this update that writes {@code other} to the znode with the topic partition's offset. */
    public LedgerAdvance to(LedgerState other) {
        return new LedgerAdvance(key, expectedVersion, other, consumedBefore);
    }

    /** Returns the version that the znode with the topic partition's offset has after the commit. */
    public int nextVersion() {
        return Znode.versionAfter(expectedVersion);
    }

    /** Returns how far the topic partition is consumed after the commit, in the form that the entries of a table's log record. */
    public LedgerPosition position() {
        return LedgerPosition.of(key, nextVersion(), next, consumedBefore);
    }
}
