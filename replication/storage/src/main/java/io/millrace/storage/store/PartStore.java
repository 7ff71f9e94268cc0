package io.millrace.storage.store;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.medium.PartBytes;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.RecordChange;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartStatistics;
import io.millrace.storage.rocks.DatabaseOpening;
import io.millrace.storage.rocks.RocksMedium;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bytes of all parts on this node and the small records beside them, in one RocksDB; the package's documentation has the
 * layout. Safe for use by many threads. {@link #close} waits for running operations; later ones are refused.
 */
public final class PartStore implements AutoCloseable {
    private static final String FIRST_LAYOUT = "1";
    /** Has pending parts and statistics. Format level 8. */
    private static final String SECOND_LAYOUT = "2";
    private static final Logger LOG = LoggerFactory.getLogger(PartStore.class);
    private static final int SCRATCHES_KEPT = 4;

    private final Medium medium;
    private final Failpoints failpoints;
    private final InstantSource clock;
    private final Quarantine quarantine;
    private final DiskRoom room;
    private final DamageReports damage = new DamageReports();
    private final LateDiscards lateDiscards = new LateDiscards();
    private final PartDeletion deletion = new PartDeletion(this);
    private final PendingParts pending = new PendingParts(this);
    private final UnsyncedFiles unsynced = new UnsyncedFiles(this);
    private final StoredStatistics statistics = new StoredStatistics(this);
    private final ManifestCache manifests = new ManifestCache();
    /** Memory for building projections. One budget for all writers, as neither their number nor their rows bound the pieces. */
    private final MemoryBudget pieceMemory = new MemoryBudget(Runtime.getRuntime().maxMemory() / 16);
    private final PartEvents events = new PartEvents();
    private final ColdParts coldParts = new ColdParts(this);
    private final OperationGate gate = new OperationGate();
    private final Map<PartId, StoredPart> stored = new ConcurrentHashMap<>();
    private final Queue<PartScratch> scratches = new ConcurrentLinkedQueue<>();
    private volatile ThreadPool pool = ThreadPool.NONE;
    private volatile boolean hasSecondLayout;

    private PartStore(Medium medium, Failpoints failpoints, InstantSource clock) {
        this.medium = medium;
        this.failpoints = failpoints;
        this.clock = clock;
        this.quarantine = new Quarantine(this, medium);
        this.room = new DiskRoom(medium);
    }

    /** With the system's clock and no failpoints. */
    public static PartStore open(Path directory, StoreOptions options) {
        return open(directory, options, Failpoints.NONE, InstantSource.system());
    }

    /** In a directory, which it creates when there is none; see {@link #open(Medium, Failpoints, InstantSource)}. */
    public static PartStore open(Path directory, StoreOptions options, Failpoints failpoints, InstantSource clock) {
        return open(RocksMedium.open(directory, options), failpoints, clock);
    }

    /**
     * Opens or creates a store and removes what a crash left behind: files that no record names.
     *
     * @param medium taken over: closed with the store, or when this fails
     * @throws RetriableException  when another process has the place, or the disk fails
     * @throws CorruptionException when the database is damaged or of a newer version
     */
    public static PartStore open(Medium medium, Failpoints failpoints, InstantSource clock) {
        PartStore store = new PartStore(medium, failpoints, clock);
        try {
            medium.onLoss(part -> store.lost(part,
                    new CorruptionException("part=" + part + " was taken out of the database")));
            store.checkVersion();
            new StoreCleanup(store, medium, store.quarantine).run();
            return store;
        } catch (RuntimeException e) {
            try (medium) {
                throw e;
            }
        }
    }

    public DiskRoom room() {
        return room;
    }

    /** Bytes that the disk still has for this store. */
    public long freeBytes() {
        return medium.freeBytes();
    }

    /** Registers the store's metrics, which work as long as it is open. Once for each list of meters. */
    public void showIn(Meters meters) {
        meters.gauge("millrace_rocksdb_pending_parts",
                "Parts that are read from their own files until RocksDB takes them in.", pending::count);
        meters.gauge("millrace_part_manifest_loads_total", "Manifests of parts that were read from the disk.",
                manifests::loadCount);
        meters.gauge("millrace_part_manifest_cache_bytes", "Heap that the cached manifests of parts take.",
                manifests::heldBytes);
        meters.gauge("millrace_damaged_parts_total",
                "Parts found damaged on this node, including those repaired since.", damage::partCount);
        medium.showIn(meters, question -> () -> {
            try {
                enter();
            } catch (RetriableException closed) {
                return Double.NaN;
            }
            try {
                return question.getAsDouble();
            } finally {
                exit();
            }
        });
    }

    // ---- parts on their way in ----

    /** For the projections of one part; close it. */
    Allowance newPieceMemory() {
        return new Allowance(pieceMemory, 0, 0, false);
    }

    /** Starts to take in the parts of one block; {@code token} is how the inserter recognizes its own log entry. */
    public Preparation begin(String token) {
        return begin(token, Optional.empty());
    }

    /** @param place where to upload the parts, which must be streamed or copied; empty for the local disk */
    public Preparation begin(String token, Optional<ColdPlace> place) {
        return new Preparation(this, token, takeScratch(), place);
    }

    /** Large inserted parts are encoded on these threads from now on. The caller closes them. */
    public void writeOn(ThreadPool threads) {
        pool = threads;
    }

    /** For the work of inserts. */
    public ThreadPool pool() {
        return pool;
    }

    PartScratch takeScratch() {
        PartScratch scratch = Objects.requireNonNullElseGet(scratches.poll(), PartScratch::new);
        scratch.splitText(hasSecondLayout);
        return scratch;
    }

    public ColdParts coldParts() {
        return coldParts;
    }

    void giveBack(PartScratch scratch) {
        if (scratches.size() < SCRATCHES_KEPT + pool.threadCount()) {
            scratches.add(scratch);
        }
    }

    /** Where a part's bytes are to be received, after those that came before; one fetch of a part at a time. Close it. */
    public IncomingFile receive(PartId part) {
        return inside(() -> medium.receive(part));
    }

    /**
     * Takes in what was received: checks its bytes, its blocks and its manifest, then links it into {@code parts}. The caller gets one
     * reference and has to record the part as local. What was received is gone afterwards in any case.
     *
     * @throws CorruptionException when it is not the part that the fact describes; ask another replica
     * @throws RetriableException  when the part is here already, or the disk is full or fails
     */
    public StoredPart importPart(UUID tableId, PartFact expected) {
        return imports().takeIn(List.of(imports().verify(tableId, expected))).getFirst();
    }

    public PartImports imports() {
        return new PartImports(this, quarantine);
    }

    StoredPart remember(PartFact fact, PartManifest manifest) {
        return remember(fact, manifest, new LocalBytes(this, fact.partId()));
    }

    StoredPart remember(PartFact fact, PartManifest manifest, PartBytes bytes) {
        PartStatistics made = PartStatistics.of(manifest);
        statistics.put(fact.partId(), made);
        StoredPart part = remember(manifest.tableId(), fact, made, bytes);
        part.loaded(manifest);
        return part;
    }

    StoredPart remember(UUID tableId, PartFact fact, PartStatistics known, PartBytes bytes) {
        StoredPart part = new StoredPart(this, tableId, fact, known, bytes);
        stored.put(fact.partId(), part);
        pending.queue(part);
        return part;
    }

    StoredStatistics statistics() {
        return statistics;
    }

    UnsyncedFiles unsynced() {
        return unsynced;
    }

    public PendingParts pending() {
        return pending;
    }

    ManifestCache manifests() {
        return manifests;
    }

    /** The last reference is gone. Until the bytes are, too, nobody may take the part in again. */
    void released(StoredPart part, boolean isDoomed) {
        boolean isKept = part.keepsFile();
        if (isDoomed && !isKept && deletion.defer(part)) {
            return;
        }
        try {
            letGo(part, isDoomed, isKept);
        } catch (RetriableException e) {
            // The caller has only ended a read, and cannot try again.
            LOG.warn("The file of part {} stays where it is for now: {}", part.partId(), e.getMessage());
            lateDiscards.add(() -> letGo(part, isDoomed, isKept));
        } catch (RuntimeException e) {
            forget(part);
            throw e;
        }
    }

    private void letGo(StoredPart part, boolean isDoomed, boolean isKept) {
        if (isDoomed && isKept) {
            quarantine.putAside(part.partId());
        } else if (isDoomed) {
            deletion.deleteBytes(List.of(part));
        }
        forget(part);
    }

    // ---- damage

    /** The registry of listeners for damaged parts. */
    public DamageReports damageReports() {
        return damage;
    }

    public LateDiscards lateDiscards() {
        return lateDiscards;
    }

    public Quarantine quarantine() {
        return quarantine;
    }

    /** The database had to drop the part, or the kept tail of a cold part is lost or damaged. */
    void lost(PartId part, CorruptionException cause) {
        StoredPart here = stored.get(part);
        if (here != null) {
            here.report(cause);
        }
    }

    /**
     * Checks whether a quarantined file is good after all, as when only a link or an entry was lost; then takes it in. The caller gets one
     * reference and has to record the part as local.
     */
    public Optional<StoredPart> salvage(UUID tableId, PartFact expected) {
        return inside(() -> isHeld(expected.partId()) ? Optional.empty()
                : quarantine.salvage(tableId, expected).map(manifest -> remember(expected, manifest)));
    }

    /** Whether the part is here, or was and still has readers: it cannot be taken in then. */
    public boolean isHeld(PartId part) {
        return stored.containsKey(part);
    }

    /** Whether the parts that are here have at least so many rows. */
    public boolean holdsRows(long leastCount) {
        long count = 0;
        for (Iterator<StoredPart> parts = stored.values().iterator(); parts.hasNext() && count < leastCount;) {
            count += parts.next().fact().rowCount();
        }
        return count >= leastCount;
    }

    Collection<StoredPart> held() {
        return stored.values();
    }

    /** All parts of a table that are {@linkplain #isHeld held}, but for those of a running backup, which gets their rows anyway. */
    public List<PartId> heldParts(UUID tableId) {
        return stored.values()
                .stream()
                .filter(part -> part.tableId().equals(tableId) && !part.isInBackup())
                .map(StoredPart::partId)
                .toList();
    }

    /**
     * Opens a recorded part, once, after a start; the caller gets one reference. Empty when the bytes are not here or damaged, although the
     * record says otherwise: they are quarantined, and the part is to be fetched again.
     */
    public Optional<StoredPart> openPart(PartRecord record) {
        if (record.fact().isCold()) {
            return coldParts.open(record);
        }
        return inside(() -> quarantine.openOrPutAside(record));
    }

    /**
     * A reference to a part that is here, for sending its file; release it. Empty when it is not here (any more), or was found
     * damaged.
     */
    public Optional<StoredPart> retain(PartId part) {
        StoredPart found = stored.get(part);
        return found != null && !found.isDamaged() && found.tryRetain() ? Optional.of(found) : Optional.empty();
    }

    public Optional<LooseFiles> looseFiles() {
        return medium.looseFiles()
                .map(files -> new LooseFiles(files.directory(), file -> inside(() -> files.opener().apply(file))));
    }

    public PartDeletion deletion() {
        return deletion;
    }

    public PartEvents events() {
        return events;
    }

    void forget(StoredPart part) {
        events.deleted(part.partId(), nowMs());
        stored.remove(part.partId(), part);
    }

    /**
     * Makes all changes of the batch durable together, or none.
     *
     * @throws RetriableException when the disk is full or fails; the batch may be tried again as it is
     */
    public void commit(StoreBatch batch) {
        runInside(() -> {
            reach(StoreFailpoints.RECORD_BEFORE);
            medium.write(batch.changes());
            reach(StoreFailpoints.RECORD_AFTER);
        });
    }

    /** As {@link #commit}, but a power failure may lose the batch until the next one is committed. */
    public void commitUnsynced(StoreBatch batch) {
        runInside(() -> medium.writeUnsynced(batch.changes()));
    }

    public Optional<PartRecord> record(UUID tableId, PartId part) {
        return Optional.ofNullable(metaGet(MetaKeys.part(tableId, part))).map(PartRecord::decode);
    }

    /** The records of one table, by part id. */
    public List<PartRecord> records(UUID tableId) {
        return recordsUnder(MetaKeys.parts(tableId));
    }

    /** The records of all tables. */
    public List<PartRecord> records() {
        return recordsUnder(MetaKeys.ALL_PARTS);
    }

    /** The tables that have records. */
    public Set<UUID> tablesWithParts() {
        Set<UUID> tables = new HashSet<>();
        metaScan(MetaKeys.ALL_PARTS, (key, _) -> tables.add(MetaKeys.tableOf(key)));
        return tables;
    }

    private List<PartRecord> recordsUnder(byte[] prefix) {
        List<PartRecord> out = new ArrayList<>();
        metaScan(prefix, (key, value) -> out.add(PartRecord.decode(value)));
        return out;
    }

    /** A map of its own for one owner; the name is the owner's. */
    public MetaSpace space(String name) {
        return new MetaSpace(this, name);
    }

    byte @Nullable [] metaGet(byte[] key) {
        enter();
        try {
            return medium.get(key);
        } finally {
            exit();
        }
    }

    void metaScan(byte[] prefix, BiConsumer<byte[], byte[]> each) {
        runInside(() -> medium.scan(prefix, each));
    }

    void enter() {
        gate.enter();
    }

    void exit() {
        gate.exit();
    }

    /** Runs one short operation on the medium. */
    <T> T inside(Supplier<T> operation) {
        enter();
        try {
            return operation.get();
        } finally {
            exit();
        }
    }

    void runInside(Runnable operation) {
        enter();
        try {
            operation.run();
        } finally {
            exit();
        }
    }

    void reach(String failpoint) {
        failpoints.reach(failpoint);
    }

    long nowMs() {
        return clock.millis();
    }

    Medium medium() {
        return medium;
    }

    /** Waits for running operations, then closes the medium. References may outlive it. */
    @Override
    public void close() {
        unsynced.syncBeforeClose();
        if (gate.close()) {
            medium.close();
            LOG.debug("store {} closed", medium.place());
        }
    }

    public boolean hasSecondLayout() {
        return hasSecondLayout;
    }

    /**
     * From now on new parts are pending, have statistics and store long text apart.
     *
     * @throws RetriableException when the disk is full or fails
     */
    public void useSecondLayout() {
        if (!hasSecondLayout) {
            writeVersion(SECOND_LAYOUT);
            hasSecondLayout = true;
        }
    }

    private void writeVersion(String version) {
        StoreBatch batch = new StoreBatch();
        batch.changes().add(new RecordChange(MetaKeys.VERSION, version.getBytes(StandardCharsets.US_ASCII)));
        commit(batch);
    }

    /** Checks the record that says how the store is laid out. Writes it in a new store, which has nothing else. */
    private void checkVersion() {
        byte[] recorded = metaGet(MetaKeys.VERSION);
        if (recorded == null) {
            if (!medium.list(PartDirectory.PARTS).isEmpty() || !medium.ingested().isEmpty()) {
                throw new CorruptionException("the store in " + medium.place()
                        + " has parts, but no records: its database was lost or damaged; "
                        + DatabaseOpening.START_ANEW);
            }
            writeVersion(FIRST_LAYOUT);
            return;
        }
        String version = new String(recorded, StandardCharsets.US_ASCII);
        hasSecondLayout = version.equals(SECOND_LAYOUT);
        if (!hasSecondLayout && !version.equals(FIRST_LAYOUT)) {
            throw new CorruptionException("the store in " + medium.place() + " has version " + version
                    + ", this program reads versions 1 and 2; start the program that wrote it");
        }
    }

    /** Makes all parts forget what conditions have found in their granules. */
    public void dropConditionCaches() {
        stored.values().forEach(StoredPart::dropConditionCache);
    }
}
