package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.storage.journal.LedgerStates;
import java.util.stream.Stream;

/**
 * What one commit does to one ledger.
 *
 * @param ledger         the ledger's path
 * @param consumedBefore that of {@code after} if it is not known, as of a block without rows
 */
record LedgerStep(String ledger, long consumedBefore, LedgerState after) {

    /** The steps that the entry records. */
    static Stream<LedgerStep> of(LogEntry entry) {
        return entry instanceof LogEntry.PartsAdded added
                ? added.scope()
                        .positions()
                        .stream()
                        .map(at -> new LedgerStep(at.key().path(), at.consumedBefore(),
                                LedgerStates.of(at, added.token())))
                : Stream.empty();
    }

    String token() {
        return after.token();
    }

    long consumed() {
        return after.counters().consumed();
    }

    /** Whether a log entry records where the step began. */
    boolean isTold() {
        return consumedBefore < consumed();
    }

    /** Whether two commits have taken some of the same messages, unless the ledger started anew between them. */
    boolean overlaps(LedgerStep other) {
        return !token().equals(other.token())
                && Math.max(consumedBefore, other.consumedBefore) < Math.min(consumed(), other.consumed());
    }

    /** How many messages have had rows, up to this state. */
    static long stored(LedgerState state) {
        return state.counters().stored();
    }
}
