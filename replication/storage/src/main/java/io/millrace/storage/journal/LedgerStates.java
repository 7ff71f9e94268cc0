package io.millrace.storage.journal;

import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The states of ledgers, by the ledger's path. */
public final class LedgerStates {

    /** The order of one ledger's states in time. RESTORE and a recovery lower {@code consumed}, but raise the epoch. */
    public static final Comparator<LedgerState> ORDER = Comparator.comparingLong(LedgerState::epoch)
            .thenComparingLong(state -> state.counters().consumed());

    private static final RecordFormat FORMAT = new RecordFormat("MJLS", 1);

    private LedgerStates() {}

    /** The ledgers among these texts of znodes. */
    public static SortedMap<String, LedgerState> among(Map<String, String> texts) {
        SortedMap<String, LedgerState> states = new TreeMap<>();
        texts.forEach((path, text) -> {
            if (JournalPaths.isLedger(path)) {
                states.put(path, LedgerState.decode(text, path));
            }
        });
        return states;
    }

    /** Where the entry's commit has left its ledgers, if the entry records that. */
    static SortedMap<String, LedgerState> of(LogEntry entry) {
        SortedMap<String, LedgerState> states = new TreeMap<>();
        if (entry instanceof LogEntry.PartsAdded added) {
            added.scope()
                    .positions()
                    .forEach(position -> states.put(position.key().path(), of(position, added.token())));
        }
        return states;
    }

    /** Without an owner, gaps and former topics, which a position lacks. */
    public static LedgerState of(LedgerPosition position, String token) {
        return new LedgerState(position.topicId(), position.nextOffset(), position.leaderEpoch(), "", position.epoch(),
                position.counters(), List.of(), token, List.of(), position.shard());
    }

    /** Keeps the later state of each ledger. */
    public static void advance(Map<String, LedgerState> states, Map<String, LedgerState> others) {
        others.forEach(
                (path, state) -> states.merge(path, state, (old, next) -> ORDER.compare(next, old) > 0 ? next : old));
    }

    static byte[] encode(SortedMap<String, LedgerState> states) {
        return FORMAT.encode(out -> RecordFormat.writeMap(out, states, state -> out.text(state.encode())));
    }

    static SortedMap<String, LedgerState> decode(byte[] bytes) {
        return FORMAT.decode(bytes,
                in -> RecordFormat.readMap(in, () -> LedgerState.decode(in.text(), "in the journal")));
    }
}
