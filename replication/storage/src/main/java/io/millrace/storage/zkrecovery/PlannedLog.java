package io.millrace.storage.zkrecovery;

import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.znode.Znode;
import io.millrace.storage.journal.JournalPaths;
import io.millrace.storage.journal.LedgerStates;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Step 4: how one log continues. Filled, then asked once, by the planner's thread. */
final class PlannedLog {

    private record Missing(KnownCommit commit, KnownCommit.Entry entry) {}

    private final LogBase log;
    private final PlanLines lines;
    private final List<Missing> missing = new ArrayList<>();
    private final List<LogEntry> takingBack = new ArrayList<>();
    private final List<KnownCommit> commits = new ArrayList<>();

    PlannedLog(LogBase log, PlanLines lines) {
        this.log = log;
        this.lines = lines;
    }

    /** A kept commit that has entries here. */
    void keep(KnownCommit commit) {
        commits.add(commit);
        commit.missing()
                .stream()
                .filter(each -> each.log().id().equals(log.id()))
                .forEach(each -> missing.add(new Missing(commit, each)));
    }

    void takeBack(KnownCommit.Entry applied) {
        if (applied.newParts().stream().anyMatch(part -> log.partSet().containsKey(part.partId()))) {
            takingBack.add(CommitSelection.takingBack(applied));
        }
    }

    /**
     * @param tree      the outdated ZooKeeper, if its history is continued
     * @param isInDoubt whether a prepared part may have been acknowledged
     */
    ZkRecoveryPlan.Log plan(SortedMap<String, Znode> tree, BiPredicate<LogBase, PartRecord> isInDoubt) {
        List<LogEntry> entries = Stream.concat(takingBack.stream(), renumberable(inOrder()).stream()).toList();
        SortedMap<String, Long> forks = new TreeMap<>();
        log.diverging().forEach(disk -> forks.put(disk.node(), log.lastSharedWith(disk)));
        Set<PartId> named = new HashSet<>(log.partSet().keySet());
        missing.forEach(each -> each.entry().newParts().forEach(part -> named.add(part.partId())));
        SortedMap<String, List<PartId>> detached = new TreeMap<>();
        log.diverging()
                .forEach(disk -> detach(disk,
                        part -> !named.contains(part.partId()) && (part.state() == PartState.PREPARED
                                || part.fact().maxBlock() > forks.getOrDefault(disk.node(), TableLog.START))
                                && !isOnlyFromKafka(part.fact()),
                        detached));
        log.agreeing()
                .forEach(disk -> detach(disk,
                        part -> part.state() == PartState.PREPARED && !named.contains(part.partId())
                                && part.fact().level() == 0 && log.indexesOf(part.token()).isEmpty()
                                && isInDoubt.test(log, part),
                        detached));
        long lacked = log.partSet().values().stream().filter(part -> !log.isOnSomeDisk(part)).count()
                + missing.stream()
                        .filter(each -> !each.entry().isOnDisks())
                        .mapToLong(each -> each.entry().newParts().size())
                        .sum();
        lines.tell("Table " + lines.table(log) + " goes on from node " + log.node() + " with "
                + PlanLines.count(log.partSet().size(), "part")
                + (entries.isEmpty() ? ""
                        : " and " + entries.size() + (entries.size() == 1 ? " log entry" : " log entries")
                                + " that no replica had applied")
                + (lacked == 0 ? ""
                        : ". " + lacked + (lacked == 1 ? " part is" : " parts are")
                                + " on no disk. Such parts will be made again from their sources or from Kafka if they can be"));
        return new ZkRecoveryPlan.Log(log.replica().tableId(), log.id().path(), log.node(), log.index(),
                log.replica().stateHash(), entries,
                blockHashes(tree, entries), forks, detached);
    }

    /** A merged part may have rows of INSERTs besides. */
    private static boolean isOnlyFromKafka(PartFact part) {
        return part.level() == 0 && !part.sourceRanges().isEmpty();
    }

