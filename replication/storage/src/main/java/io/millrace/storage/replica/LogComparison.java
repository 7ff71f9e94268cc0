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
        long committed = committedIndex.get();
        AppliedState.Moment now = state.moment()
                .orElseThrow(() -> new RetriableException("the parts of " + spec.path() + " are changing"));
        long applied = now.progress().appliedIndex();
        if (committed > applied && read(committed, FEW_ENTRIES) instanceof LogTail.NotReached) {
            return Optional.of(lacks(committed));
        }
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
        Set<PartId> partSet = parts.stream().map(PartRecord::partId).collect(Collectors.toSet());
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
     * common history up to its entry.
     */
    static Verdict judge(List<IndexedEntry> entries, Set<PartId> partSet) {
        Set<PartId> removedLater = new HashSet<>();
        long expected = entries.getLast().index();
        for (IndexedEntry each : entries.reversed()) {
            if (each.index() != expected--) {
                return Verdict.UNDECIDED; // an entry that was truncated meanwhile may have removed anything
            }
            if (each.entry() instanceof LogEntry.SwapMark swap && !swap.isEnd()) {
                return Verdict.UNDECIDED; // it has removed all earlier parts
            }
            Verdict verdict = switch (each.entry()) {
                case LogEntry.PartsAdded added -> ofAdded(added, partSet, removedLater);
                // One whose sources were not all there was ignored; see EntryApplication.
                case LogEntry.PartsReplaced merge -> partSet.contains(merge.result().partId()) ? Verdict.SAME
                        : partSet.containsAll(merge.sources()) ? Verdict.OTHER : Verdict.UNDECIDED;
                case LogEntry.PartsDropped drop -> ofRemoved(drop.parts(), partSet);
                case LogEntry.PartLost lost -> ofRemoved(List.of(lost.part()), partSet);
                case LogEntry.SwapMark _,LogEntry.MutationChanged _,LogEntry.SchemaChanged _ -> Verdict.UNDECIDED;
            };
            if (verdict != Verdict.UNDECIDED) {
                return verdict;
            }
            removedLater.addAll(removedBy(each.entry()));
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

    private static Verdict ofRemoved(List<PartId> removed, Set<PartId> partSet) {
        return removed.stream().anyMatch(partSet::contains) ? Verdict.OTHER : Verdict.UNDECIDED;
    }

    private static List<PartId> removedBy(LogEntry entry) {
        return switch (entry) {
            case LogEntry.PartsReplaced merge -> merge.sources();
            case LogEntry.PartsDropped drop -> drop.parts();
            case LogEntry.PartLost lost -> List.of(lost.part());
            case LogEntry.PartsAdded _,LogEntry.SwapMark _,LogEntry.MutationChanged _,LogEntry.SchemaChanged _ ->
                List.of();
        };
    }
}
