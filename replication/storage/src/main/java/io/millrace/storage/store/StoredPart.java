package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.cold.ColdFile;
import io.millrace.storage.medium.PartBytes;
import io.millrace.storage.medium.PartChunks;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.part.BoundsTree;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.ManifestCodec;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.PartStatistics;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.column.Column;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A part whose bytes are here. Counted: it starts with one reference, its owner's; readers and senders hold others for as long as they need
 * the bytes. After {@link #doom} the bytes go with the last reference. The first reader that finds damage quarantines the part: from then
 * on it cannot be read. Safe for use by many threads.
 */
public final class StoredPart {
    private static final WeakReference<PartManifest> NOT_LOADED = new WeakReference<>(null);

    private final PartStore store;
    private final PartBytes bytes;
    private volatile PartFact fact;
    private final UUID tableId;
    private final PartStatistics statistics;
    private final MergeNotes mergeNotes = new MergeNotes();
    /** Null after the {@link ManifestCache} took it away. */
    private volatile @Nullable PartManifest kept;
    /** Finds an evicted manifest while a reader has it, so that a full cache does not cause a load for each granule. */
    private volatile WeakReference<PartManifest> latest = NOT_LOADED;
    /** By column id. They go with the manifest, whose bounds they share. */
    private volatile Map<Integer, BoundsTree> granuleBounds = Map.of();
    private final AtomicInteger references = new AtomicInteger(1);
    private final AtomicInteger backups = new AtomicInteger();
    private final AtomicBoolean isDamaged = new AtomicBoolean();
    private volatile boolean isDoomed;
    private volatile boolean isSalvageable;
    /** Made when it is first needed. Of two queries that race, one may be forgotten. */
    private volatile @Nullable ConditionCache conditions;

    StoredPart(PartStore store, UUID tableId, PartFact fact, PartStatistics statistics, PartBytes bytes) {
        this.store = store;
        this.bytes = bytes;
        this.fact = fact;
        this.tableId = tableId;
        this.statistics = statistics;
        if (bytes instanceof ColdFile file) {
            file.nameAs(() -> "part " + this.fact.name() + " of table " + tableName());
        }
    }

    public PartId partId() {
        return fact.partId();
    }

    /** What is to be written to the log, or was when the part came; block numbers may be missing. */
    public PartFact fact() {
        return fact;
    }

    /** The log has given the part its block numbers, and so its name. */
    public void logged(PartFact numbered) {
        fact = numbered;
    }

    public UUID tableId() {
        return tableId;
    }

    private String tableName() {
        return store.damageReports().nameOf(tableId);
    }

    /** The size of all its values in memory, roughly. */
    public long valueBytes() {
        return statistics.valueBytes();
    }

    /** The size of its marks in memory, while the manifest is loaded. */
    public long markBytes() {
        return statistics.markBytes();
    }

    public PartStatistics statistics() {
        return statistics;
    }

    /** Null if the part has no bounds that hold for the column as it is now. Ask only while holding a reference. */
    public @Nullable BoundsTree granuleBounds(TableColumn column) {
        PartManifest manifest = manifest();
        Column least = column.boundsIn(manifest, false);
        Column greatest = column.boundsIn(manifest, true);
        if (least == null || greatest == null) {
            return null;
        }
        BoundsTree tree = granuleBounds.get(column.id());
        if (tree == null || !tree.type().equals(column.type())) {
            tree = new BoundsTree(column.type(), new BoundsTree.Level(least, greatest, new BitSet()));
            if (tree.height() > 1 && kept != null) {
                Map<Integer, BoundsTree> more = new HashMap<>(granuleBounds); // of two queries that race, one may build it again
                more.put(column.id(), tree);
                granuleBounds = more;
            }
        }
        return tree;
    }

    /** About how many bytes of the file each column takes, by column id. Ask only while holding a reference. */
    public Map<Integer, Long> compressedBytes() {
        return ColumnSizes.of(manifest(), sizeBytes(), bytes);
    }

    public MergeNotes mergeNotes() {
        return mergeNotes;
    }

    /**
     * Read from the disk unless it is cached; ask only while holding a reference.
     *
     * @throws CorruptionException when it is damaged; the part is quarantined then
     */
    public PartManifest manifest() {
        PartManifest manifest = kept;
        if (manifest == null) {
            manifest = latest.get();
        }
        return manifest == null ? loadManifest() : manifest;
    }

    private PartManifest loadManifest() {
        return loaded(readManifest());
    }

    private PartManifest readManifest() {
        if (!tryRetain()) {
            throw new RetriableException("part " + partId() + " was removed, or its table was closed");
        }
        try {
            PartManifest manifest = ReceivedFile
                    .checked(ManifestCodec.decode(chunk(bytes, PartLayout.MANIFEST_COLUMN_ID, 0, 0)), tableId, fact);
            store.manifests().countLoad();
            return manifest;
        } catch (CorruptionException e) {
            throw damaged(e);
        } finally {
            release();
        }
    }

    /** Returns what is cached of it. */
    PartManifest loaded(PartManifest whole) {
        boolean isByColumn = whole.granuleCount() > LoadedBounds.MOST_GRANULES_KEPT_WHOLE;
        PartManifest manifest = !isByColumn ? whole
                : whole.withBoundsFrom(new LoadedBounds(whole, this::readManifest,
                        sizeBytes -> store.manifests().grow(this, sizeBytes))::of);
        latest = new WeakReference<>(manifest);
        store.manifests().add(this, manifest, !isByColumn);
        return manifest;
    }

    void keep(@Nullable PartManifest manifest) {
        kept = manifest;
        granuleBounds = Map.of();
    }

    /** The whole part as one file of the file system, where there is one; there while a reference is held. */
    public Optional<Path> file() {
        return bytes.path();
    }

    /** The same, for a hard link that may outlive the part: its bytes are durable. */
    public Optional<Path> syncedFile() {
        try {
            store.runInside(() -> store.unsynced().sync(List.of(partId())));
        } catch (CorruptionException e) {
            throw damaged(e);
        }
        return file();
    }

    /** The bytes of that file; close it while holding a reference. */
    public PartFile openFile() {
        return bytes.openFile();
    }

    /** The pairs of that file; close it while holding a reference. */
    public PartInput openPairs() {
        return bytes.openPairs();
    }

    /** Its object, if it is a cold part. */
    public Optional<ColdFile> cold() {
        return bytes instanceof ColdFile file ? Optional.of(file) : Optional.empty();
    }

    public long sizeBytes() {
        return fact.sizeBytes();
    }

    /** As {@link io.millrace.storage.part.FileHash} prints it. */
    public String fileChecksum() {
        return fact.fileChecksum();
    }

    /** For one thread; use it only while holding a reference. */
    public PartReader newReader() {
        return newReader(new ChunkDecoder());
    }

    /** The same with a decoder that has its buffers already. */
    public PartReader newReader(ChunkDecoder decoder) {
        return newReader(bytes.forOneReader(), decoder);
    }

    /** The same for work that reads each chunk once, as a merge does. */
    public PartReader newOnePassReader() {
        return newReader(bytes.forOnePass(), new ChunkDecoder());
    }

    private PartReader newReader(PartChunks chunks, ChunkDecoder decoder) {
        return new PartReader(manifest(), (_, columnId, granule, stream) -> chunk(chunks, columnId, granule, stream),
                this::damaged, decoder);
    }

    /** See {@link ConditionCache#of}. Ask only while holding a reference. */
    public GranuleOutcomes outcomesOf(String condition) {
        ConditionCache cache = Objects.requireNonNullElseGet(conditions, ConditionCache::new);
        conditions = cache;
        return cache.of(condition, manifest().granuleCount());
    }

    void dropConditionCache() {
        conditions = null;
    }

    /** Whether the first granule of a JSON column has paths that are stored apart; call it while holding a reference. */
    public boolean startsSplit(int columnId) {
        try {
            return bytes.hasStreams(columnId);
        } catch (CorruptionException e) {
            throw damaged(e);
        }
    }

    /** Reads which skip indexes the part has; call it while holding a reference. */
    public IndexDirectory readIndexes() {
        try {
            byte[] directory = bytes.chunk(IndexDirectory.COLUMN_ID, 0, 0);
            return directory == null ? IndexDirectory.EMPTY : IndexDirectory.decode(directory);
        } catch (CorruptionException e) {
            throw damaged(e);
        }
    }

    /** Reads one summary of a skip index; call it while holding a reference. */
    public byte[] readSummary(IndexDirectory.Listed index, int number) {
        try {
            return chunk(bytes, index.columnId(), number, 0);
        } catch (CorruptionException e) {
            throw damaged(e);
        }
    }

    private byte[] chunk(PartChunks chunks, int columnId, int granule, int stream) {
        if (isDamaged.get()) {
            throw new CorruptionException("part=" + partId() + " was found damaged before");
        }
        byte[] value = chunks.chunk(columnId, granule, stream);
        if (value == null) {
            throw new CorruptionException("part=" + partId() + " has no chunk column=" + columnId + " granule="
                    + granule + " stream=" + stream);
        }
        return value;
    }

    /** Whether it was found damaged, so that it will be replaced. */
    public boolean isDamaged() {
        return isDamaged.get();
    }

    /**
     * Reads the whole file and compares it with what the log says.
     *
     * @throws CorruptionException when it is damaged; it is quarantined then
     */
    public void verifyFile() {
        if (isDamaged.get()) {
            throw damaged(new CorruptionException("part=" + partId() + " was found damaged before"));
        }
        var _ = new FileCheck(this).read(Long.MAX_VALUE);
    }

    void report(CorruptionException cause) {
        if (isDamaged.compareAndSet(false, true)) {
            store.damageReports().report(this, cause);
        }
    }

    /** @throws io.millrace.values.error.UserException for a cold part, of which no replica has a better copy */
    CorruptionException damaged(CorruptionException cause) {
        if (bytes instanceof ColdFile file) {
            throw file.damaged(cause);
        }
        report(cause);
        return new CorruptionException("part " + fact.name() + " (" + partId() + ") of table " + tableName()
                + " is damaged on this replica: " + cause.getMessage()
                + "; it is quarantined and fetched from another replica, repeat the"
                + " query when system.replication_queue no longer has it", cause);
    }

    public int referenceCount() {
        return references.get();
    }

    /** Takes a reference, unless the last one is gone. Pair with {@link #release}. */
    public boolean tryRetain() {
        int seen = references.get();
        while (seen > 0) {
            if (references.compareAndSet(seen, seen + 1)) {
                return true;
            }
            seen = references.get();
        }
        return false;
    }

    /** Gives a reference back. The last one of a doomed part has the bytes deleted, or quarantines damaged ones. */
    public void release() {
        int left = references.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("part " + partId() + " released more often than retained");
        }
        if (left == 0) {
            store.manifests().remove(this);
            store.released(this, isDoomed);
        }
    }

    /** Says that the caller's reference is a backup's, which may last for hours. Pair with {@link #releaseFromBackup}. */
    public StoredPart forBackup() {
        backups.incrementAndGet();
        return this;
    }

    public void releaseFromBackup() {
        backups.decrementAndGet();
        release();
    }

    boolean isInBackup() {
        return backups.get() > 0;
    }

    /** Says that the record is gone, or no longer says that the bytes are here, so they must go with the last reference. */
    public void doom() {
        isDoomed = true;
    }

    /** As {@link #doom}, for a known part. Its file goes into quarantine, where its next fetch finds it. */
    public void putAside() {
        isSalvageable = true;
        doom();
    }

    boolean keepsFile() {
        return (isSalvageable || isDamaged()) && !fact.isCold();
    }
}
