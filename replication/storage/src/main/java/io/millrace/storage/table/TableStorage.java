package io.millrace.storage.table;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.store.TableTombstones;
import io.millrace.values.allowance.Allowance;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One table of the MergeTree family on this node: the parts that are prepared, known and local, and the snapshot of those that
 * queries read. Inserting threads prepare and discard; one thread at a time, the one that applies the table's log, changes the
 * part set; anybody takes snapshots. The part set is durable in the store, snapshots are memory.
 */
public final class TableStorage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableStorage.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    /** Stands for the mutations where a table partition is expected. It is not the id of any. */
    public static final String MUTATIONS = "_mutations";
    static final String MUTATION_SPACE = "mutations";

    private final PartStore store;
    private final UUID tableId;
    private final InstantSource clock;
    private final Supplier<PartId> partIds;
    private volatile TableLayout layout;
    private final Map<PartId, Prepared> prepared = new ConcurrentHashMap<>();
    private final AtomicBoolean isChanging = new AtomicBoolean();
    private final AtomicLong insertedBytes = new AtomicLong();
    private final PartCover cover = new PartCover();
    private final PartIndex index = new PartIndex();
    private volatile Consumer<String> listener = _ -> {};
    private final DamagedParts damaged;
    private final PendingSwap swap;
    private volatile boolean isDropped;

    record Prepared(StoredPart stored, PartRecord record) {}

    private TableStorage(PartStore store, UUID tableId, TableLayout layout, InstantSource clock,
            Supplier<PartId> partIds) {
        this.store = store;
        this.tableId = tableId;
        this.layout = layout;
        this.clock = clock;
        this.partIds = partIds;
        this.damaged = new DamagedParts(store, tableId, index);
        this.swap = new PendingSwap(store, tableId, index);
    }

    /** With the system's clock and random part ids. */
    public static TableStorage open(PartStore store, UUID tableId, TableLayout layout) {
        return open(store, tableId, layout, InstantSource.system(),
                randomPartIds());
    }

    /** Ids from the system's secure random numbers. For any thread. */
    public static Supplier<PartId> randomPartIds() {
        return () -> new PartId(RANDOM.nextLong(), RANDOM.nextLong());
    }

    /** Opens the table with the parts that the store has of it; none for a new table. Once per table. */
    public static TableStorage open(PartStore store, UUID tableId, TableLayout layout, InstantSource clock,
            Supplier<PartId> partIds) {
        TableStorage table = new TableStorage(store, tableId, layout, clock, partIds);
        table.load();
        return table;
    }

    private void load() {
        try {
            new TableTombstones(store).remove(tableId);
            store.records(tableId).forEach(this::load);
            byte[] mutations = store.space(MUTATION_SPACE).get(tableId.toString());
            if (mutations != null) {
                index.change(List.of(), List.of(), MutationList.decode(mutations));
            }
            damaged.load();
            swap.settle();
        } catch (RuntimeException e) {
            close(); // a retry must not find parts that seem to be in use
            throw e;
        }
    }

    private void load(PartRecord record) {
        StoredPart stored = record.state().hasBytes() ? store.openPart(record).orElse(null) : null;
        if (stored != null && record.state() == PartState.PREPARED) {
            prepared.put(record.partId(), new Prepared(stored, record));
        } else if (stored != null) {
            restore(record, stored);
        } else if (record.state() == PartState.KNOWN) {
            restore(record, null);
        } else if (record.state() == PartState.PREPARED) {
            store.commit(new StoreBatch().removePart(tableId, record.partId()));
        } else {
            loadDamaged(record);
        }
    }

    private void loadDamaged(PartRecord record) {
        LOG.warn("table {} part {}: bytes are lost or damaged here, to be fetched again", tableId,
                record.fact().name());
        StoreBatch batch = new StoreBatch();
        damaged.recordHole(record, batch);
        if (record.state() == PartState.STAND_IN) {
            store.commit(batch.removePart(tableId, record.partId()));
            return;
        }
        PartRecord known = record.withState(PartState.KNOWN, clock.millis());
        store.commit(batch.putPart(known));
        restore(known, null);
        damaged.found(record.partId());
    }

    private void restore(PartRecord record, @Nullable StoredPart stored) {
        cover.add(record);
        cover.accept();
        index.change(List.of(), List.of(PartIndex.Member.of(record, stored)));
    }

    public UUID tableId() {
        return tableId;
    }

    public TableLayout layout() {
        return layout;
    }

    /**
     * A later schema. Parts stay as they are.
     *
     * @throws IllegalArgumentException when the version is older
     */
    public void updateLayout(TableLayout next) {
        TableLayout current = layout;
        if (next.schemaVersion() < current.schemaVersion()) {
            throw new IllegalArgumentException(
                    "table " + tableId + ": schema version " + next.schemaVersion() + " after "
                            + current.schemaVersion());
        }
        layout = next;
    }

    // ---- inserting threads ----

    /**
     * Splits, sorts and writes the rows of one block for all its tables, moves all files in with one call and records them as
     * prepared. Nothing is visible. Runs on the caller's thread.
     *
     * @param token how the inserter recognizes its own log entry
     * @return the parts of each table, for its log entry
     * @throws io.millrace.coordination.failure.RetriableException when the disk is full or fails; nothing is left then
     */
    public static Map<TableStorage, List<PartFact>> prepare(PartStore store, String token,
            Map<TableStorage, InsertRows> rowsByTable) {
        Map<TableStorage, List<PartFact>> facts = new LinkedHashMap<>();
        try (Preparation preparation = store.begin(token)) {
            Map<PartId, TableStorage> owners = new HashMap<>();
            rowsByTable.forEach((table, rows) -> {
                List<PartFact> written = table.write(preparation, rows);
                facts.put(table, written);
                written.forEach(fact -> owners.put(fact.partId(), table));
            });
            for (StoredPart part : preparation.ingest()) {
                TableStorage owner = owners.get(part.partId());
                if (owner != null) {
                    owner.adopt(part, token);
                    owner.insertedBytes.addAndGet(part.manifest().sizeBytes());
                }
            }
        }
        return facts;
    }

    /** Rows for this table alone. */
    public List<PartFact> prepare(String token, InsertRows rows) {
        return Objects.requireNonNull(prepare(store, token, Map.of(this, rows)).get(this));
    }

    private List<PartFact> write(Preparation preparation, InsertRows rows) {
        List<PartFact> facts = new ArrayList<>();
        TableLayout current = Objects.requireNonNullElse(rows.layout(), layout);
        for (int i = 0; i < rows.partitions().ids().size(); i++) {
            int[] selected = rows.partitions().rowsOf(i);
            int rowCount = selected == null ? rows.block().rowCount() : selected.length;
            if (rowCount > 0) {
                // Many parts take long, and the insert may have been cancelled.
                Allowance.checkCurrent();
                PartSpec spec = new PartSpec(partIds.get(), tableId, rows.partitions().ids().get(i), current, 0, rows
                        .sourceRanges());
                facts.add(preparation.write(spec, rows.block(), rows.sortKey(), selected, rowCount));
            }
        }
        return facts;
    }

    /** Takes over the reference to a part of this table that {@link Preparation#ingest} has recorded as prepared. */
    public void adopt(StoredPart part, String token) {
        prepared.put(part.partId(),
                new Prepared(part, new PartRecord(tableId, part.fact(), PartState.PREPARED, token, "", clock
                        .millis())));
        if (isDropped) { // dropped meanwhile; the part's record would keep the file, or the object, for good
            discard(List.of(part.partId()));
        }
    }

    /** The log adds this prepared part at this index. With its block number it can become a stand-in if a clone skips the entry. */
    public void loggedAt(PartId part, long logIndex) {
        prepared.computeIfPresent(part, (_, here) -> new Prepared(here.stored(), new PartRecord(tableId,
                here.record().fact().at(logIndex), PartState.PREPARED, here.record().token(), "", clock.millis())));
    }

    /** What is prepared now: in flight, or, after a start, left for the log to decide about. */
    public List<PartRecord> prepared() {
        return prepared.values().stream().map(Prepared::record).toList();
    }

    /**
     * Removes prepared parts that the log certainly does not name. Others are ignored.
     *
     * @throws io.millrace.coordination.failure.RetriableException when the disk is full or fails: they are prepared still, the
     *                                                             same call may be made again
     */
    public void discard(Collection<PartId> parts) {
        Map<PartId, Prepared> gone = new HashMap<>();
        StoreBatch batch = new StoreBatch();
        for (PartId part : parts) {
            Prepared found = prepared.get(part);
            // The table may be closed while the batch is written, and then gives up its own hold on the file without deleting it.
            if (found != null && found.stored().tryRetain()) {
                batch.removePart(tableId, part);
                gone.put(part, found);
            }
        }
        try {
            if (!gone.isEmpty()) {
                store.commit(batch);
            }
            gone.forEach((part, each) -> {
                each.stored().doom();
                if (prepared.remove(part) != null) { // unless another thread has removed it meanwhile
                    each.stored().release();
                }
            });
        } finally {
            gone.values().forEach(each -> each.stored().release());
        }
    }

    // ---- the thread that applies the log ----

    /** Starts a change of the part set. */
    public PartSetChange change() {
        return new PartSetChange(this, store::commit);
    }

    void commit(List<PartSetChange.Op> ops, StoreBatch batch, Consumer<StoreBatch> writer) {
        if (!isChanging.compareAndSet(false, true)) {
            throw new IllegalStateException("table " + tableId + ": two threads change the part set");
        }
        try {
            new PartSetCommit(this, store, cover, prepared, clock.millis()).run(ops, batch, writer).forEach(listener);
            if (ops.stream().anyMatch(PartSetChange.SetMutations.class::isInstance)) {
                listener.accept(MUTATIONS);
            }
        } finally {
            isChanging.set(false);
        }
    }

    /** Adds the mutations to the batch, if they have changed. */
    void record(MutationList next, StoreBatch batch) {
        if (next.equals(index.mutations())) {
            return;
        }
        if (next.equals(MutationList.NONE)) {
            batch.delete(store.space(MUTATION_SPACE), tableId.toString());
        } else {
            batch.put(store.space(MUTATION_SPACE), tableId.toString(), next.encode());
        }
    }

    // ---- anybody ----

    /** Sets the one listener that receives each table partition whose parts have changed, or {@link #MUTATIONS}. It must not block. */
    public void onChange(Consumer<String> partitionListener) {
        listener = partitionListener;
    }

    /** The size in memory of the values that were inserted on this node since the last call. */
    public long takeInsertedBytes() {
        return insertedBytes.getAndSet(0);
    }

    public PartIndex index() {
        return index;
    }

    public PendingSwap swap() {
        return swap;
    }

    /** The visible parts now; close it when done. */
    public PartSnapshot snapshot() {
        return swap.snapshot()
                .orElseThrow(
                        () -> new RetriableException("table " + tableId + " is being dropped or the node is stopping"));
    }

    /** What was here and is to be fetched again. */
    public DamagedParts damaged() {
        return damaged;
    }

    /** Every part of the set, local or known: the table's state, as a clone copies it. */
    public List<PartRecord> partSet() {
        return index.partSet();
    }

    /** Parts of the set that queries do not see here, since their bytes are elsewhere or damaged. */
    public int knownPartCount() {
        return index.knownPartCount();
    }

    /** Whether each part of the set with rows up to this block is local. */
    public boolean hasAllUpTo(long lastBlock) {
        return index.missing().stream().allMatch(part -> part.minBlock() > lastBlock);
    }

    /** Rows that queries see; empty while parts are {@linkplain PartSnapshot#absent absent}. */
    public Optional<Long> wholeRowCount() {
        return swap.wholeRowCount();
    }

    /** Rows that queries see. */
    public long rowCount() {
        return swap.rowCount();
    }

    /**
     * Removes the table's parts and records, when it was dropped; then closes it. Readers may finish. On the thread that applies
     * the log.
     */
    public void drop() {
        isDropped = true;
        discard(List.copyOf(prepared.keySet()));
        PartSetChange change = change().setMutations(MutationList.NONE)
                .delete(store.space(PendingSwap.SPACE), tableId.toString());
        partSet().forEach(part -> change.remove(part.partId()));
        change.writeWith(batch -> {
            new TableTombstones(store).add(tableId, batch);
            store.commit(batch);
        }).commit();
        close();
    }

    /** Gives up the references to all parts; the store keeps them. */
    @Override
    public void close() {
        index.close();
        swap.releaseFormer();
        if (isDropped) {
            return; // whoever has adopted a part since discards it
        }
        for (PartId part : List.copyOf(prepared.keySet())) {
            Prepared here = prepared.remove(part);
            if (here != null) {
                here.stored().release();
            }
        }
    }
}
