package io.millrace.storage.mergescheduler;

import java.time.Duration;

/**
 * What the background merges of a node may use, and how long they wait for other replicas.
 *
 * @param memoryBytes   what one merge is planned for, unless its rows are too wide for that
 * @param totalBytes    what all merges are planned for together, and the most that one may take
 * @param takeoverAfter how long a merge is left to each replica that ranks higher
 * @param copyWait      how long a merge waits until another live replica has all its sources
 * @param repairAfter   how long a part must be missing before it is made again from its stand-ins
 */
public record MergeLimits(int threadCount, long memoryBytes, long totalBytes, Duration takeoverAfter, Duration copyWait,
        Duration repairAfter) {
    public MergeLimits {
        if (threadCount < 1 || memoryBytes < 1 || totalBytes < memoryBytes) {
            throw new IllegalArgumentException(
                    "threadCount=" + threadCount + " memoryBytes=" + memoryBytes + " totalBytes=" + totalBytes);
        }
    }

    /** With memory for a merge on each thread. */
    public MergeLimits(int threadCount, long memoryBytes, Duration takeoverAfter, Duration copyWait,
            Duration repairAfter) {
        this(threadCount, memoryBytes, threadCount * memoryBytes, takeoverAfter, copyWait, repairAfter);
    }

    /** The memory stays as it is. */
    public MergeLimits withThreadCount(int count) {
        return new MergeLimits(count, memoryBytes, totalBytes, takeoverAfter, copyWait, repairAfter);
    }

    /** With the usual times. */
    public static MergeLimits of(int threadCount, long memoryBytes) {
        return new MergeLimits(threadCount, memoryBytes, Duration.ofSeconds(30), Duration.ofSeconds(20),
                Duration.ofSeconds(60));
    }

    /**
     * A thread for each processor, and at least two. They share a quarter of the heap. One merge is planned for a half to an eighth of that,
     * so that more threads do not make merges narrower.
     */
    public static MergeLimits ofMachine() {
        int processors = Runtime.getRuntime().availableProcessors();
        int shares = Math.clamp(processors / 4, 2, 8);
        return of(shares, Runtime.getRuntime().maxMemory() / 4 / shares).withThreadCount(Math.max(2, processors));
    }
}
