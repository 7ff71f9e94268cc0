package io.millrace.storage.rocks;

import io.millrace.coordination.disk.DurableFiles;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.meter.Meters;
import io.millrace.storage.medium.DirectReader;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.medium.RecordChange;
import io.millrace.storage.part.PartLayout;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory with one RocksDB and hard links of its files. It opens and closes them, keeps the small records in a column family of their
 * own, and passes the work on parts to {@link PartFiles} and {@link IngestedFiles}. Safe for use by many threads until closed.
 */
public final class RocksMedium implements Medium {
    private static final Logger LOG = LoggerFactory.getLogger(RocksMedium.class);
    /** More than RocksDB wants before it goes on after a full disk. */
    private static final long ROOM_BYTES = 64 << 20;

    private final Path directory;
    private final StoreFailures failures;
    private final DirectoryLock lock;
    private final PartFiles files;
    private final StoreQuota quota;
    private final Database database;
    private final IngestedFiles ingested;
    private final WriteStop writeStop;
    private final Queue<SstOutput.WriteBuffers> spareBuffers = new ConcurrentLinkedQueue<>();

    private RocksMedium(Path directory, StoreFailures failures, DirectoryLock lock, PartFiles files,
            StoreQuota quota, Database database) {
        this.directory = directory;
        this.failures = failures;
        this.lock = lock;
        this.files = files;
        this.quota = quota;
        this.database = database;
        this.ingested = new IngestedFiles(database, files, failures);
        this.writeStop = new WriteStop(database, failures);
    }

    /**
     * Opens or creates it.
     *
     * @throws RetriableException  when another process has the directory, or the disk fails
     * @throws CorruptionException when the database is damaged
     */
    public static RocksMedium open(Path directory, StoreOptions options) {
        StoreFailures failures = new StoreFailures(directory);
        DirectoryLock lock = null;
        try {
            Files.createDirectories(directory);
            lock = DirectoryLock.acquire(directory);
            NativeLibrary.load(directory);
            PartFiles files = new PartFiles(directory);
            StoreQuota quota = new StoreQuota(directory, options.quotaBytes());
            // RocksDB syncs the names in its directory, but not the name of that directory.
            DurableFiles.forceParents(Files.createDirectories(files.database()));
            Database database = DatabaseOpening.open(files.database(), options);
            RocksMedium medium = new RocksMedium(directory, failures, lock, files, quota, database);
            if (!database.isStrict()) {
                medium.ingested.dropUnreadable();
            }
            return medium;
        } catch (IOException e) {
            throw closing(failures.of(e, "opening the store"), lock);
        } catch (RocksDBException e) {
            throw closing(failures.of(e, "opening the store"), lock);
        } catch (RuntimeException e) {
            throw closing(e, lock);
        }
    }

    private static RuntimeException closing(RuntimeException failure, @Nullable DirectoryLock lock) {
        try (DirectoryLock held = lock) {
            return failure;
        } catch (IOException e) {
            failure.addSuppressed(e);
            return failure;
        }
    }

    StoreQuota quota() {
        return quota;
    }

    @Override
    public String place() {
        return directory.toString();
    }

    @Override
    public long totalBytes() {
        return failures.call("asking for the size of the disk", quota::totalBytes);
    }

    @Override
    public long freeBytes() {
        return failures.call("asking for free space", quota::freeBytes);
    }

    @Override
    public void showIn(Meters meters, UnaryOperator<DoubleSupplier> gate) {
        RocksGauges.register(database, meters, gate);
    }

    /** Why the database takes no writes, as last seen by a write or by {@link #checkWriteStop}. Does not block. */
    public Optional<RuntimeException> writeStop() {
        return writeStop.seen();
    }

    /** The same as it is now, also after a failure in the background. Only a stop because the disk is full ends by itself. */
    public Optional<RuntimeException> checkWriteStop() {
        return writeStop.check();
    }

