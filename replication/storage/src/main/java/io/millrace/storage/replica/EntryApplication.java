package io.millrace.storage.replica;

import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartSetChange;
import io.millrace.storage.table.PendingSwap;
import io.millrace.storage.table.TableStorage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a run of log entries does to a table's part set, gathered to be made durable at once. Used once, by the replica's owner. */
final class EntryApplication {
    /** A part that the entries leave in the set, the replica that wrote it, and when, by ZooKeeper's clock. */
    record Added(PartFact fact, String origin, long loggedAtMs) {}

    private final TableStorage storage;
    private final PartSetChange change;
    private final Map<PartId, Added> added = new LinkedHashMap<>();
    private final Set<PartId> removed = new LinkedHashSet<>();
    private final List<LogEntry.PartLost> lost = new ArrayList<>();
    private Progress progress;
    private MutationList mutations;
    /** Data versions that the entries have raised. */
    private final Map<PartId, Long> advanced = new HashMap<>();

    EntryApplication(TableStorage storage, Progress before) {
        this.storage = storage;
        this.change = storage.change();
        this.progress = before;
        this.mutations = storage.index().mutations();
    }

    /** The next entry, in the order of the log. */
    void apply(IndexedEntry indexed) {
        LogEntry entry = indexed.entry().at(indexed.index());
        switch (entry) {
            case LogEntry.PartsAdded e -> e.parts().forEach(part -> add(part, e.replica(), indexed.loggedAtMs()));
            case LogEntry.PartsReplaced e -> replace(e, indexed.loggedAtMs());
            case LogEntry.PartsDropped e -> removeAll(e.parts());
            case LogEntry.PartLost e -> { lost.add(e); removeAll(List.of(e.part())); }
            case LogEntry.SwapMark e -> swap(e, indexed.index());
            case LogEntry.MutationChanged e -> changeMutations(e, indexed);
            case LogEntry.SchemaChanged e -> {
                // The schema comes with DDL, which is ordered by its own log; here the entry only occupies an index.
            }
        }
        progress = progress.at(indexed.index());
    }

    private void add(PartFact part, String origin, long loggedAtMs) {
        change.add(part, origin);
        countIn(part, origin, loggedAtMs);
    }

    private void countIn(PartFact part, String origin, long loggedAtMs) {
        added.put(part.partId(), new Added(part, origin, loggedAtMs));
        progress = progress.plus(part);
    }

    /** Ignores a replacement of parts that are not in the set. It is a late merge, after a swap or of an earlier table at this path. */
    private void replace(LogEntry.PartsReplaced entry, long loggedAtMs) {
        List<PartFact> sources = entry.sources().stream().flatMap(id -> find(id).stream()).toList();
        if (sources.size() == entry.sources().size()) {
            if (entry.isOverwrite()) {
                change.overwrite(entry.sources(), entry.results(), entry.replica());
            } else {
                change.replace(entry.sources(), entry.result(), entry.replica());
            }
            // A mutation that was found to change no source while they were merged must not become pending again.
            long dataVersion = sources.stream().mapToLong(this::dataVersion).min().orElseThrow();
            sources.forEach(this::countOut);
            for (PartFact result : entry.results()) {
                advance(result.partId(), dataVersion);
                countIn(result, entry.replica(), loggedAtMs);
            }
        }
    }

    private void swap(LogEntry.SwapMark mark, long logIndex) {
        change.swapUpTo(mark.isEnd() ? logIndex : PendingSwap.OPEN);
        if (!mark.isEnd()) {
            removeAll(List.copyOf(added.keySet()));
            removeAll(storage.partSet().stream().map(PartRecord::partId).toList());
        }
    }

    private void changeMutations(LogEntry.MutationChanged entry, IndexedEntry indexed) {
        if (entry.event() instanceof MutationEvent.Unchanged unchanged) {
            unchanged.parts()
                    .stream()
                    .filter(id -> find(id).isPresent())
                    .forEach(id -> advance(id, unchanged.dataVersion()));
        } else {
            mutations = mutations.after(entry, indexed.index(), indexed.loggedAtMs());
            change.setMutations(mutations);
        }
    }

    private void advance(PartId part, long dataVersion) {
        change.advance(part, dataVersion);
        advanced.merge(part, dataVersion, Math::max);
    }

    private long dataVersion(PartFact part) {
        return Math.max(part.dataVersion(), advanced.getOrDefault(part.partId(), 0L));
    }

    private void removeAll(List<PartId> parts) {
        for (PartId id : parts) {
            find(id).ifPresent(part -> {
                change.remove(id);
                countOut(part);
            });
        }
    }

    private void countOut(PartFact part) {
        added.remove(part.partId());
        removed.add(part.partId());
        progress = progress.minus(part);
    }

    /** A part of the set as the entries so far leave it. */
    private Optional<PartFact> find(PartId id) {
        Added inBatch = added.get(id);
        if (inBatch != null) {
            return Optional.of(inBatch.fact());
        }
        return removed.contains(id) ? Optional.empty() : storage.index().find(id).map(PartRecord::fact);
    }

    PartSetChange change() {
        return change;
    }

    /** Applied index and state hash after the last entry. */
    Progress progress() {
        return progress;
    }

    /** Parts that came and stayed. */
    List<Added> added() {
        return List.copyOf(added.values());
    }

    /** Parts that were in the set, or came and went again. */
    List<PartId> removed() {
        return List.copyOf(removed);
    }

    List<LogEntry.PartLost> lost() {
        return List.copyOf(lost);
    }
}
