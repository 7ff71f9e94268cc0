package io.millrace.server.config;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.ingest.budget.CommitBudget;
import io.millrace.storage.replica.ScrubLimits;
import io.millrace.storage.rocks.StoreOptions;
import java.lang.management.ManagementFactory;

/**
 * The keys that say how much of the machine storage and ingestion use. Their defaults follow from the machine.
 *
 * @param blockCacheBytes     {@code block_cache_size}
 * @param scrubBytesPerSecond {@code scrub_bytes_per_second}
 * @param ingestThreadCount   {@code ingest_pool_size}
 * @param commitsPerSecond    {@code kafka_commits_per_second}
 * @param keyIndexBytes       {@code kafka_key_index_size}
 */
public record MachineSection(long blockCacheBytes, long scrubBytesPerSecond, int ingestThreadCount,
        int commitsPerSecond, long keyIndexBytes) {
    private static final long MEMTABLE_BYTES = 4L << 20;
    private static final long HEAP_BYTES_FOR_EACH_THREAD = 30L << 20;

    static MachineSection parse(ConfigNode root) {
        long machineBytes = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean machine
                ? machine.getTotalMemorySize()
                : 0;
        return new MachineSection(
                NodeConfigParser.number(root, "block_cache_size",
                        StoreOptions.cacheBytesFor(Runtime.getRuntime().maxMemory(), machineBytes), 1 << 20, 1L << 40),
                NodeConfigParser.number(root, "scrub_bytes_per_second", ScrubLimits.DEFAULT_BYTES_PER_SECOND, 1 << 16,
                        1L << 40),
                (int) NodeConfigParser.number(root, "ingest_pool_size",
                        ingestThreadsFor(Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory()),
                        0, 1024),
                (int) NodeConfigParser.number(root, "kafka_commits_per_second",
                        CommitBudget.commitsPerSecondFor(Runtime.getRuntime().availableProcessors()), 1, 100_000),
                NodeConfigParser.number(root, "kafka_key_index_size",
                        Math.max(KafkaSetup.LEAST_KEY_INDEX_BYTES,
                                (machineBytes - Runtime.getRuntime().maxMemory()) / 4),
                        0, 1L << 40));
    }

    /** Each consumer has two threads of its own, so two cores need no pool. */
    static int ingestThreadsFor(int cores, long heapBytes) {
        return cores <= 2 ? 0 : Math.clamp(heapBytes / HEAP_BYTES_FOR_EACH_THREAD, 0, cores);
    }

    public StoreOptions storeOptions(long quotaBytes) {
        long descriptorLimit = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : 0;
        return new StoreOptions(blockCacheBytes, Math.min(MEMTABLE_BYTES, blockCacheBytes / 2),
                StoreOptions.openFilesFor(blockCacheBytes, descriptorLimit), quotaBytes);
    }
}