    /** Whether the disk is far from full. It writes a file, since quotas and used-up inodes do not show in the free bytes. */
    public boolean hasRoom() {
        Path trial = directory.resolve(PartDirectory.TMP.directoryName()).resolve("room");
        try {
            Files.write(trial, new byte[4096], StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                    StandardOpenOption.SYNC, StandardOpenOption.DELETE_ON_CLOSE);
            return quota.freeBytes() >= Math.min(ROOM_BYTES, quota.totalBytes() / 10);
        } catch (IOException e) {
            LOG.debug("{} has no room: {}", directory, e.toString());
            return false;
        }
    }

    // ---- records

    @Override
    public byte @Nullable [] get(byte[] key) {
        try {
            return database.db().get(database.meta(), key);
        } catch (RocksDBException e) {
            throw failures.of(e, "reading a record");
        }
    }

    @Override
    public void scan(byte[] prefix, BiConsumer<byte[], byte[]> each) {
        try (RocksIterator iterator = database.db().newIterator(database.meta())) {
            for (iterator.seek(prefix); iterator.isValid(); iterator.next()) {
                byte[] key = iterator.key();
                if (!startsWith(key, prefix)) {
                    break;
                }
                each.accept(key, iterator.value());
            }
            iterator.status();
        } catch (RocksDBException e) {
            throw failures.of(e, "reading records");
        }
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    @Override
    public void write(List<RecordChange> changes) {
        write(changes, database.synced());
    }

    @Override
    public void writeUnsynced(List<RecordChange> changes) {
        write(changes, database.unsynced());
    }

    @Override
    public void compactRecords() {
        // A compaction first flushes, which ends the log. Unforced, it would move a lone file down as it is.
        try (CompactRangeOptions all = new CompactRangeOptions()
                .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce)) {
            database.db().compactRange(database.meta(), null, null, all);
        } catch (RocksDBException e) {
            throw failures.of(e, "compacting the records");
        }
    }

    private void write(List<RecordChange> changes, WriteOptions options) {
        try (WriteBatch write = new WriteBatch()) {
            long sizeBytes = 0;
            for (RecordChange change : changes) {
                byte[] value = change.value();
                sizeBytes += change.key().length + (value == null ? 0 : value.length);
                if (value == null) {
                    write.delete(database.meta(), change.key());
                } else {
                    write.put(database.meta(), change.key(), value);
                }
            }
            quota.take(sizeBytes);
            writeStop.write(write, options);
        } catch (RocksDBException e) {
            throw failures.of(e, "recording changes");
        } catch (IOException e) {
            throw failures.of(e, "recording changes");
        }
    }

    // ---- part files by name

    @Override
    public PartOutput create(PartId part) {
        return new SstOutput(failures, quota, files.path(PartDirectory.TMP, part), spareBuffers);
    }

    @Override
    public IncomingFile receive(PartId part) {
        return new ChannelIncomingFile(files.path(PartDirectory.TMP, part), failures, quota);
    }

    @Override
    public PartFile open(PartDirectory in, PartId part) {
        return withFile(in, part, () -> new ChannelPartFile(files.path(in, part), failures));
    }

    @Override
    public long sizeBytes(PartDirectory in, PartId part) {
        return withFile(in, part, () -> Files.size(files.path(in, part)));
    }

    @Override
    public void sync(PartDirectory in, PartId part) {
        var _ = withFile(in, part, () -> {
            try (FileChannel file = FileChannel.open(files.path(in, part), StandardOpenOption.WRITE)) {
                file.force(false);
                return true;
            }
        });
    }

    @Override
    public void syncNames() {
        failures.run("syncing the names of part files", files::syncNames);
    }

    private <T> T withFile(PartDirectory in, PartId part, StoreFailures.FileCall<T> call) {
        try {
            return call.call();
        } catch (NoSuchFileException e) {
            throw new CorruptionException("part=" + part + ": its file " + files.path(in, part)
                    + " is gone; fetch the part from another replica", e);
        } catch (IOException e) {
            throw failures.of(e, "opening part " + part);
        }
    }

    @Override
    public DirectReader directReader(PartId part) {
        return new DirectSstReader(database, failures, files, part);
    }

