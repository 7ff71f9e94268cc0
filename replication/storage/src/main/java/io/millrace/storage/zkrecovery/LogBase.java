package io.millrace.storage.zkrecovery;

import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.storage.journal.ReplicaReport;
import io.millrace.storage.journal.TailPiece;
import io.millrace.storage.journal.ZnodeCopy;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Step 2: the replica that one log continues from, and all that its side knows of that log. Read by one thread. */
final class LogBase {

    private final LogId id;
    private final DiskEvidence disk;
    private final ReplicaReport replica;
    /** The disks whose replicas share the base's history; it is one of them. */
    private final List<DiskEvidence> agreeing = new ArrayList<>();
    private final List<DiskEvidence> diverging = new ArrayList<>();
    private final LogStretches known = new LogStretches();
    private final Map<PartId, PartFact> partSet = new HashMap<>();
    private final Map<String, List<Long>> indexesByToken = new HashMap<>();
    /** By part: an index below that of any entry which names it. */
    private final Map<PartId, Long> prepared = new HashMap<>();
    private final Set<PartId> onSomeDisk = new HashSet<>();
    private final boolean isAccountedFor;

    static SortedMap<LogId, LogBase> allOf(HistorySides sides) {
        SortedMap<LogId, LogBase> bases = new TreeMap<>();
        Stream.concat(sides.kept().stream(), sides.forked().stream())
                .flatMap(disk -> disk.replicas().keySet().stream())
                .forEach(id -> bases.computeIfAbsent(id, _ -> new LogBase(id, sides)));
        return bases;
    }

    private LogBase(LogId id, HistorySides sides) {
        this.id = id;
        List<DiskEvidence> kept = sides.kept().stream().filter(each -> each.replicas().containsKey(id)).toList();
        List<DiskEvidence> forked = sides.forked().stream().filter(each -> each.replicas().containsKey(id)).toList();
        boolean isKept = forked.isEmpty() || canGoOn(kept, sides);
        this.disk = Collections.max(isKept ? kept : forked,
                Comparator.<DiskEvidence> comparingLong(each -> replicaOn(each).appliedIndex())
                        .thenComparingLong(each -> replicaOn(each).parts()
                                .stream()
                                .filter(part -> part.state() == PartState.LOCAL)
                                .count())
                        .thenComparing(DiskEvidence::node, Comparator.reverseOrder()));
        this.replica = replicaOn(disk);
        known.addAll(logOn(disk));
        if (isKept) {
            sides.kept()
                    .stream()
                    .filter(each -> each.logs().containsKey(id))
                    .forEach(each -> known.addAll(logOn(each)));
        }
        agreeing.addAll(kept);
        for (DiskEvidence each : forked) {
            long applied = replicaOn(each).appliedIndex();
            boolean agrees = applied == TableLog.START
                    || (applied <= index() && known.firstDifference(logOn(each)).isEmpty()
                            && (known.lastShared(logOn(each)) == applied
                                    || replicaOn(each).stateHash().equals(replica.stateHash())));
            (agrees ? agreeing : diverging).add(each);
        }
        known.entries()
                .forEach((index, entry) -> indexesByToken.computeIfAbsent(entry.token(), _ -> new ArrayList<>())
                        .add(index));
        replica.parts()
                .stream()
                .filter(part -> part.state() == PartState.LOCAL || part.state() == PartState.KNOWN)
                .forEach(part -> partSet.put(part.partId(), part.fact()));
        agreeing.forEach(each -> noteParts(replicaOn(each)));
        this.isAccountedFor = findAccountedFor();
    }

    /** False if the replicas are empty, as new ones are, or if their own side's log no longer reaches back to them. */
    private boolean canGoOn(List<DiskEvidence> kept, HistorySides sides) {
        long applied = kept.stream().mapToLong(each -> replicaOn(each).appliedIndex()).max().orElse(TableLog.START);
        return kept.stream().anyMatch(each -> applied != TableLog.START || !replicaOn(each).parts().isEmpty())
                && sides.kept()
                        .stream()
                        .filter(each -> each.isTree() && each.logs().containsKey(id))
                        .allMatch(tree -> logOn(tree).covers(applied, logOn(tree).lastIndex()));
    }

    private void noteParts(ReplicaReport of) {
        for (PartRecord part : of.parts()) {
            if (part.state().hasBytes()) {
                onSomeDisk.add(part.partId());
            }
            if (part.state() == PartState.PREPARED) {
                prepared.merge(part.partId(), appliedBefore(of, clone -> clone.preparedParts().contains(part.partId())),
                        Math::max);
            }
        }
    }

    /** How far the replica has applied entry by entry, before any of these clones. */
    private static long appliedBefore(ReplicaReport of, Predicate<TailPiece> isSkipping) {
        return of.tail()
                .stream()
                .filter(TailPiece::isClone)
                .filter(isSkipping)
                .mapToLong(TailPiece::fromIndexExclusive)
                .min()
                .orElse(of.appliedIndex());
    }

