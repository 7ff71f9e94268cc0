package io.millrace.storage.cut;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.journal.LedgerStates;
import io.millrace.storage.journal.TailPiece;
import io.millrace.storage.journal.ZnodeCopy;
import io.millrace.storage.store.PartStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The offsets that fit some tables of one disk, by its journal, for a node without ZooKeeper. A ledger is placed after the last commit that
 * one of these tables has applied. Immutable.
 */
public final class DiskOffsets {
    /** Why nothing is known. */
    private final Optional<String> obstacle;
    private final Map<String, LedgerState> states = new TreeMap<>();
    /** By table, then by the ledger's path: after the last commit that the table has. */
    private final Map<UUID, Map<String, LedgerState>> reached = new HashMap<>();
    /** By the ledger's path: after commits that wrote more logs than have them here. */
    private final Map<String, List<LedgerState>> partial = new HashMap<>();
    /** Tables with a commit whose positions are in no log of this disk. */
    private final Set<UUID> unplaced = new HashSet<>();

    /** The entries of one transaction. */
    private static final class Commit {
        private final Set<UUID> tables = new HashSet<>();
        private List<LedgerPosition> positions = List.of();
        private int logCount;
    }

    public static DiskOffsets read(PartStore store, Set<UUID> tables) {
        Journal journal = new Journal(store);
        try {
            return new DiskOffsets(journal.records().tails(), journal.floor(), journal.znodeCopy(), tables);
        } catch (CorruptionException e) { // the rows must be saved all the same
            return new DiskOffsets("the journal is damaged: " + e.getMessage());
        }
    }

    private DiskOffsets(String obstacle) {
        this.obstacle = Optional.of(obstacle);
    }

    DiskOffsets(List<TailPiece> tails, Map<String, LedgerState> floor, Optional<ZnodeCopy> znodeCopy,
            Set<UUID> tables) {
        obstacle = znodeCopy.isPresent() ? Optional.empty() : Optional.of("this node has kept no journal yet");
        commitsIn(tails).forEach(this::note);
        states.putAll(floor);
        tables.forEach(table -> LedgerStates.advance(states, reached.getOrDefault(table, Map.of())));
        znodeCopy.ifPresent(copy -> {
            LedgerStates.advance(states, copy.beginnings());
            copy.ledgers().forEach((path, seen) -> states.merge(path, seen, DiskOffsets::laterWithoutRows));
        });
    }

    private static Map<String, Commit> commitsIn(List<TailPiece> tails) {
        Map<String, Commit> commits = new HashMap<>();
        for (TailPiece piece : tails) {
            for (LogEntry entry : piece.entries().values()) {
                if (entry instanceof LogEntry.PartsAdded added && added.scope().hasLedgers()) {
                    Commit commit = commits.computeIfAbsent(added.token(), _ -> new Commit());
                    commit.tables.add(piece.tableId());
                    commit.logCount = added.scope().logCount();
                    commit.positions = commit.positions.isEmpty() ? added.scope().positions() : commit.positions;
                }
            }
        }
        return commits;
    }

    private void note(String token, Commit commit) {
        if (commit.positions.isEmpty()) {
            unplaced.addAll(commit.tables);
        }
        Map<String, LedgerState> after = new HashMap<>();
        commit.positions.forEach(position -> after.put(position.key().path(), LedgerStates.of(position, token)));
        commit.tables
                .forEach(table -> LedgerStates.advance(reached.computeIfAbsent(table, _ -> new HashMap<>()), after));
        if (commit.tables.size() < commit.logCount) {
            after.forEach((path, state) -> partial.computeIfAbsent(path, _ -> new ArrayList<>()).add(state));
        }
    }

    /** The znode copy may be ahead by a seek, a gap or blocks without rows. If it is ahead by rows, the tables may lack them. */
    private static LedgerState laterWithoutRows(LedgerState known, LedgerState seen) {
        return LedgerStates.ORDER.compare(seen, known) >= 0 && seen.counters().stored() == known.counters().stored()
                ? seen
                : known;
    }

    /** All ledgers that the disk knows of. */
    public Map<LedgerKey, LedgerState> ledgers() {
        Map<LedgerKey, LedgerState> ledgers = new LinkedHashMap<>();
        states.forEach((path, state) -> ledgers.put(LedgerKey.ofPath(path), state));
        return ledgers;
    }

    /**
     * @param table   one of those that the offsets were read for
     * @param parts   of its part set
     * @param feeding the ledgers whose messages may reach it
     */
    public TableOffsets of(UUID table, List<PartFact> parts, Predicate<LedgerKey> feeding) {
        if (obstacle.isPresent()) {
            return TableOffsets.unknown(obstacle.get());
        }
        Map<List<Object>, Long> stored = new HashMap<>();
        parts.stream()
                .flatMap(part -> part.sourceRanges().stream())
                .forEach(range -> stored.merge(List.of(range.topic(), range.topicId(), range.topicPartition()),
                        range.endOffsetExclusive(), Math::max));
        Map<LedgerKey, LedgerState> ledgers = ledgers();
        ledgers.keySet().removeIf(feeding.negate());
        List<String> doubts = new ArrayList<>();
        if (unplaced.contains(table)) {
            doubts.add(
                    "The offsets of some blocks were logged only in another shard, so their messages may be read again");
        }
        List<String> behind = new ArrayList<>();
        List<String> ahead = new ArrayList<>();
        ledgers.forEach((key, state) -> {
            long end = stored.getOrDefault(List.of(key.topic(), state.topicId(), key.topicPartition()), 0L);
            if (end > state.nextOffset()) {
                behind.add(key + " before " + end + " instead of " + state.nextOffset());
            } else if (mayLackBlock(table, key.path(), state)) {
                ahead.add(key + " before offset " + state.nextOffset());
            }
        });
        DiskGaps.listed(behind)
                .ifPresent(which -> doubts.add("The table has rows of messages that will be read again: " + which));
        DiskGaps.listed(ahead).ifPresent(which -> doubts.add("The table may lack the last blocks of " + which));
        return new TableOffsets(ledgers, doubts, unplaced.contains(table) || !behind.isEmpty());
    }

    private boolean mayLackBlock(UUID table, String path, LedgerState state) {
        LedgerState own = reached.getOrDefault(table, Map.of()).get(path);
        return partial.getOrDefault(path, List.of())
                .stream()
                .anyMatch(after -> LedgerStates.ORDER.compare(after, state) <= 0
                        && (own == null || LedgerStates.ORDER.compare(after, own) > 0));
    }
}
