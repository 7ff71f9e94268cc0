package io.millrace.coordination.commit;

import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.table.TablePath;
import java.util.Map;

/**
 * ZooKeeper can no longer tell whether a commit was applied: the tables' logs no longer have the range in which its entries would be, and
 * no znode of a Kafka offset or a block hash gives the answer. No attempt can still be applied. Once a table's state has reached the index
 * in {@link #decidedBy()}, that state lists the commit's parts if the commit was applied.
 */
public final class TruncatedOutcomeException extends UnknownOutcomeException {
    private static final long serialVersionUID = 1L;

    private final transient Map<TablePath, Long> decidedBy;

    TruncatedOutcomeException(String message, Map<TablePath, Long> decidedBy) {
        super(message);
        this.decidedBy = Map.copyOf(decidedBy);
    }

    /** Returns, for each table, the log index at or below which the commit's entries were, if it was applied. */
    public Map<TablePath, Long> decidedBy() {
        return decidedBy;
    }
}
