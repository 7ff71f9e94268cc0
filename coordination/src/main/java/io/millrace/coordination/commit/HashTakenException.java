package io.millrace.coordination.commit;

import io.millrace.coordination.failure.RetriableException;
import java.util.BitSet;

/** A commit with {@link GatheredHashes} was not applied, because tables have some of its inserts already. Try again without those. */
public final class HashTakenException extends RetriableException {
    private static final long serialVersionUID = 1L;

    private final BitSet inserts;

    HashTakenException(BitSet inserts) {
        super("the inserts " + inserts + " of a batch were committed before");
        this.inserts = inserts;
    }

    /** @param insert as in {@link GatheredHashes#add} */
    public boolean isAbout(int insert) {
        return inserts.get(insert);
    }
}
