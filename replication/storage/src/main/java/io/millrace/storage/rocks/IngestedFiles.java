package io.millrace.storage.rocks;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.PartLayout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part files that the database has taken in. Safe for use by many threads. */
final class IngestedFiles {
    private static final Logger LOG = LoggerFactory.getLogger(RocksMedium.class);
    private static final byte[] PARTS = "parts".getBytes(StandardCharsets.UTF_8);

    private final Database database;
    private final PartFiles files;
    private final StoreFailures failures;
    private volatile Consumer<PartId> lossListener = part -> {
    };

    private volatile @Nullable Map<PartId, Path> listed;

    IngestedFiles(Database database, PartFiles files, StoreFailures failures) {
        this.database = database;
        this.files = files;
        this.failures = failures;
    }

    void onLoss(Consumer<PartId> listener) {
        lossListener = listener;
    }

    /** RocksDB looks at the neighbours of what it takes in, so a damaged or lost one would stop all inserts. */
    void add(List<PartId> parts, List<Path> moved) {
        listed = null;
        List<String> tmpFiles = moved.stream().map(Path::toString).toList();
        try {
            database.db().ingestExternalFile(database.parts(), tmpFiles, database.moving());
        } catch (RocksDBException first) {
            RuntimeException failure = failures.of(first, "ingesting part files");
            if (failure instanceof IllegalStateException) {
                throw failure;
            }
            boolean hadDamagedNeighbour = dropDamagedNeighbours(parts);
            boolean hadUnreadable = dropUnreadable();
            if (!hadDamagedNeighbour && !hadUnreadable) {
                throw failure;
            }
            try {
                database.db().ingestExternalFile(database.parts(), tmpFiles, database.moving());
            } catch (RocksDBException second) {
                throw failures.of(second, "ingesting part files");
            }
        }
    }

    /** RocksDB takes over the name that it is given, so it gets a spare one. */
    void addLinked(List<PartId> parts) {
        List<Path> spare = new ArrayList<>();
        try {
            for (PartId part : parts) {
                spare.add(spareNameOf(part));
            }
            add(parts, spare);
        } catch (RuntimeException e) {
            try {
                for (Path name : spare) {
                    Files.deleteIfExists(name);
                }
            } catch (IOException leftOver) {
                e.addSuppressed(leftOver); // the next start empties tmp
            }
            throw e;
        }
    }

    private Path spareNameOf(PartId part) {
        try {
            return files.addSpareName(part);
        } catch (NoSuchFileException e) {
            throw new CorruptionException("part=" + part + ": its file is gone: " + e.getMessage(), e);
        } catch (IOException e) {
            throw failures.of(e, "linking part " + part);
        }
    }

    /** Whether something was taken out of what lies next to these parts. */
    private boolean dropDamagedNeighbours(List<PartId> parts) {
        TreeMap<PartId, Path> files = new TreeMap<>(paths());
        Map<PartId, Path> neighbours = new HashMap<>();
        for (PartId part : parts) {
            for (Map.Entry<PartId, Path> each : Arrays.asList(files.lowerEntry(part), files.higherEntry(part))) {
                if (each != null) {
                    neighbours.put(each.getKey(), each.getValue());
                }
            }
        }
        boolean isChanged = false;
        for (Map.Entry<PartId, Path> each : neighbours.entrySet()) {
            isChanged |= dropIfDamaged(each.getKey(), each.getValue(), true);
        }
        return isChanged;
    }

    /** Takes out of the database what it cannot open. */
    boolean dropUnreadable() {
        boolean isChanged = false;
        for (Map.Entry<PartId, Path> each : paths().entrySet()) {
            isChanged |= dropIfDamaged(each.getKey(), each.getValue(), false);
        }
        return isChanged;
    }

    private boolean dropIfDamaged(PartId part, Path file, boolean withBlocks) {
        try (SstInput input = new SstInput(database, failures, file)) {
            if (withBlocks) {
                input.verify();
            }
            return false;
        } catch (RuntimeException e) {
            if (e instanceof RetriableException && Files.exists(file)) {
                return false; // the failure is not permanent
            }
            LOG.error("part {}: the database cannot read its file, removing it: {}", part, e.getMessage());
            delete(List.of(part));
            lossListener.accept(part);
            return true;
        }
    }

    /** As {@link #paths}. The result is kept for {@link #takeListed}, since it takes half a second for 50,000 files. */
    Map<PartId, Path> list() {
        Map<PartId, Path> found = paths();
        listed = found;
        return found;
    }

    /** The last {@link #list} if nothing has changed since, or else a new one. Meant for startup, when only one thread is here. */
    Map<PartId, Path> takeListed() {
        Map<PartId, Path> known = listed;
        listed = null;
        return known == null ? paths() : known;
    }

    Map<PartId, Path> paths() {
        Map<PartId, Path> found = new HashMap<>();
        for (LiveFileMetaData file : database.db().getLiveFilesMetaData()) {
            if (Arrays.equals(file.columnFamilyName(), PARTS)) {
                found.put(PartLayout.partOf(file.smallestKey()), Path.of(file.path() + file.fileName()));
            }
        }
        return found;
    }

    void delete(List<PartId> parts) {
        listed = null;
        List<byte[]> ranges = new ArrayList<>();
        for (PartId part : parts) {
            ranges.add(PartLayout.keyPrefix(part));
            ranges.add(PartLayout.key(part, PartLayout.MANIFEST_COLUMN_ID, -1));
        }
        try {
            database.db().deleteFilesInRanges(database.parts(), ranges, true);
        } catch (RocksDBException e) {
            throw failures.of(e, "deleting " + parts.size() + " parts");
        }
    }
}
