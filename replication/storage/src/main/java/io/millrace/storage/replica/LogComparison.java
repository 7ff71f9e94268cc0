package io.millrace.storage.replica;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogTail;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.store.PartRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Whether the table's log in ZooKeeper is the one that this replica has applied. If it is not, the replica would skip the new entries up
 * to its applied index. It is not enough that the log is long enough: other nodes may have written to it since it was restored. Any thread.
 */
final class LogComparison {
    /** Nearly always the last entry decides. */
    private static final int FEW_ENTRIES = 1;
    private static final int MANY_ENTRIES = 100;

    private final ReplicaSpec spec;
    private final Znodes znodes;
    private final AppliedState state;
    private final AtomicLong committedIndex = new AtomicLong(TableLog.START);

    enum Verdict {
        SAME, OTHER, UNDECIDED
    }

    LogComparison(ReplicaSpec spec, Znodes znodes, AppliedState state) {
        this.spec = spec;
        this.znodes = znodes;
        this.state = state;
    }

    /** This process has logged an insert, which may be acknowledged before it is applied. */
    void committed(long logIndex) {
        committedIndex.accumulateAndGet(logIndex, Math::max);
    }

    /** Whether entries were applied here, but the path has no table now, or another one. */
    boolean isTableMissing() {
        long applied = state.progress().appliedIndex();
        return applied != TableLog.START && read(applied, FEW_ENTRIES) instanceof LogTail.NoTable;
    }

    /**
     * How the log differs; empty if it does not, or is missing, as that of a dropped table is.
     *
     * @throws RetriableException not known now
     */
    Optional<String> difference() {
        return lostCommit().or(this::ofApplied);
    }

    /** The part of {@link #difference} that is about inserts which are not applied yet. */
    Optional<String> lostCommit() {
        long committed = committedIndex.get();
        return committed > state.progress().appliedIndex() && read(committed, FEW_ENTRIES) instanceof LogTail.NotReached
                ? Optional.of(lacks(committed))
                : Optional.empty();
    }

    private Optional<String> ofApplied() {
        AppliedState.Moment now = state.moment()
                .orElseThrow(() -> new RetriableException("the parts of " + spec.path() + " are changing"));
        long applied = now.progress().appliedIndex();
        if (applied == TableLog.START) {
            return Optional.empty();
        }
        return switch (read(applied, FEW_ENTRIES)) {
            case LogTail.NoTable _ -> Optional.empty();
            case LogTail.NotReached _ -> Optional.of(lacks(applied));
            case LogTail.Truncated _ -> lostPublication();
            case LogTail.Entries last -> isOther(last, applied, now.parts())
                    ? Optional.of("the log of " + spec.path() + " in ZooKeeper has other entries up to " + applied
                            + " than this node has applied: ZooKeeper was restored from an older copy, or the data"
                            + " directory is another shard's")
                    : Optional.empty();
        };
    }

    private String lacks(long index) {
        return "the log of " + spec.path() + " in ZooKeeper ends before entry " + index + ", which this node has"
                + " seen: ZooKeeper was restored from an older copy, or the data directory is another shard's";
    }

    private boolean isOther(LogTail.Entries last, long applied, List<PartRecord> parts) {
        List<PartFact> partSet = parts.stream().map(PartRecord::fact).toList();
        Verdict verdict = judge(last.entries(), partSet);
        if (verdict == Verdict.UNDECIDED && read(applied, MANY_ENTRIES) instanceof LogTail.Entries more) {
            verdict = judge(more.entries(), partSet);
        }
        return verdict == Verdict.OTHER;
    }

    /** The entries are gone. What is left to compare is the index that this replica has published, which only it writes. */
    private Optional<String> lostPublication() {
        long published = state.publishedIndex(spec.replica());
        return new ReplicaRegistry(znodes, spec.path()).find(spec.replica())
                .map(found -> found.state().appliedIndex())
                .filter(index -> index != TableLog.START && index < published)
                .map(index -> "ZooKeeper has replica " + spec.replica() + " of " + spec.path() + " at entry " + index
                        + ", although it had published " + published + ": ZooKeeper was restored from an older copy");
    }

    private LogTail read(long index, int maxEntries) {
        return LogTail.read(znodes, spec.path(), spec.tableId().toString(), index, maxEntries);
    }

    /**
     * Whether a part set can be the outcome of a log that ends with these entries. Part ids are random, so one that both have proves a
     * common history up to its entry; the later entries must then fit as well.
     */
    static Verdict judge(List<IndexedEntry> entries, List<PartFact> parts) {
        Set<PartId> partSet = parts.stream().map(PartFact::partId).collect(Collectors.toSet());
        // No part has a block number above the index of the entry that brought it.
        long newestBlock = parts.stream().mapToLong(PartFact::maxBlock).max().orElse(TableLog.START);
        Set<PartId> removedLater = new HashSet<>();
        long expected = entries.getLast().index();
        for (IndexedEntry each : entries.reversed()) {
            if (each.index() != expected-- || (each.entry() instanceof LogEntry.SwapMark swap && !swap.isEnd())) {
                return Verdict.UNDECIDED; // a swap, or an entry that was truncated meanwhile, may have removed anything
            }
            Verdict verdict = switch (each.entry()) {
                case LogEntry.PartsAdded added -> ofAdded(added, partSet, removedLater);
                case LogEntry.PartsReplaced merge -> ofMerge(merge, partSet, removedLater);
                case LogEntry.PartsDropped drop -> ofRemoved(drop.parts(), partSet, removedLater);
                case LogEntry.PartLost lost -> ofRemoved(List.of(lost.part()), partSet, removedLater);
                case LogEntry.SwapMark _,LogEntry.MutationChanged _,LogEntry.SchemaChanged _ -> Verdict.UNDECIDED;
            };
            if (verdict != Verdict.UNDECIDED) {
                return verdict;
            }
            if (each.index() <= newestBlock) {
                return Verdict.OTHER;
            }
        }
        return Verdict.UNDECIDED;
    }

    private static Verdict ofAdded(LogEntry.PartsAdded added, Set<PartId> partSet, Set<PartId> removedLater) {
        List<PartId> ids = added.parts().stream().map(PartFact::partId).toList();
        if (ids.stream().anyMatch(partSet::contains)) {
            return Verdict.SAME;
        }
        return removedLater.containsAll(ids) ? Verdict.UNDECIDED : Verdict.OTHER;
    }

    /** A late merge, whose sources a swap had taken, was ignored, and has removed nothing; see {@link EntryApplication}. */
    private static Verdict ofMerge(LogEntry.PartsReplaced merge, Set<PartId> partSet, Set<PartId> removedLater) {
        List<PartId> results = merge.results().stream().map(PartFact::partId).toList();
        if (results.stream().anyMatch(partSet::contains)) {
            return Verdict.SAME;
        }
        if (removedLater.containsAll(results)) {
            removedLater.addAll(merge.sources());
        }
        return merge.sources().stream().anyMatch(partSet::contains) ? Verdict.OTHER : Verdict.UNDECIDED;
    }

    private static Verdict ofRemoved(List<PartId> removed, Set<PartId> partSet, Set<PartId> removedLater) {
        removedLater.addAll(removed);
        return removed.stream().anyMatch(partSet::contains) ? Verdict.OTHER : Verdict.UNDECIDED;
    }
}
