package io.millrace.storage.cold;

import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The cold disks of a node. For any thread. */
public final class ColdDisks implements AutoCloseable {
    public static final ColdDisks NONE = new ColdDisks(List.of());

    private final List<ColdDisk> disks;
    /** The disks that parts name and the configuration lacks. */
    private final Map<String, ColdDisk> absent = new ConcurrentHashMap<>();

    /** @param disks closed with these */
    public ColdDisks(List<ColdDisk> disks) {
        if (disks.stream().map(ColdDisk::name).distinct().count() < disks.size()) {
            throw new IllegalArgumentException(
                    "two disks have one name: " + disks.stream().map(ColdDisk::name).toList());
        }
        this.disks = List.copyOf(disks);
    }

    public List<ColdDisk> all() {
        return disks;
    }

    public Optional<ColdDisk> find(String name) {
        return disks.stream().filter(disk -> disk.name().equals(name)).findFirst();
    }

    /** A disk that is not configured is always unreachable, and says why. The tails of its parts can still be read. */
    public ColdDisk named(String name) {
        return find(name).orElseGet(() -> absent.computeIfAbsent(name, _ -> new ColdDisk(name, Optional.empty(),
                Optional.empty(), ColdTimeouts.USUAL, ColdMemory.ofHeap(), Meters.NONE, Threads.PLATFORM,
                Ticker.SYSTEM)));
    }

    /** Registers the disks' state. Their activity is counted in the meters that each was opened with. */
    public void showIn(Meters meters) {
        meters.gauge("ClickHouseMetrics_FilesystemCacheSize", "Bytes in the caches of cold disks.",
                () -> disks.stream().mapToLong(ColdDisk::cachedBytes).sum());
        meters.gauge("ClickHouseMetrics_FilesystemCacheSizeLimit", "Bytes that the caches of cold disks may take.",
                () -> disks.stream()
                        .flatMap(disk -> disk.cacheSpace().stream())
                        .mapToDouble(CacheSpace::maxBytes)
                        .sum());
        meters.gauge("ClickHouseMetrics_FilesystemCacheElements", "Files in the caches of cold disks.",
                () -> disks.stream().mapToLong(ColdDisk::cachedFileCount).sum());
        meters.gauge("millrace_cold_disks_away", "Cold disks that do not answer this node.",
                () -> disks.stream().filter(ColdDisk::isAway).count());
    }

    @Override
    public void close() {
        disks.forEach(ColdDisk::close);
    }
}
