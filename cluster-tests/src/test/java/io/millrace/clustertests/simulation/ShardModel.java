package io.millrace.clustertests.simulation;

import io.millrace.clustertests.simulation.Violation.Kind;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Which rows the sharded tables must have, from what clients sent and from the transactions of ZooKeeper. One thread. */
final class ShardModel {
    private final List<TablePath> logs = new ArrayList<>();
    /** By token. */
    private final Map<String, List<Long>> sent = new HashMap<>();
    private final Set<String> committed = new HashSet<>();
    private final Set<String> refused = new HashSet<>();
    private final List<Long> rows = new ArrayList<>();
    private final Map<TablePath, Long> lastIndexes = new HashMap<>();
    private List<String> slots = List.of();
    private long entryCount;

    /** What the shards must show together at one moment. */
    record Moment(List<Long> rows, List<String> slots) {
        /** @param shown the ids of a table's rows, by shard */
        void require(ShardedTable table, Map<String, List<Long>> shown) {
            List<Long> all = shown.values().stream().flatMap(List::stream).sorted().toList();
            if (!all.equals(rows)) {
                throw new Violation(all.size() > rows.size() ? Kind.DUPLICATE : Kind.LOST_WRITE,
                        table + " shows " + shown + " instead of " + rows);
            }
            shown.forEach((shard, ids) -> {
                if (table == ShardedTable.PLACED
                        && !ids.stream().allMatch(id -> slots.get(ShardedTable.slotOf(id)).equals(shard))) {
                    throw new Violation(Kind.TORN_BLOCK, shard + " has the rows " + ids + "; the slots are " + slots);
                }
            });
        }
    }

    ShardModel(List<String> shards) {
        for (ShardedTable table : ShardedTable.values()) {
            shards.forEach(shard -> logs.add(table.path(shard)));
        }
    }

    List<TablePath> logs() {
        return logs;
    }

    Moment now() {
        return new Moment(rows.stream().sorted().toList(), slots);
    }

    long lastIndex(TablePath log) {
        return lastIndexes.getOrDefault(log, Long.MIN_VALUE);
    }

    long entryCount() {
        return entryCount;
    }

    /** An insert of these rows into both tables begins. */
    void sending(String token, List<Long> ids) {
        sent.put(token, ids);
    }

    void answered(String token, Oracle.Outcome outcome) {
        if (outcome == Oracle.Outcome.OK && !committed.contains(token)) {
            throw new Violation(Kind.LOST_WRITE, token + " was acknowledged, and is in no log");
        }
        if (outcome == Oracle.Outcome.FAILED) {
            refused.add(token);
            requireNotRefused(token);
        }
    }

    private void requireNotRefused(String token) {
        if (refused.contains(token) && committed.contains(token)) {
            throw new Violation(Kind.ABORTED_READ, "the client was told that " + token + " is not inserted, and it is");
        }
    }

    void applied(List<ZnodeOp> ops, List<String> paths) {
        Map<String, Long> insertedRows = new TreeMap<>();
        for (int i = 0; i < ops.size(); i++) {
            String path = paths.get(i);
            String text = switch (ops.get(i)) {
                case ZnodeOp.Create create -> create.text();
                case ZnodeOp.SetData set -> set.text();
                case ZnodeOp.Check _,ZnodeOp.Delete _ -> "";
            };
            if (!text.isEmpty() && path.equals(Placements.path(ShardedTable.PLACED.id()))) {
                slots = Placement.decode(text, path).slots();
            } else if (!text.isEmpty() && path.contains("/" + LogIndexes.ENTRY_PREFIX)) {
                logs.stream()
                        .filter(log -> path.startsWith(log.log() + "/"))
                        .forEach(log -> logged(log, path, LogEntryCodec.decode(text, path), insertedRows));
            }
        }
        insertedRows.forEach(this::inserted);
    }

    private void logged(TablePath log, String path, LogEntry entry, Map<String, Long> insertedRows) {
        entryCount++;
        lastIndexes.put(log, LogIndexes.parse(Auditor.generation(path.substring(log.path().length())), path));
        if (entry instanceof LogEntry.PartsAdded added && sent.containsKey(added.token())) {
            insertedRows.merge(added.token(), added.parts().stream().mapToLong(PartFact::rowCount).sum(), Long::sum);
        }
    }

    private void inserted(String token, long rowCount) {
        List<Long> ids = sent.get(token);
        if (rowCount != (long) ids.size() * ShardedTable.values().length) {
            throw new Violation(Kind.TORN_BLOCK, "one multi has " + rowCount + " rows of " + token + ", " + ids);
        }
        if (!committed.add(token)) {
            throw new Violation(Kind.DUPLICATE, token + " is committed twice");
        }
        requireNotRefused(token);
        rows.addAll(ids);
    }
}
