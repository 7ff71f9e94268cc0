package io.millrace.storage.table;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartEvents;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes one change of a part set durable, then visible. Used once, by the thread that applies the log. */
final class PartSetCommit {
    private static final Logger LOG = LoggerFactory.getLogger(PartSetCommit.class);

    private final TableStorage table;
    private final PartStore store;
    private final PartCover cover;
    private final Map<PartId, TableStorage.Prepared> prepared;
    private final long nowMs;
    /** Bytes that are new to the part set. */
    private final Map<PartId, StoredPart> came = new HashMap<>();
    /** Bytes that are no longer wanted. */
    private final List<StoredPart> gone = new ArrayList<>();
    /** Visible parts whose bytes are damaged, and parts that are overwritten before they were here. */
    private final List<PartRecord> holes = new ArrayList<>();
    private MutationList mutations;
    private OptionalLong swappedUpTo = OptionalLong.empty();

    PartSetCommit(TableStorage table, PartStore store, PartCover cover, Map<PartId, TableStorage.Prepared> prepared,
            long nowMs) {
        this.table = table;
        this.store = store;
        this.cover = cover;
        this.prepared = prepared;
        this.nowMs = nowMs;
        this.mutations = table.index().mutations();
    }

    /** Returns the table partitions that have changed. */
    Set<String> run(List<PartSetChange.Op> ops, StoreBatch batch, Consumer<StoreBatch> writer) {
        List<PartCover.Difference> differences = write(ops, batch, writer);
        came.keySet().forEach(prepared::remove);
        swappedUpTo.ifPresent(table.swap()::begin);
        holes.forEach(table.index()::addHole);
        show(differences);
        came.values().stream().filter(StoredPart::isDamaged).forEach(store.damageReports()::tellTable);
        cleanUp(table.damaged()::forgetFilledHoles);
        gone.forEach(StoredPart::doom);
        if (gone.stream().anyMatch(StoredPart::isDamaged)) {
            cleanUp(table.swap()::releaseFormer); // a part is not fetched again while its bad copy is held
        }
        cleanUp(table.swap()::settle);
        gone.forEach(part -> cleanUp(part::release));
        Set<String> partitions = new TreeSet<>();
        for (PartCover.Difference each : differences) {
            PartRecord part = each.after() == null ? each.before() : each.after();
            if (part != null) {
                partitions.add(part.fact().tablePartition());
                if (each.after() == null && part.state() == PartState.KNOWN) {
                    cleanUp(() -> store.quarantine().delete(part.partId()));
                }
            }
        }
        return partitions;
    }

    private List<PartCover.Difference> write(List<PartSetChange.Op> ops, StoreBatch batch,
            Consumer<StoreBatch> writer) {
        try {
            ops.forEach(this::apply);
            cover.partlyShownUpTo()
                    .ifPresent(lastBlock -> swappedUpTo = OptionalLong
                            .of(Math.max(lastBlock, swappedUpTo.orElse(table.swap().lastBlock()))));
            table.record(mutations, batch);
            holes.forEach(part -> table.damaged().recordHole(part, batch));
            swappedUpTo.ifPresent(lastBlock -> table.swap().record(lastBlock, batch));
            List<PartCover.Difference> differences = cover.differences();
            for (PartCover.Difference each : differences) {
                if (each.after() == null) {
                    batch.removePart(table.tableId(), each.part());
                } else {
                    batch.putPart(each.after());
                }
            }
            writer.accept(batch);
            cover.accept();
            return differences;
        } finally {
            cover.rollBack(); // does nothing once the change is accepted
        }
    }

    /** The change is durable by now, so it must not look failed: the caller would apply it again. */
    private void cleanUp(Runnable deletion) {
        try {
            deletion.run();
        } catch (RetriableException e) {
            LOG.warn("Table {}: a file stays until the next start: {}", table.tableId(), e.getMessage());
        }
    }

