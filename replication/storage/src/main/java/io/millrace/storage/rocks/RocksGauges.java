package io.millrace.storage.rocks;

import io.millrace.coordination.meter.Meters;
import java.util.function.DoubleSupplier;
import java.util.function.UnaryOperator;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics that RocksDB provides without statistics enabled. Any thread, inside the store's gate. */
record RocksGauges(Database database) {
    private static final Logger LOG = LoggerFactory.getLogger(RocksGauges.class);

    /** @param gate admits a reading, or answers {@link Double#NaN} when the store is closed */
    static void register(Database database, Meters meters, UnaryOperator<DoubleSupplier> gate) {
        RocksGauges gauges = new RocksGauges(database);
        register(meters, gate, "millrace_rocksdb_memtable_bytes", "Memory of RocksDB's write buffers.",
                () -> gauges.sum("rocksdb.cur-size-all-mem-tables"));
        register(meters, gate, "millrace_rocksdb_block_cache_bytes",
                "Memory of RocksDB's cache of blocks, write buffers included.", () -> database.cache().getUsage());
        register(meters, gate, "millrace_rocksdb_block_cache_pinned_bytes",
                "Memory of blocks in the cache that are being read.", () -> database.cache().getPinnedUsage());
        register(meters, gate, "millrace_rocksdb_compactions", "Compactions that run now.",
                () -> gauges.one("rocksdb.num-running-compactions"));
        register(meters, gate, "millrace_rocksdb_flushes", "Write buffers that are being flushed now.",
                () -> gauges.one("rocksdb.num-running-flushes"));
        register(meters, gate, "millrace_rocksdb_write_stopped",
                "1 while RocksDB has stopped writes because compactions are behind.",
                () -> gauges.one("rocksdb.is-write-stopped"));
        register(meters, gate, "millrace_rocksdb_delayed_write_bytes_per_second",
                "RocksDB's write rate limit while compactions are behind; 0 if there is none.",
                () -> gauges.one("rocksdb.actual-delayed-write-rate"));
        register(meters, gate, "millrace_rocksdb_background_errors", "Flushes and compactions that have failed.",
                () -> gauges.one("rocksdb.background-errors"));
        register(meters, gate, "millrace_rocksdb_disk_bytes",
                "Files of the database, with the parts that it has taken in.",
                () -> gauges.sum("rocksdb.total-sst-files-size"));
    }

    private static void register(Meters meters, UnaryOperator<DoubleSupplier> gate, String name, String help,
            DoubleSupplier question) {
        meters.gauge(name, help, gate.apply(question));
    }

    private double sum(String property) {
        try {
            return database.db().getAggregatedLongProperty(property);
        } catch (RocksDBException e) {
            return unknown(property, e);
        }
    }

    private double one(String property) {
        try {
            return database.db().getLongProperty(property);
        } catch (RocksDBException e) {
            return unknown(property, e);
        }
    }

    private static double unknown(String property, RocksDBException e) {
        LOG.debug("RocksDB does not tell {}", property, e);
        return Double.NaN;
    }
}