    private void detach(DiskEvidence disk, Predicate<PartRecord> isWanted, Map<String, List<PartId>> detached) {
        List<PartRecord> parts = log.replicaOn(disk)
                .parts()
                .stream()
                .filter(part -> part.state().hasBytes())
                .filter(part -> part.state() != PartState.PREPARED || !part.isMovedCopy())
                .filter(isWanted)
                .toList();
        if (!parts.isEmpty()) {
            detached.put(disk.node(), parts.stream().map(PartRecord::partId).toList());
            lines.warn("Node " + disk.node() + " detaches " + PlanLines.count(parts.size(), "part") + " of "
                    + lines.table(log) + " with "
                    + PlanLines.count(parts.stream().mapToLong(part -> part.fact().rowCount()).sum(), "row")
                    + ". The table may have some of these rows, or get them from Kafka, so look at them before you attach them");
        }
    }

    /** The order of the old log. An entry whose index is not known is placed by its time, but never past a block of the same ledger. */
    private List<KnownCommit.Entry> inOrder() {
        List<Missing> order = missing.stream()
                .filter(each -> each.entry().index().isPresent())
                .sorted(Comparator.comparingLong(each -> each.entry().index().getAsLong()))
                .collect(Collectors.toCollection(ArrayList::new));
        for (Missing next : missing.stream().filter(each -> each.entry().index().isEmpty()).toList()) {
            int at = order.size();
            while (at > 0 && !order.get(at - 1).commit().equals(next.commit())
                    && order.get(at - 1).commit().sentAtMs() > next.commit().sentAtMs()) {
                at--;
            }
            for (int i = 0; i < order.size(); i++) {
                KnownCommit other = order.get(i).commit();
                at = other.equals(next.commit()) || precedes(other, next.commit()) ? Math.max(at, i + 1)
                        : precedes(next.commit(), other) ? Math.min(at, i) : at;
            }
            order.add(at, next);
        }
        return order.stream().map(Missing::entry).toList();
    }

    private static boolean precedes(KnownCommit first, KnownCommit second) {
        return first.steps()
                .stream()
                .anyMatch(a -> second.steps()
                        .stream()
                        .anyMatch(b -> a.ledger().equals(b.ledger())
                                && LedgerStates.ORDER.compare(a.after(), b.after()) < 0));
    }

    /**
     * Entries get new indexes, so they must not name old ones above the base's. Only those of a replica that had applied more, and is
     * lost, do. Its merges and its steps of mutations are done again.
     */
    private List<LogEntry> renumberable(List<KnownCommit.Entry> ordered) {
        Map<PartId, List<PartId>> sourcesOfSkipped = new HashMap<>();
        Function<List<PartId>, List<PartId>> resolved = parts -> parts.stream()
                .flatMap(part -> sourcesOfSkipped.getOrDefault(part, List.of(part)).stream())
                .toList();
        List<LogEntry> entries = new ArrayList<>();
        for (KnownCommit.Entry each : ordered) {
            switch (each.entry()) {
                case LogEntry.PartsReplaced merge when merge.results().getLast().mutatedUpTo() > log.index()
                        || merge.sources().stream().anyMatch(sourcesOfSkipped::containsKey) -> {
                    // Of several results none has all rows of a source, so its drop must take none along.
                    boolean isDivided = merge.results().size() > 1;
                    List<PartId> sources = isDivided ? List.of() : resolved.apply(merge.sources());
                    merge.results().forEach(result -> sourcesOfSkipped.put(result.partId(), sources));
                    if (merge.isOverwrite()) {
                        lines.warn("Table partition " + merge.result().tablePartition() + " of " + lines.table(log)
                                + " has its rows from before a REPROCESS or REPLACE PARTITION again"
                                + (isDivided ? ", even if they were dropped since" : ""));
                    }
                }
                case LogEntry.PartsDropped drop -> entries.add(new LogEntry.PartsDropped(drop.token(), drop.replica(),
                        resolved.apply(drop.parts()), drop.reason()));
                case LogEntry.MutationChanged changed when namesLaterMutation(changed.event()) -> {
                    if (changed.event() instanceof MutationEvent.Killed) {
                        lines.warn("A mutation of " + lines.table(log) + " that was killed runs again");
                    }
                }
                case LogEntry any -> entries.add(any);
            }
        }
        return entries;
    }

    private boolean namesLaterMutation(MutationEvent event) {
        return switch (event) {
            case MutationEvent.Submitted _ -> false;
            case MutationEvent.Unchanged unchanged -> unchanged.dataVersion() > log.index();
            case MutationEvent.Failed failed -> failed.id() > log.index();
            case MutationEvent.Killed killed -> killed.id() > log.index();
            case MutationEvent.Purged purged -> purged.ids().stream().anyMatch(id -> id > log.index());
        };
    }