    private void apply(PartSetChange.Op op) {
        switch (op) {
            case PartSetChange.Add add -> cover.add(admit(add.fact(), add.origin()));
            case PartSetChange.Replace replace ->
                cover.replace(replace.sources(), admit(replace.result(), replace.origin()));
            case PartSetChange.Overwrite overwrite ->
                cover.overwrite(overwrite.sources(),
                        overwrite.results().stream().map(result -> admit(result, overwrite.origin())).toList())
                        .ifPresent(holes::add);
            case PartSetChange.Swap swap -> swappedUpTo = OptionalLong.of(swap.lastBlock());
            case PartSetChange.Reset reset -> reset(reset);
            case PartSetChange.Advance advance -> cover.advance(advance.part(), advance.dataVersion());
            case PartSetChange.SetMutations set -> mutations = set.mutations();
            case PartSetChange.Remove remove -> cover.remove(remove.part());
            case PartSetChange.Arrive(StoredPart part) -> {
                if (cover.arrive(part.partId(), nowMs)) {
                    came.put(part.partId(), part);
                } else {
                    gone.add(part);
                }
            }
            case PartSetChange.Lose(StoredPart part) -> {
                if (table.index().stored(part.partId()) == part) {
                    cover.lose(part.partId(), nowMs).ifPresent(holes::add);
                }
            }
        }
    }

    private void reset(PartSetChange.Reset reset) {
        Set<PartId> named = reset.partSet().stream().map(PartRecord::partId).collect(Collectors.toSet());
        for (PartRecord part : table.prepared()) {
            PartFact fact = part.fact();
            // A moved part has its blocks before it is logged. As a stand-in beside its source it would double the rows.
            if (fact.level() == 0 && !part.isRelocated() && fact.minBlock() != PartFact.OWN_LOG_INDEX
                    && fact.minBlock() <= reset.logIndex() && !named.contains(fact.partId())) {
                cover.add(admit(fact, reset.replica()));
            }
        }
        cover.reset(reset.partSet()
                .stream()
                .map(part -> admit(part.fact(), part.origin()).withLineage(part.lineage()))
                .toList());
    }

    /** The record of a part that the log names: local if it was prepared here. */
    private PartRecord admit(PartFact fact, String origin) {
        TableStorage.Prepared here = prepared.get(fact.partId());
        if (here == null) {
            return new PartRecord(table.tableId(), fact, PartState.KNOWN, "", origin, nowMs);
        }
        came.put(fact.partId(), here.stored());
        here.stored().logged(fact);
        return new PartRecord(table.tableId(), fact, PartState.LOCAL, here.record().token(), origin, nowMs);
    }

    private void note(PartCover.Difference change, StoredPart stored) {
        PartRecord part = change.after() == null ? change.before() : change.after();
        if (part == null) {
            return;
        }
        if (change.after() == null) {
            store.events().outdate(part, stored, nowMs);
        } else if (came.containsKey(part.partId()) && change.before() != null) {
            store.events().add(PartEvents.Kind.FETCHED, part, stored, nowMs);
        } else if (came.containsKey(part.partId()) && part.fact().level() == 0 && !part.isRelocated()) {
            // Merges and moves have histories of their own.
            store.events().add(PartEvents.Kind.WRITTEN, part, stored, nowMs);
        }
    }

    private void show(List<PartCover.Difference> differences) {
        List<PartIndex.Member> members = new ArrayList<>();
        for (PartCover.Difference each : differences) {
            StoredPart stored = came.containsKey(each.part()) ? came.get(each.part())
                    : table.index().stored(each.part());
            PartRecord after = each.after();
            if (stored != null) {
                note(each, stored);
            }
            if (stored != null && (after == null || !after.state().hasBytes())) {
                gone.add(stored);
                stored = null;
            }
            if (after != null) {
                members.add(PartIndex.Member.of(after, stored));
            }
            table.damaged().changed(each);
        }
        table.index().change(differences.stream().map(PartCover.Difference::part).toList(), members, mutations);
    }
}
