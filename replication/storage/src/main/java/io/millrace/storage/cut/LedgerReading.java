package io.millrace.storage.cut;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.Znodes;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Some ledgers, each read at a moment of its own. Immutable. */
record LedgerReading(Map<LedgerKey, Seen> ledgers) {
    record Seen(LedgerState state, long writtenTxn) {}

    /** Has all that was written before this call. */
    static LedgerReading of(Znodes znodes, Supplier<Collection<LedgerKey>> wanted) {
        long session = znodes.sessionId();
        ConfirmedRead.passThroughLeader(znodes);
        List<LedgerKey> keys = List.copyOf(wanted.get());
        List<Optional<Znode>> found = keys.isEmpty() ? List.of()
                : znodes.readAll(keys.stream().map(LedgerKey::path).toList());
        if (znodes.sessionId() != session) {
            throw new RetriableException("the ZooKeeper session changed while the ledgers were read");
        }
        Map<LedgerKey, Seen> ledgers = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            LedgerKey key = keys.get(i);
            found.get(i)
                    .ifPresent(znode -> ledgers.put(key,
                            new Seen(LedgerState.decode(znode.text(), key.path()), znode.writtenTxn())));
        }
        return new LedgerReading(ledgers);
    }

    /**
     * One of these ledgers, moved on to the step if that is later.
     *
     * @throws RetriableException the ledger is new, so where it began is not known
     */
    LedgerState advanced(LedgerKey key, LedgerHistory.@Nullable Step step) {
        Seen seen = ledgers.get(key);
        if (seen == null) {
            throw new RetriableException("the ledger of " + key + " was created just then");
        }
        return step != null && step.txn() > seen.writtenTxn() ? step.position().applyTo(seen.state()) : seen.state();
    }
}
