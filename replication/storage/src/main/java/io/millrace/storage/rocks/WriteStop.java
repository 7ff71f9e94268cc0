package io.millrace.storage.rocks;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Whether the database has stopped taking writes. RocksDB stops after a failed write, flush, compaction or change of its manifest. It
 * goes on by itself only if the disk was full, and its Java interface has no way to resume it. Safe for use by many threads.
 */
final class WriteStop {
    private final Database database;
    private final StoreFailures failures;
    private volatile @Nullable RuntimeException ofRocksDb;
    /** A database that was not opened strictly would append behind a torn record of its log, and could not be opened again. */
    private volatile @Nullable DiskException ofTornLog;

    WriteStop(Database database, StoreFailures failures) {
        this.database = database;
        this.failures = failures;
    }

    /** As it was seen last. Does not block. */
    Optional<RuntimeException> seen() {
        DiskException torn = ofTornLog;
        return Optional.ofNullable(torn != null ? torn : ofRocksDb);
    }

    /** Probes with an empty write, which touches no file. RocksDB's Java listener does not know all reasons of a stop. */
    Optional<RuntimeException> check() {
        try (WriteBatch nothing = new WriteBatch()) {
            database.db().write(database.probing(), nothing);
            ofRocksDb = null;
        } catch (RocksDBException e) {
            ofRocksDb = StoreFailures.isPassing(e) ? null : failures.of(e, "writing to RocksDB");
        }
        return seen();
    }

    void write(WriteBatch batch, WriteOptions options) {
        DiskException torn = ofTornLog;
        if (torn != null) {
            throw new DiskException(String.valueOf(torn.getMessage()), torn.isFull(), torn);
        }
        try {
            database.db().write(options, batch);
        } catch (RocksDBException e) {
            RuntimeException failure = failures.of(e, "recording changes");
            if (!database.isStrict() && failure instanceof DiskException disk) {
                ofTornLog = disk;
            }
            check();
            throw failure;
        }
    }
}