    /** Only of blocks whose rows are all there: a hash without its rows would swallow the INSERT that brings them back. */
    private SequencedMap<String, String> blockHashes(SortedMap<String, Znode> tree, List<LogEntry> appended) {
        SequencedMap<String, String> hashes = new LinkedHashMap<>();
        String parent = log.id().path().blocks() + "/";
        long lastRemoval = appended.stream().anyMatch(PlannedLog::removesRows) ? Long.MAX_VALUE
                : log.known()
                        .entries()
                        .descendingMap()
                        .entrySet()
                        .stream()
                        .filter(each -> removesRows(each.getValue()))
                        .mapToLong(Map.Entry::getKey)
                        .findFirst()
                        .orElse(TableLog.START);
        OptionalLong lastInTree = below(tree, log.id().path().log() + "/" + log.id().incarnation() + "-").keySet()
                .stream()
                .flatMapToLong(path -> JournalPaths.entryPath(path)
                        .stream()
                        .mapToLong(at -> LogIndexes.parse(at.generation(), path)))
                .max();
        // The hashes of a drop are deleted just after it, so one at the very end may still have them.
        if (lastInTree.isPresent() && lastRemoval < lastInTree.getAsLong()
                && log.known().covers(lastInTree.getAsLong(), log.index())) {
            below(tree, parent).entrySet()
                    .stream()
                    .sorted(Comparator.comparingLong(each -> each.getValue().writtenTxn()))
                    .forEach(each -> hashes.put(each.getKey(), each.getValue().text()));
        }
        Set<PartId> dropped = appended.stream()
                .flatMap(entry -> entry instanceof LogEntry.PartsDropped drop ? drop.parts().stream() : Stream.empty())
                .collect(Collectors.toSet());
        Map<String, NavigableMap<Long, Long>> blocks = new HashMap<>();
        log.partSet()
                .values()
                .stream()
                .filter(part -> !dropped.contains(part.partId())
                        && (part.level() > 0 || log.isOnSomeDisk(part)))
                .forEach(part -> blocks.computeIfAbsent(part.tablePartition(), _ -> new TreeMap<>())
                        .put(part.minBlock(), part.maxBlock()));
        if (appended.stream().noneMatch(LogEntry.SwapMark.class::isInstance)) {
            commits.stream()
                    .sorted(Comparator.comparingLong(this::placeOf))
                    .forEach(commit -> addHashes(commit, blocks, hashes));
        }
        return hashes;
    }

    private long placeOf(KnownCommit commit) {
        return log.indexesOf(commit.token()).stream().findFirst().orElse(Long.MAX_VALUE);
    }

    /** @param blocks by table partition: the last block number of each part, by its first */
    private void addHashes(KnownCommit commit, Map<String, NavigableMap<Long, Long>> blocks,
            SequencedMap<String, String> hashes) {
        String parent = log.id().path().blocks() + "/";
        Predicate<KnownCommit.Entry> isHere = each -> each.log().id().equals(log.id());
        boolean hasAllRows = commit.entries().anyMatch(isHere)
                && commit.applied().stream().filter(isHere).allMatch(each -> each.newParts().stream().allMatch(part -> {
                    long block = each.index().orElse(TableLog.START);
                    var around = blocks.getOrDefault(part.tablePartition(), Collections.emptyNavigableMap())
                            .floorEntry(block);
                    return around != null && around.getValue() >= block;
                }));
        if (hasAllRows) {
            commit.entries().filter(isHere).forEach(each -> {
                if (each.entry() instanceof LogEntry.PartsAdded added) {
                    added.blockHash().ifPresent(hash -> hashes.putLast(parent + hash, BlockRecord.of(added).encode()));
                }
            });
            commit.intents().forEach(intent -> below(intent.written(), parent).forEach(hashes::putLast));
        }
    }

    private static boolean removesRows(LogEntry entry) {
        return entry instanceof LogEntry.PartsDropped drop ? !drop.parts().isEmpty()
                : entry instanceof LogEntry.SwapMark || entry instanceof LogEntry.PartLost
                        || (entry instanceof LogEntry.PartsReplaced replaced && replaced.isOverwrite());
    }

    static <T> SortedMap<String, T> below(SortedMap<String, T> znodes, String prefix) {
        return znodes.subMap(prefix, prefix + Character.MAX_VALUE);
    }
}
