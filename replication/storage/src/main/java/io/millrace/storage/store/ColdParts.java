package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.cold.ColdFile;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.part.ManifestCodec;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartStatistics;
import io.millrace.values.error.UserException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store's side of cold parts: their uploads, their tails, and which of them this node needs. It never deletes an object. For any
 * thread, outside of the store.
 */
public final class ColdParts {
    private static final Logger LOG = LoggerFactory.getLogger(ColdParts.class);

    private final PartStore store;
    private final KeptTails tails;
    /** Claimed from before their first byte until they have a record, or are given up. */
    private final Set<PartId> uploads = ConcurrentHashMap.newKeySet();
    private volatile ColdDisks disks = ColdDisks.NONE;

    ColdParts(PartStore store) {
        this.store = store;
        this.tails = new KeptTails(store);
    }

    /** Call it before any table is opened. The caller closes the disks. */
    public void use(ColdDisks configured) {
        disks = configured;
    }

    /** Empties the caches of all disks. */
    public void dropCaches() {
        disks.all().forEach(ColdDisk::dropCache);
    }

    /** The configured disks. */
    public List<ColdDisk> disks() {
        return disks.all();
    }

    /** One that is not configured is always unreachable, and says why. */
    public ColdDisk disk(String name) {
        return disks.named(name);
    }

    /**
     * The cold parts that this node uploads, has a record of in any state and table, or still reads. A part that is needed during the
     * whole call is in the answer.
     */
    public Set<PartId> needed() {
        // In the order in which a part passes through them: it is in the next before it leaves the last.
        Set<PartId> needed = new HashSet<>(uploads);
        store.records().stream().filter(part -> part.fact().isCold()).forEach(part -> needed.add(part.partId()));
        store.held().stream().filter(part -> part.fact().isCold()).forEach(part -> needed.add(part.partId()));
        return needed;
    }

    /** Claims the id and begins the upload. Pair it with {@link #unclaim}, also if it fails. */
    PartOutput upload(ColdPlace place, PartId part, long expectedBytes) {
        store.reach(ColdFailpoints.UPLOAD_BEFORE);
        uploads.add(part); // step 1
        return disk(place.disk()).create(place.key(part), expectedBytes);
    }

    void unclaim(PartId part) {
        uploads.remove(part);
    }

    /**
     * Reads a part's tail from its object, checks it and keeps it. The caller gets one reference and has to record the part.
     *
     * @throws UserException      the disk is unreachable or not configured, or the object is missing or is not this part
     * @throws RetriableException the part is here already, or the local disk is full or fails
     */
    public StoredPart takeIn(UUID tableId, PartFact fact) {
        if (store.isHeld(fact.partId())) {
            throw new RetriableException("the previous tail of part " + fact.name() + " still has readers");
        }
        ColdPlace place = fact.cold().orElseThrow();
        store.reach(ColdFailpoints.TAIL_BEFORE);
        byte[] tail = disk(place.disk()).readTail(place.key(fact.partId()), fact.partId(), fact.sizeBytes()); // step 1
        ColdFile fetched = fileOf(fact, () -> tail);
        PartManifest manifest;
        try {
            manifest = checkedManifest(tableId, fact, fetched);
        } catch (CorruptionException e) {
            fetched.discard();
            throw fetched.damaged(e);
        }
        store.reach(ColdFailpoints.TAIL_CHECKED);
        tails.write(fact.partId(), tail); // step 2
        store.reach(ColdFailpoints.TAIL_KEPT);
        return store.remember(fact, manifest, fileOf(fact, () -> keptTail(fact.partId())));
    }

    /** Without a request to its disk. Empty if the tail is lost, or is found damaged: with statistics it is not read. */
    Optional<StoredPart> open(PartRecord record) {
        ColdFile file = fileOf(record.fact(), () -> keptTail(record.partId()));
        Optional<PartStatistics> statistics = store.statistics().find(record.partId());
        if (statistics.isPresent() && store.inside(() -> store.medium().exists(PartDirectory.TAILS, record.partId()))) {
            return Optional.of(store.remember(record.tableId(), record.fact(), statistics.get(), file));
        }
        try {
            return Optional
                    .of(store.remember(record.fact(), checkedManifest(record.tableId(), record.fact(), file), file));
        } catch (CorruptionException e) {
            LOG.warn("Cold part {} has to be opened from its disk again: {}", record.partId(), e.getMessage());
            file.discard();
            tails.delete(record.partId());
            return Optional.empty();
        }
    }

    private ColdFile fileOf(PartFact fact, Supplier<byte[]> tail) {
        ColdPlace place = fact.cold().orElseThrow();
        return disk(place.disk()).open(place.key(fact.partId()), fact.partId(), fact.sizeBytes(), tail);
    }

    private static PartManifest checkedManifest(UUID tableId, PartFact fact, ColdFile file) {
        byte[] bytes = file.chunk(PartLayout.MANIFEST_COLUMN_ID, 0, 0);
        if (bytes == null) {
            throw new CorruptionException("part=" + fact.partId() + " has no manifest");
        }
        return ReceivedFile.checked(ManifestCodec.decode(bytes), tableId, fact);
    }

    /** Only the tail of a cold part can be fetched again, so only damage to the tail takes the part out of its table. */
    private byte[] keptTail(PartId part) {
        try {
            return tails.read(part);
        } catch (CorruptionException e) {
            store.lost(part, e);
            throw e;
        }
    }

    /**
     * Reads the kept tail of a part to which the caller holds a reference. Returns its size.
     *
     * @throws CorruptionException when it is lost or damaged; it is fetched again then
     */
    public long verifyTail(StoredPart part) {
        return keptTail(part.partId()).length;
    }

    /** After the part's record and its last reference. */
    void delete(StoredPart part) {
        part.cold().ifPresent(ColdFile::discard);
        tails.delete(part.partId());
    }
}