    @Override
    public PartInput openPairs(PartDirectory in, PartId part) {
        return new SstInput(database, failures, files.path(in, part));
    }

    @Override
    public boolean exists(PartDirectory in, PartId part) {
        return Files.exists(files.path(in, part));
    }

    @Override
    public Set<PartId> list(PartDirectory in) {
        return failures.call("listing " + in.directoryName(), () -> files.list(in));
    }

    @Override
    public void delete(PartDirectory in, PartId part) {
        failures.run("deleting the file of part " + part, () -> files.delete(in, part));
    }

    @Override
    public void syncDeletions() {
        failures.run("syncing the deletion of files", files::syncDeletions);
    }

    @Override
    public void clear(PartDirectory in) {
        failures.run("emptying " + in.directoryName(), () -> files.clear(in));
    }

    @Override
    public void move(PartId part, PartDirectory from, PartDirectory to) {
        failures.run("moving part " + part + " to " + to.directoryName(), () -> files.move(part, from, to));
    }

    @Override
    public void addName(PartId part, PartDirectory from, PartDirectory to) {
        failures.run("linking part " + part + " to " + to.directoryName(), () -> files.addName(part, from, to));
    }

    @Override
    public void link(List<PartId> parts) {
        failures.run("linking part files", () -> {
            quota.take(0);
            files.link(parts);
        });
    }

    @Override
    public Optional<Path> path(PartDirectory in, PartId part) {
        return Optional.of(files.path(in, part));
    }

    @Override
    public Optional<LooseFiles> looseFiles() {
        return Optional.of(new LooseFiles(directory, file -> new SstInput(database, failures, file)));
    }

    // ---- the database of part files

    @Override
    public void ingest(List<PartId> parts) {
        failures.run("ingesting part files", () -> quota.take(0));
        ingested.add(parts, parts.stream().map(part -> files.path(PartDirectory.TMP, part)).toList());
    }

    @Override
    public void ingestLinked(List<PartId> parts) {
        failures.run("ingesting part files", () -> quota.take(0));
        ingested.addLinked(parts);
    }

    @Override
    public void onLoss(Consumer<PartId> listener) {
        ingested.onLoss(listener);
    }

    @Override
    public Set<PartId> ingested() {
        return Collections.unmodifiableSet(ingested.list().keySet());
    }

    @Override
    public byte @Nullable [] chunk(PartId part, int columnId, int granule, int stream) {
        return chunk(database.caching(), part, PartLayout.key(part, columnId, granule, stream));
    }

    @Override
    public byte @Nullable [] chunkOnce(PartId part, int columnId, int granule, int stream) {
        return chunk(database.uncached(), part, PartLayout.key(part, columnId, granule, stream));
    }

    private byte @Nullable [] chunk(ReadOptions options, PartId part, byte[] key) {
        try {
            return database.db().get(database.parts(), options, key);
        } catch (RocksDBException e) {
            Path file = ingested.paths().get(part);
            if (file != null && !Files.exists(file)) {
                throw new CorruptionException("reading part " + part + ": its file is gone: " + e.getMessage(), e);
            }
            throw failures.of(e, "reading part " + part);
        }
    }

    @Override
    public long[] blockBytes(PartId part, List<Integer> columnIds) {
        return database.blockBytes(part, columnIds);
    }

    @Override
    public void deleteIngested(PartId part) {
        deleteIngested(List.of(part));
    }

    @Override
    public void deleteIngested(List<PartId> parts) {
        ingested.delete(parts);
    }

    @Override
    public boolean relink(PartId part) {
        Path file = ingested.paths().get(part);
        if (file == null || !Files.exists(file)) {
            return false;
        }
        failures.run("linking part " + part, () -> files.link(part, file));
        return true;
    }

    @Override
    public void matchNames(Set<PartId> pending) {
        failures.run("comparing part files with the database", () -> files.match(ingested.takeListed(), pending));
    }

    @Override
    public void close() {
        try (lock; database) {
            spareBuffers.clear();
        } catch (IOException e) {
            throw failures.of(e, "closing the store");
        }
    }
}
