package io.millrace.storage.cold;

import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;

/** What the cold disks of a node have done since it started. For any thread. */
record ColdCounts(Counter requests, Counter failures, Counter fetchedBytes, Counter uploadedBytes, Counter cacheHits,
        Counter cacheReadBytes, Counter cacheWrittenBytes, Counter evictedBytes, Counter cacheFailures) {
    private static final String EVENT = "ClickHouseProfileEvents_";

    static ColdCounts in(Meters meters) {
        return new ColdCounts(meters.counter(EVENT + "DiskS3GetObject", "Requests for ranges of cold parts."),
                meters.counter("millrace_cold_failures_total", "Reads and uploads of cold parts that were given up."),
                meters.counter(EVENT + "ReadBufferFromS3Bytes", "Bytes of cold parts that came from S3."),
                meters.counter(EVENT + "WriteBufferFromS3Bytes", "Bytes of cold parts that were sent to S3."),
                meters.counter(EVENT + "CachedReadBufferReadFromCacheHits",
                        "Blocks of cold parts that were read from the cache on disk."),
                meters.counter(EVENT + "CachedReadBufferReadFromCacheBytes",
                        "Bytes of cold parts that were read from the cache on disk."),
                meters.counter(EVENT + "CachedReadBufferCacheWriteBytes",
                        "Bytes of cold parts that were written to the cache on disk."),
                meters.counter(EVENT + "FilesystemCacheEvictedBytes",
                        "Bytes that left the cache on disk to make room."),
                meters.counter("millrace_cold_cache_failures_total",
                        "Files of the cache on disk that could not be written, or were found damaged."));
    }
}
