package io.millrace.coordination.log;

import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.table.TablePath;
import java.util.List;
import java.util.Optional;

/**
 * What else the transaction of a block wrote, as recorded in one of its entries. The committer fills it in.
 *
 * @param logCount    how many different logs the transaction wrote; 0 if the entry does not record it
 * @param positions   of all its ledgers, or none: an INSERT has none, and in a large commit only some entries carry them
 * @param positionsIn if this entry does not carry them: a log in which an entry with the same token does
 */
public record CommitScope(int logCount, List<LedgerPosition> positions, Optional<TablePath> positionsIn) {
    /**
     * No scope recorded: for an INSERT into one log, an entry that is not a block, or a writer of format level 6. Also for a block from
     * Kafka whose request had no room for more; all parts of such an entry have source ranges.
     */
    public static final CommitScope UNTOLD = new CommitScope(0, List.of(), Optional.empty());

    public CommitScope {
        positions = List.copyOf(positions);
        if (logCount < 0 || (positionsIn.isPresent() && !positions.isEmpty())) {
            throw new IllegalArgumentException(
                    "logCount=" + logCount + " positions=" + positions.size() + " positionsIn=" + positionsIn);
        }
    }

    /** Whether the transaction is known to have written ledgers. */
    public boolean hasLedgers() {
        return !positions.isEmpty() || positionsIn.isPresent();
    }
}
