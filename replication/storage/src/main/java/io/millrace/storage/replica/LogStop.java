package io.millrace.storage.replica;

import io.millrace.coordination.log.IndexedEntry;
import java.util.List;

/** Makes a replica pause at a place in its log for a moment. Called by the replica's owner thread. */
public interface LogStop {
    /**
     * The log was read. The part set is that of the applied index, and stays so during this call.
     *
     * @param read the entries that follow; empty at the end of the log
     * @return those to apply now: the first of them, and at least one if there is one
     */
    List<IndexedEntry> admit(List<IndexedEntry> read, String stateHash);

    /** The replica has taken the state of another, and so has passed over entries. */
    void skipped();
}
