package io.millrace.storage.partition;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PendingSwap;
import io.millrace.storage.table.TableStorage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The parts of many blocks, for one transaction that the caller sends. Closing removes those that are not in a log. Owned by one thread. */
public final class StagedParts implements AutoCloseable {
    private final ReplicaContext context;
    private final String token;
    private final Map<TableReplica, List<LogEntry.PartsAdded>> added = new LinkedHashMap<>();
    private final Set<TableReplica> swapped = new HashSet<>();
    private boolean mayBeLogged;

    public StagedParts(ReplicaContext context) {
        this.context = context;
        this.token = context.partIds().get().toString();
    }

    /** The staged rows replace all rows of this table, even if there are none. */
    public void swap(TableReplica table) {
        swapped.add(table);
        added.putIfAbsent(table, new ArrayList<>());
    }

    /** Writes parts that nobody sees yet. They are never deduplicated. */
    public void add(TableReplica table, InsertRows rows) {
        List<PartFact> parts = rows.block().rowCount() == 0 ? List.of() : table.storage().prepare(token, rows);
        if (!parts.isEmpty()) {
            added.computeIfAbsent(table, _ -> new ArrayList<>())
                    .add(LogEntry.PartsAdded.of(token, table.replica(), parts));
        }
    }

    /**
     * The operations that commit the parts. Ask before each try, from {@link FencedWrite#ops}.
     *
     * @throws RetriableException a table cannot take rows now
     */
    public List<ZnodeOp> plan() {
        List<ZnodeOp> ops = added.keySet()
                .stream()
                .flatMap(table -> entriesOf(table).plan(context.znodes(), true).stream())
                .toList();
        mayBeLogged = true;
        return ops;
    }

    private JointCommit.Entries entriesOf(TableReplica table) {
        ReplicaPhase phase = table.view().phase();
        if (phase != ReplicaPhase.FOLLOWING) { // a closed table has given up its prepared parts
            throw new RetriableException("the replica of " + table.path() + " is " + phase);
        }
        List<LogEntry> entries = List.copyOf(added.getOrDefault(table, List.of()));
        return swapped.contains(table)
                ? swapOf(context.znodes(), table.path(), table.tableId(),
                        new LogEntry.SwapMark(token, table.replica(), false), entries)
                : new JointCommit.Entries(table.path(), table.tableId(), Map.of(), entries);
    }

    /** The entries that replace all rows of a log, in any shard. */
    public static JointCommit.Entries swapOf(Znodes znodes, TablePath log, UUID tableId, LogEntry.SwapMark start,
            List<LogEntry> added) {
        List<LogEntry> entries = new ArrayList<>(added);
        entries.addFirst(start);
        entries.addLast(new LogEntry.SwapMark(start.token(), start.replica(), true));
        // Handovers check the version of the mutations, so they choose their parts again. A late merge is ignored.
        Map<String, Integer> versions = new HashMap<>();
        for (String name : List.of(TableStorage.MUTATIONS, PendingSwap.STRUCTURE)) {
            versions.put(name, new Tables(znodes).structureVersion(log, name));
        }
        return new JointCommit.Entries(log, tableId, versions, entries);
    }

    /** After the commit: waits until this node has applied it, at most until the deadline. */
    public void awaitVisible(Deadline deadline) {
        added.keySet().forEach(table -> table.awaitApplied(table.changes().endOfLog(), deadline));
    }

    @Override
    public void close() {
        added.forEach((table, entries) -> {
            List<PartId> parts = entries.stream()
                    .flatMap(entry -> entry.parts().stream())
                    .map(PartFact::partId)
                    .toList();
            if (mayBeLogged) {
                table.changes().settleLater(parts);
            } else {
                table.changes().discard(parts);
            }
        });
        added.clear();
    }
}
