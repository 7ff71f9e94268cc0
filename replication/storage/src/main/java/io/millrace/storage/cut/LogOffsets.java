package io.millrace.storage.cut;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogReader;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.journal.LedgerStates;
import io.millrace.storage.replica.TableReplica;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The offsets that fit one table at an index of its log. One log needs no marker: the ledgers are read first, and the entries since then
 * advance them. Owned by one thread.
 */
public final class LogOffsets {
    private static final int BATCH = 200;

    private final Znodes znodes;
    private final LogReader reader;
    private final LedgerReading before;
    private final LedgerHistory trail = new LedgerHistory();
    private long index;
    private long txn;
    private boolean isTruncated;

    /** Reads the ledgers. What follows is right for the end of the log after this call, and for later indexes. */
    public LogOffsets(Znodes znodes, TableReplica replica, Supplier<Collection<LedgerKey>> ledgers) {
        this.znodes = znodes;
        this.reader = replica.log().newReader();
        this.index = replica.view().appliedIndex();
        this.before = LedgerReading.of(znodes, ledgers);
    }

    /** Follows the log up to an index that this node has applied, and on to the end of that entry's transaction. Returns where it is. */
    public long advanceTo(long wanted) {
        try {
            for (List<IndexedEntry> read = reader.read(index, BATCH); !read.isEmpty(); read = reader.read(index,
                    BATCH)) {
                for (IndexedEntry entry : read) {
                    if (entry.index() > wanted && entry.txn() != txn) {
                        return Math.max(index, wanted);
                    }
                    trail.note(entry);
                    index = entry.index();
                    txn = entry.txn();
                }
            }
        } catch (LogTruncatedException e) {
            isTruncated = true;
        }
        return Math.max(index, wanted);
    }

    /** The offsets at the index that {@link #advanceTo} has reached. They may include other ledgers that feed the table. */
    public TableOffsets offsets() {
        if (isTruncated) {
            return TableOffsets.unknown("the table's log was truncated meanwhile");
        }
        try {
            Map<LedgerKey, LedgerHistory.Step> steps = trail.lastSteps(znodes);
            Map<LedgerKey, LedgerState> ledgers = new HashMap<>();
            steps.forEach((key, step) -> ledgers.put(key, LedgerStates.of(step.position(), "log")));
            before.ledgers().keySet().forEach(key -> ledgers.put(key, before.advanced(key, steps.get(key))));
            return new TableOffsets(ledgers, List.of(), false);
        } catch (RetriableException e) {
            return TableOffsets.unknown(String.valueOf(e.getMessage()));
        }
    }
}
