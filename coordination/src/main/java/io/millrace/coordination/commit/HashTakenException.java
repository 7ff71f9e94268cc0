package io.millrace.coordination.commit;

import io.millrace.coordination.failure.RetriableException;
import java.util.BitSet;

/**
 * A shared commit of several small inserts was not applied, because some of them repeat earlier inserts: their block hashes (see
 * {@link GatheredHashes}) exist already. The caller writes new parts without the duplicates and commits again.
 */
public final class HashTakenException extends RetriableException {
    private static final long serialVersionUID = 1L;

    private final BitSet inserts;

    HashTakenException(BitSet inserts) {
        super("the inserts " + inserts + " of a batch were committed before");
        this.inserts = inserts;
    }

    /** Returns whether the insert with this number, as passed to {@link GatheredHashes#add}, is one of the duplicates. */
    public boolean isAbout(int insert) {
        return inserts.get(insert);
    }
}
