package io.millrace.storage.cold;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.medium.PartOutput;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One disk of cold parts: an object store, its cache and its health. For any thread. Whatever needs the store fails with a
 * {@link UserException}: S3_ERROR, or the error of a statement that is cancelled meanwhile.
 */
public final class ColdDisk implements AutoCloseable {
    private final String name;
    private final Optional<CacheSpace> cacheSpace;
    private final Threads threads;
    private final ColdCounts counts;
    private final DiskRequests line;
    private final Optional<FileCache> cache;
    private final DiskBlocks blocks;

    /** @param objects empty for a disk that is not configured */
    ColdDisk(String name, Optional<ObjectStore> objects, Optional<CacheSpace> cacheSpace, ColdTimeouts maxWait,
            ColdMemory memory, Meters meters, Threads threads, Ticker ticker) {
        this.name = name;
        this.cacheSpace = cacheSpace;
        this.threads = threads;
        this.counts = ColdCounts.in(meters);
        this.line = new DiskRequests(name, objects, maxWait, threads, ticker, counts);
        this.cache = cacheSpace.map(space -> FileCache.open(space, counts));
        this.blocks = new DiskBlocks(cache, new Downloads(line, cache, memory.downloadBytes(), threads, ticker),
                memory);
    }

    /**
     * It sends no request before its first use.
     *
     * @param objects closed with the disk
     */
    public static ColdDisk open(String name, ObjectStore objects, Optional<CacheSpace> cache, Meters meters) {
        return new ColdDisk(name, Optional.of(objects), cache, ColdTimeouts.USUAL, ColdMemory.ofHeap(), meters,
                Threads.PLATFORM, Ticker.SYSTEM);
    }

    public static ColdDisk open(String name, ObjectStore objects, Optional<CacheSpace> cache, Threads threads,
            Ticker ticker) {
        return new ColdDisk(name, Optional.of(objects), cache, ColdTimeouts.USUAL, ColdMemory.ofHeap(), Meters.NONE,
                threads, ticker);
    }

    public String name() {
        return name;
    }

    /** To list and delete. Its calls are not watched, and have only the store's own timeouts. */
    public ObjectStore objects() {
        return line.objects();
    }

    public Optional<CacheSpace> cacheSpace() {
        return cacheSpace;
    }

    /** The size of the files in its cache. */
    public long cachedBytes() {
        return cache.map(FileCache::sizeBytes).orElse(0L);
    }

    int cachedFileCount() {
        return cache.map(FileCache::fileCount).orElse(0);
    }

    /** Forgets all blocks, on disk and in memory. Running queries fetch them again. */
    public void dropCache() {
        blocks.dropAll();
    }

    /** The failure that has made it {@linkplain #isAway unreachable}. */
    public Optional<String> absence() {
        return line.absence();
    }

    /** Whether a request has failed, and every probe since. It does not wait. */
    public boolean isAway() {
        return line.isAway();
    }

    /** @throws UserException S3_ERROR with the cause, while the disk {@linkplain #isAway is unreachable} */
    public void requirePresent() {
        line.requirePresent();
    }

    /** Streams a part's file into an object, which {@link PartOutput#finish} makes visible. */
    public PartOutput create(String key, long expectedBytes) {
        return new ColdOutput(line, counts, threads, key, expectedBytes);
    }

    /** Fetches what a replica keeps of a cold part. All its checksums are compared, and it is that of this part with this size. */
    public byte[] readTail(String key, PartId part, long sizeBytes) {
        try {
            return TailReading.read(line, key, part, sizeBytes);
        } catch (CorruptionException e) {
            throw new UserException(ErrorCode.S3_ERROR,
                    "the object " + line.address(key) + " is damaged: " + e.getMessage(), e);
        }
    }

    /**
     * It reads nothing yet.
     *
     * @param keptTail gives what {@link #readTail} gave, each time that it is needed and is no longer in memory
     */
    public ColdFile open(String key, PartId part, long sizeBytes, Supplier<byte[]> keptTail) {
        return new ColdFile(this, key, part, sizeBytes, keptTail);
    }

    DiskRequests line() {
        return line;
    }

    DiskBlocks blocks() {
        return blocks;
    }

    /** Does not wait. Threads that are waiting for the store fail. */
    @Override
    public void close() {
        line.close();
    }
}
