package io.millrace.storage.rocks;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.PartLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/** Every native handle of a store, opened in order and closed in reverse. Safe for use by many threads until closed. */
final class Database implements AutoCloseable {
    static {
        RocksDB.loadLibrary();
    }

    private final boolean isStrict;
    private final List<AutoCloseable> handles = new ArrayList<>();
    private final LRUCache cache;
    private final RocksDB db;
    private final ColumnFamilyHandle parts;
    private final ColumnFamilyHandle meta;
    private final Options fileOptions;
    private final ReadOptions caching;
    private final ReadOptions uncached;
    private final WriteOptions synced;
    private final WriteOptions unsynced;
    private final WriteOptions probing;
    private final IngestExternalFileOptions moving;

    /** @param isStrict whether a damaged or lost part file is a reason not to open, and not just not to be read */
    Database(Path path, StoreOptions options, boolean isStrict) throws RocksDBException {
        this.isStrict = isStrict;
        try {
            // The limit is not strict: a strict cache refuses to read, and even to ingest, a file with a block that does not fit; this
            // one goes over by the blocks being read at the moment.
            this.cache = own(new LRUCache(options.cacheBytes(), options.cacheShardBits(), false));
            WriteBufferManager buffers = own(new WriteBufferManager(options.metaBufferBytes() * 2, cache));
            BlockBasedTableConfig table = new BlockBasedTableConfig().setBlockCache(cache)
                    .setBlockSize(16 << 10)
                    .setFormatVersion(6)
                    .setChecksumType(ChecksumType.kXXH3)
                    .setCacheIndexAndFilterBlocks(true);
            ColumnFamilyOptions partsOptions = own(new ColumnFamilyOptions()).setTableFormatConfig(table)
                    .setDisableAutoCompactions(true)
                    .setCompressionType(CompressionType.LZ4_COMPRESSION)
                    .setWriteBufferSize(options.metaBufferBytes());
            ColumnFamilyOptions metaOptions = own(new ColumnFamilyOptions()).setTableFormatConfig(table)
                    .setCompressionType(CompressionType.LZ4_COMPRESSION)
                    .setWriteBufferSize(options.metaBufferBytes());
            DBOptions dbOptions = own(new DBOptions()).setCreateIfMissing(true)
                    .setCreateMissingColumnFamilies(true)
                    .setParanoidChecks(isStrict)
                    // Only writes since the last sync may be cut off; the default forgets all after a damage.
                    .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                    .setMaxOpenFiles(options.maxOpenFiles())
                    .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                    .setKeepLogFileNum(3)
                    .setMaxLogFileSize(4 << 20)
                    // The manifest lists every file that ever came or went, and is read at startup.
                    .setMaxManifestFileSize(64 << 20)
                    .setMaxTotalWalSize(16 << 20)
                    // The empty writes of WriteStop bypass the log, which would otherwise make closing flush.
                    .setAvoidFlushDuringShutdown(true)
                    .setStatsDumpPeriodSec(0)
                    .setWriteBufferManager(buffers);
            List<ColumnFamilyHandle> families = new ArrayList<>();
            List<ColumnFamilyDescriptor> descriptors = List.of(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY,
                    metaOptions), new ColumnFamilyDescriptor(utf8("parts"), partsOptions),
                    new ColumnFamilyDescriptor(utf8(
                            "meta"), metaOptions));
            this.db = own(RocksDB.open(dbOptions, path.toString(), descriptors, families));
            families.forEach(this::own);
            this.parts = families.get(1);
            this.meta = families.get(2);
            BlockBasedTableConfig fileTable = new BlockBasedTableConfig().setNoBlockCache(true)
                    .setBlockSize(16 << 10)
                    .setFormatVersion(6)
                    .setChecksumType(ChecksumType.kXXH3);
            this.fileOptions = own(new Options()).setTableFormatConfig(fileTable)
                    .setCompressionType(
                            CompressionType.LZ4_COMPRESSION);
            this.caching = own(new ReadOptions());
            this.uncached = own(new ReadOptions()).setFillCache(false);
            this.synced = own(new WriteOptions()).setSync(true);
            this.unsynced = own(new WriteOptions());
            this.probing = own(new WriteOptions()).setDisableWAL(true).setNoSlowdown(true);
            this.moving = own(new IngestExternalFileOptions()).setMoveFiles(true);
        } catch (RocksDBException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private <T extends AutoCloseable> T own(T handle) {
        handles.add(handle);
        return handle;
    }

    /** See {@link RocksMedium#blockBytes}. Reads only the index of the file. */
    long[] blockBytes(PartId part, List<Integer> columnIds) {
        List<Slice> keys = new ArrayList<>();
        try {
            List<Range> ranges = new ArrayList<>();
            for (int id : columnIds) {
                Slice first = new Slice(PartLayout.key(part, id, 0));
                keys.add(first);
                keys.add(new Slice(PartLayout.key(part, id + 1, 0)));
                ranges.add(new Range(first, keys.getLast()));
            }
            return db.getApproximateSizes(parts, ranges, SizeApproximationFlag.INCLUDE_FILES);
        } finally {
            keys.forEach(Slice::close);
        }
    }

    boolean isStrict() {
        return isStrict;
    }

    RocksDB db() {
        return db;
    }

    LRUCache cache() {
        return cache;
    }

    ColumnFamilyHandle parts() {
        return parts;
    }

    ColumnFamilyHandle meta() {
        return meta;
    }

    /** For reading files that are not in the database yet. */
    Options fileOptions() {
        return fileOptions;
    }

    ReadOptions caching() {
        return caching;
    }

    /** Uses the block cache, but adds nothing to it. */
    ReadOptions uncached() {
        return uncached;
    }

    WriteOptions synced() {
        return synced;
    }

    WriteOptions unsynced() {
        return unsynced;
    }

    /** For a write that only asks whether writes are taken: it neither waits nor goes to the log. */
    WriteOptions probing() {
        return probing;
    }

    IngestExternalFileOptions moving() {
        return moving;
    }

    @Override
    public void close() {
        RuntimeException first = null;
        for (AutoCloseable handle : handles.reversed()) {
            try {
                handle.close();
            } catch (Exception e) {
                if (first == null) {
                    first = new IllegalStateException("closing the database: " + e, e);
                } else {
                    first.addSuppressed(e);
                }
            }
        }
        handles.clear();
        if (first != null) {
            throw first;
        }
    }
}
