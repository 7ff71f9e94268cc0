package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.table.TruncationMark;
import io.millrace.coordination.znode.Znode;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.Intent;
import io.millrace.storage.journal.JournalPaths;
import io.millrace.storage.journal.ReplicaReport;
import io.millrace.storage.journal.TailPiece;
import io.millrace.storage.journal.ZnodeCopy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The report of one disk, or of the outdated ZooKeeper, which has no replicas and no intents.
 *
 * @param steps by the ledger's path: the blocks in its logs, and those that it has committed to its present cluster
 */
record DiskEvidence(DiskReport report, SortedMap<LogId, ReplicaReport> replicas, SortedMap<LogId, LogStretches> logs,
        Map<String, List<LedgerStep>> steps) {

    /** No node can have this name, so it is that of the outdated ZooKeeper. */
    private static final String TREE = "";
    private static final long RECENT_MS = 60_000;

    static DiskEvidence of(DiskReport report) {
        SortedMap<LogId, ReplicaReport> replicas = new TreeMap<>();
        SortedMap<LogId, LogStretches> logs = new TreeMap<>();
        for (ReplicaReport replica : report.replicas()) {
            LogStretches known = new LogStretches();
            replica.tail()
                    .stream()
                    .filter(piece -> !piece.isClone())
                    .forEach(piece -> known.add(piece.fromIndexExclusive(), piece.toIndex(), piece.entries()));
            replicas.put(LogId.of(replica), replica);
            logs.put(LogId.of(replica), known);
        }
        Optional<String> clusterId = report.znodeCopy().map(ZnodeCopy::clusterId);
        Stream<LogEntry> sent = report.intents()
                .stream()
                .filter(intent -> intent.isApplied() && clusterId.equals(Optional.of(intent.clusterId())))
                .flatMap(intent -> intent.entries().stream())
                .map(Intent.Entry::entry);
        return new DiskEvidence(report, replicas, logs, stepsIn(Stream.concat(entriesIn(logs), sent)));
    }

    /** @param tree by path */
    static DiskEvidence of(SortedMap<String, Znode> tree) {
        Map<LogId, SortedMap<Long, LogEntry>> entries = new HashMap<>();
        SortedMap<String, ZnodeCopy.Value> copies = new TreeMap<>();
        tree.forEach((path, znode) -> {
            JournalPaths.entryPath(path)
                    .ifPresent(at -> entries
                            .computeIfAbsent(new LogId(at.table(), at.incarnation()), _ -> new TreeMap<>())
                            .put(LogIndexes.parse(at.generation(), path), LogEntryCodec.decode(znode.text(), path)));
            if (JournalPaths.isCopied(path) && znode.ephemeralOwner() == 0) {
                copies.put(path, ZnodeCopy.Value.of(znode));
            }
        });
        SortedMap<LogId, LogStretches> logs = new TreeMap<>();
        entries.forEach((log, all) -> {
            Znode mark = tree.get(log.path().truncated());
            long firstKept = mark == null ? all.firstKey()
                    : TruncationMark.CODEC.parse(mark.text(), log.path().truncated()).firstKeptIndex();
            SortedMap<Long, LogEntry> kept = all.tailMap(firstKept);
            logs.computeIfAbsent(log, _ -> new LogStretches())
                    .add(firstKept - 1, kept.isEmpty() ? firstKept - 1 : kept.lastKey(), kept);
        });
        Optional<ZnodeCopy> znodeCopy = Optional.ofNullable(tree.get("/cluster/id"))
                .map(id -> new ZnodeCopy(Members.NEWEST_FORMAT.decode(id.text(), "/cluster/id").string("id"), List.of(),
                        0,
                        List.of(),
                        copies, new TreeMap<>()));
        return new DiskEvidence(new DiskReport(TREE, "", List.of(), List.of(), new TreeMap<>(), znodeCopy),
                new TreeMap<>(),
                logs, stepsIn(entriesIn(logs)));
    }

    private static Stream<LogEntry> entriesIn(Map<LogId, LogStretches> logs) {
        return logs.values().stream().flatMap(log -> log.entries().values().stream());
    }

    private static Map<String, List<LedgerStep>> stepsIn(Stream<LogEntry> entries) {
        return entries.flatMap(LedgerStep::of)
                .distinct()
                .collect(Collectors.groupingBy(LedgerStep::ledger));
    }

    String node() {
        return report.node();
    }

    boolean isTree() {
        return node().equals(TREE);
    }

    Stream<LogEntry> entries() {
        return entriesIn(logs);
    }

    /** The states from which ledgers started anew, by path. */
    Stream<Map.Entry<String, LedgerState>> beginnings() {
        Stream<Map<String, LedgerState>> written = Stream.concat(report.znodeCopy().map(ZnodeCopy::ledgers).stream(),
                report.intents().stream().filter(Intent::isApplied).map(Intent::ledgers));
        return Stream.concat(
                report.znodeCopy().stream().flatMap(znodeCopy -> znodeCopy.beginnings().entrySet().stream()),
                written.flatMap(states -> states.entrySet().stream())
                        .filter(each -> each.getValue().isRestored()));
    }

    /** The disk still has all intents that it wrote after this time. */
    long mayBeTrimmedUntilMs() {
        long copiedAtMs = report.znodeCopy().map(ZnodeCopy::takenAtMs).orElse(0L);
        // A part is prepared a moment before its intent, so a recent one must not count as older than the journal.
        return Math.min(recordTimesMs().min().orElse(copiedAtMs), copiedAtMs - RECENT_MS);
    }

    /** When it last wrote to its journal. */
    long lastActiveAtMs() {
        return recordTimesMs().max().orElse(0);
    }

    private LongStream recordTimesMs() {
        return LongStream.concat(report.intents().stream().mapToLong(Intent::atMs),
                replicas.values().stream().flatMap(replica -> replica.tail().stream()).mapToLong(TailPiece::atMs));
    }
}
