package io.millrace.coordination.commit;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.Znodes;
import java.util.Objects;

/**
 * What a block does to a ledger.
 *
 * @param expectedVersion the ledger's version after the caller's last write to it
 * @param next            the state to write; its token must be the commit's
 * @param consumedBefore  the counter {@code consumed} at that version
 */
public record LedgerAdvance(LedgerKey key, int expectedVersion, LedgerState next, long consumedBefore) {
    /** @param held the ledger after the caller's last write to it */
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

    /** The same advance, to another state. */
    public LedgerAdvance to(LedgerState other) {
        return new LedgerAdvance(key, expectedVersion, other, consumedBefore);
    }

    /** The ledger's version after the commit. */
    public int nextVersion() {
        return Znode.versionAfter(expectedVersion);
    }

    /** Where the commit leaves the ledger. */
    public LedgerPosition position() {
        return LedgerPosition.of(key, nextVersion(), next, consumedBefore);
    }
}
