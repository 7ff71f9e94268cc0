package io.millrace.storage.cut;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znodes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a run of log entries says about the ledgers. Owned by one thread at a time. */
final class LedgerHistory {
    static final StoredAs<LedgerHistory, Sent> STORED_AS = new StoredAs<>(LedgerHistory.class, Sent.class,
            LedgerHistory::toSent, LedgerHistory::of);
    private static final int FIRST_LOOK_BACK = 256;

    /** @param txn that wrote it. Versions would not do: they begin again when ZooKeeper is recovered */
    record Step(LedgerPosition position, long txn) {}

    /** The form in which it goes to the coordinator. */
    record Sent(List<Step> latest, Map<TablePath, SortedSet<Long>> elsewhere, boolean lacksPositions) {}

    private final Map<LedgerKey, Step> latest = new LinkedHashMap<>();
    /** For other logs: the transactions whose positions only they have. */
    private final Map<TablePath, SortedSet<Long>> elsewhere = new TreeMap<>();
    private boolean lacksPositions;

    void note(IndexedEntry indexed) {
        if (indexed.entry() instanceof LogEntry.PartsAdded entry) {
            entry.scope().positions().forEach(position -> advance(new Step(position, indexed.txn())));
            entry.scope().positionsIn().ifPresent(log -> lookUp(log, indexed.txn()));
            lacksPositions |= entry.lacksPositions();
        }
    }

    private void advance(Step step) {
        latest.merge(step.position().key(), step, (old, next) -> next.txn() > old.txn() ? next : old);
    }

    private void lookUp(TablePath log, long txn) {
        elsewhere.computeIfAbsent(log, _ -> new TreeSet<>()).add(txn);
    }

    void addAll(LedgerHistory other) {
        addAll(other.toSent());
    }

    private void addAll(Sent other) {
        other.latest().forEach(this::advance);
        other.elsewhere().forEach((log, txns) -> txns.forEach(txn -> lookUp(log, txn)));
        lacksPositions |= other.lacksPositions();
    }

    /**
     * The last position of each ledger. Reads other logs where the entries refer to them.
     *
     * @throws RetriableException some positions are not known
     */
    Map<LedgerKey, Step> lastSteps(Znodes znodes) {
        if (lacksPositions) {
            throw new RetriableException(
                    "a block was committed without its offsets, by an older release or in a very large request");
        }
        elsewhere.forEach((log, txns) -> {
            try {
                takeFrom(new TableLog(znodes, log), txns);
            } catch (TableGoneException | LogTruncatedException e) {
                throw new RetriableException("the offsets of a block were in the log of " + log + ", and are gone", e);
            }
        });
        elsewhere.clear();
        return Map.copyOf(latest);
    }

    /** The entries are near the log's end, and their indexes are not known. */
    private void takeFrom(TableLog log, SortedSet<Long> txns) {
        long last = log.lastIndex().orElse(TableLog.START);
        long floor = log.firstKeptIndex() - 1;
        Set<Long> missing = new HashSet<>(txns);
        long from = last;
        for (long back = FIRST_LOOK_BACK; !missing.isEmpty(); back *= 4) {
            if (from <= floor) {
                throw new RetriableException("the offsets of a block were in a log that has been truncated");
            }
            from = Math.max(floor, last - back);
            for (IndexedEntry indexed : log.newReader().read(from, Math.clamp(last - from, 1, Integer.MAX_VALUE))) {
                if (indexed.entry() instanceof LogEntry.PartsAdded entry && !entry.scope().positions().isEmpty()
                        && missing.remove(indexed.txn())) {
                    note(indexed);
                }
            }
        }
    }

    private Sent toSent() {
        return new Sent(List.copyOf(latest.values()), elsewhere, lacksPositions);
    }

    private static LedgerHistory of(Sent sent) {
        LedgerHistory history = new LedgerHistory();
        history.addAll(sent);
        return history;
    }
}