    ReplicaReport replicaOn(DiskEvidence of) {
        return Objects.requireNonNull(of.replicas().get(id));
    }

    private LogStretches logOn(DiskEvidence of) {
        return Objects.requireNonNull(of.logs().get(id));
    }

    LogId id() {
        return id;
    }

    String node() {
        return disk.node();
    }

    ReplicaReport replica() {
        return replica;
    }

    long index() {
        return replica.appliedIndex();
    }

    /** Entries above the base's index are those that the outdated ZooKeeper has. */
    LogStretches known() {
        return known;
    }

    List<DiskEvidence> agreeing() {
        return agreeing;
    }

    List<DiskEvidence> diverging() {
        return diverging;
    }

    long lastSharedWith(DiskEvidence other) {
        return Math.min(index(), known.lastShared(logOn(other)));
    }

    Map<PartId, PartFact> partSet() {
        return partSet;
    }

    /**
     * Whether the base has discarded the journal of a fork, and nobody has the entries with which that recovery began this log. They may
     * have taken blocks back. The last of them has the cluster's id as its token.
     */
    boolean hasLostItsPlan() {
        return disk.report()
                .intents()
                .stream()
                .anyMatch(intent -> intent.isNoteOfFork() && indexesOf(intent.clusterId()).isEmpty());
    }

    /** Of the known entries with this token, in order. */
    List<Long> indexesOf(String token) {
        return indexesByToken.getOrDefault(token, List.of());
    }

    /** A cold part is on its disk whether a node has its tail or not. */
    boolean isOnSomeDisk(PartFact part) {
        return part.isCold() || onSomeDisk.contains(part.partId());
    }

    /**
     * By token: the inserted parts that are prepared on some disk, and that the base has certainly not applied, as the entries that would add
     * them.
     */
    SortedMap<String, List<LogEntry.PartsAdded>> preparedEntries() {
        SortedMap<String, List<LogEntry.PartsAdded>> found = new TreeMap<>();
        for (DiskEvidence holder : agreeing) {
            ReplicaReport own = replicaOn(holder);
            own.parts()
                    .stream()
                    .filter(part -> part.state() == PartState.PREPARED
                            && part.fact().minBlock() == PartFact.OWN_LOG_INDEX
                            && !part.token().isEmpty() && indexesOf(part.token()).isEmpty()
                            && !partSet.containsKey(part.partId()) && hasNotReached(part.partId()))
                    .sorted(Comparator.comparingLong(PartRecord::changedAtMs))
                    .collect(Collectors.groupingBy(PartRecord::token,
                            Collectors.mapping(PartRecord::fact, Collectors.toList())))
                    // A participant that the writer abandoned may have some of the same rows.
                    .forEach((token, parts) -> found.merge(token,
                            LogEntry.PartsAdded.inTurns(token, own.replica(), parts),
                            (a, b) -> rows(b) > rows(a) ? b : a));
        }
        return found;
    }

    private static long rows(List<LogEntry.PartsAdded> entries) {
        return entries.stream().flatMap(entry -> entry.parts().stream()).mapToLong(PartFact::rowCount).sum();
    }

    /** Whether the base has certainly not applied an entry that adds this part, given that no known entry does. */
    boolean hasNotReached(PartId part) {
        Long below = prepared.get(part);
        return below != null && known.covers(below, index());
    }

    /** The same for an entry that this node sent at that time: its own tail is trimmed no sooner than its intent. */
    boolean hasNotReached(String writer, long sentAtMs) {
        return agreeing.stream()
                .filter(each -> each.node().equals(writer))
                .anyMatch(each -> known.covers(appliedBefore(replicaOn(each), clone -> clone.atMs() >= sentAtMs),
                        index()));
    }

    /** Whether each block that the base has applied is known with its ledgers, or is under a floor. */
    boolean isAccountedFor() {
        return isAccountedFor;
    }

    private boolean findAccountedFor() {
        boolean hasUntoldBlocks = known.entries()
                .values()
                .stream()
                .anyMatch(entry -> entry instanceof LogEntry.PartsAdded added && added.lacksPositions());
        return !hasUntoldBlocks && agreeing.stream().anyMatch(each -> {
            ReplicaReport own = replicaOn(each);
            long reached = own.tail().isEmpty() ? own.appliedIndex() : own.tail().getFirst().fromIndexExclusive();
            return each.report().znodeCopy().filter(znodeCopy -> !hasUnnotedBlocks(own, znodeCopy)).isPresent()
                    && known.covers(reached, index());
        });
    }

    /** A log tail stays until the znode copy is newer, so a later part without one came after a downgrade to a release without a journal. */
    private static boolean hasUnnotedBlocks(ReplicaReport own, ZnodeCopy znodeCopy) {
        return own.tail().isEmpty() && own.parts()
                .stream()
                .anyMatch(part -> part.state() != PartState.PREPARED
                        && part.changedAtMs() > znodeCopy.takenAtMs() && !part.fact().sourceRanges().isEmpty());
    }
}
