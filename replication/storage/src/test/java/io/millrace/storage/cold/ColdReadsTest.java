package io.millrace.storage.cold;

import static io.millrace.storage.cold.ColdFileTest.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.values.allowance.Allowance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The cache, reading ahead, and a store that is away. The cache's size tells what a query has fetched. */
@Timeout(60)
class ColdReadsTest {
    private static final int GRANULES = 40;
    private static final int CHUNK_BYTES = 16_400;
    private static final long COLUMN_BYTES = (long) GRANULES * CHUNK_BYTES;
    private static final RandomFile WRITTEN = RandomFile.even(new Random(1), 20, GRANULES, CHUNK_BYTES);

    @TempDir
    private Path directory;

    private final MemoryObjects bucket = new MemoryObjects(() -> 0);
    private final AtomicInteger requests = new AtomicInteger();
    private final List<ColdDisk> disks = new ArrayList<>();

    @AfterEach
    void close() {
        disks.forEach(ColdDisk::close);
    }

    /** As after a start. Only the last block stays decoded. */
    private ColdFile open(long cacheBytes, Patience patience) {
        ColdDisk disk = new ColdDisk("s3", Optional.of(bucket.at("")),
                Optional.of(new CacheSpace(directory, cacheBytes)).filter(_ -> cacheBytes > 0), patience,
                new ColdMemory(1 << 20, 1, 64 << 20), Meters.NONE, Threads.PLATFORM, Ticker.SYSTEM);
        disks.add(disk);
        ColdFile file = bucket.keys().isEmpty() ? WRITTEN.putOn(disk) : WRITTEN.openOn(disk);
        requests.set(0);
        bucket.beforeEach((_, _) -> requests.incrementAndGet());
        return file;
    }

    private ColdFile open(long cacheBytes) {
        return open(cacheBytes, Patience.USUAL);
    }

    private static void check(ColdFile file, int column, int granule) {
        byte[] expected = WRITTEN.chunks().get(column * GRANULES + granule).value();
        assertThat(Arrays.mismatch(file.chunk(column, granule, 0), expected)).isNegative();
    }

    private static void scan(ColdFile file, int column, IntStream granules) {
        try (ReadAhead ahead = new ReadAhead(GRANULES, (granule, id) -> new ReadAhead.Chunk(file, id, granule), 1)) {
            granules.forEach(granule -> {
                ahead.before(granule, column, ReadAhead.WHOLE);
                check(file, column, granule);
            });
        }
    }

    private static void scan(ColdFile file, int column) {
        scan(file, column, IntStream.range(0, GRANULES));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @Test
    void aScanFetchesOnlyItsColumnInAFewRequestsAndOnlyOnce() {
        ColdFile file = open(1 << 30);
        scan(file, 7);
        assertThat(requests.get()).isBetween(2, 7);
        assertThat(file.disk().cachedBytes()).isBetween(COLUMN_BYTES, file.sizeBytes() / 18);
        scan(file, 8, IntStream.range(0, GRANULES).map(granule -> GRANULES - 1 - granule));
        assertThat(requests.get()).isLessThanOrEqualTo(14);

        ColdFile restarted = open(1 << 30);
        scan(restarted, 7);
        scan(restarted, 8);
        assertThat(requests).hasValue(0);
    }

    @Test
    void aScanWithoutACacheReadsAheadToo() {
        scan(open(0), 7);
        assertThat(requests.get()).isBetween(2, 7);
    }

    @Test
    void singleGranulesFetchNothingElse() {
        ColdFile file = open(1 << 30);
        scan(file, 1, IntStream.of(0));
        scan(file, 2, IntStream.of(3, 11, 19, 30));
        assertThat(requests).hasValue(5);
        assertThat(file.disk().cachedBytes()).isLessThan(7 * CHUNK_BYTES);
    }

    @Test
    void mergesAndBackupsReadPastTheCache() throws IOException {
        ColdFile file = open(1 << 30);
        for (int granule = 0; granule < GRANULES; granule++) {
            check(file, 1, granule);
            check(file, 2, granule);
        }
        assertThat(requests.get()).isLessThanOrEqualTo(12);
        file.openPairs().verify();
        assertThat(files()).isEmpty();
    }

    @Test
    void theLeastRecentlyUsedLeaveFirstAndRemovedPartsAtOnce() throws IOException {
        long limitBytes = COLUMN_BYTES * 5 / 2;
        ColdFile file = open(limitBytes);
        IntStream.of(1, 2, 1, 3).forEach(column -> scan(file, column));
        assertThat(files().stream().mapToLong(each -> each.toFile().length()).sum()).isLessThanOrEqualTo(limitBytes);
        requests.set(0);
        scan(file, 1);
        assertThat(requests).hasValue(0);
        scan(file, 2);
        assertThat(requests.get()).isPositive();
        file.discard();
        assertThat(files()).isEmpty();
        assertThat(file.disk().cachedBytes()).isZero();
    }

    @Test
    void tornChangedAndLostFilesAreFetchedAgain() throws IOException {
        scan(open(1 << 30), 1);
        List<Path> files = files();
        Files.write(files.get(0), new byte[10]);
        Files.write(files.get(1), new byte[(int) Files.size(files.get(1))]);
        Path foreign = Files.writeString(directory.resolve("notes.txt"), "not the cache's");
        ColdFile file = open(1 << 30);
        Files.delete(files.get(2));
        scan(file, 1);
        assertThat(requests.get()).isGreaterThanOrEqualTo(3);
        file.disk().dropCache();
        assertThat(files()).containsExactly(foreign);
    }

    @Test
    void theCacheGivesWayOnAFullDisk() throws IOException {
        AtomicLong spareBytes = new AtomicLong(1 << 20);
        FileCache cache = new FileCache(new CacheSpace(directory, 1 << 20), spareBytes::get, InstantSource.system(),
                ColdCounts.in(Meters.NONE));
        assertThat(cache.put(new Span(WRITTEN.part(), 0, 100), new byte[100])).isTrue();
        spareBytes.set(-1);
        assertThat(cache.put(new Span(WRITTEN.part(), 100, 100), new byte[100])).isFalse();
        assertThat(files()).isEmpty();
        assertThat(cache.sizeBytes()).isZero();
    }

    /** Each request releases the result, and then waits for a permit of {@code answers}. */
    private Semaphore hang(Semaphore answers) {
        Semaphore asked = new Semaphore(0);
        bucket.beforeEach((_, _) -> {
            asked.release();
            try {
                answers.acquire();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw DiskLine.failure("interrupted");
            }
        });
        return asked;
    }

    @Test
    void readersShareADownloadThatOutlivesACancelledOne() throws InterruptedException {
        ColdFile file = open(0);
        Semaphore answers = new Semaphore(0);
        Semaphore asked = hang(answers);
        AtomicInteger served = new AtomicInteger();
        Thread first = Thread.ofVirtual().start(() -> {
            check(file, 1, 1);
            served.incrementAndGet();
        });
        asked.acquire();
        try (Allowance query = Allowance.unlimited()) {
            query.cancel();
            assertThatThrownBy(() -> query.during(() -> file.chunk(1, 1, 0))).hasMessage("Query was cancelled");
        }
        answers.release();
        first.join();
        assertThat(served).hasValue(1);
        assertThat(asked.availablePermits()).isZero();
    }

    @Test
    void aSilentStoreIsAwayUntilAProbeIsAnswered() throws InterruptedException {
        scan(open(1 << 30), 1);
        Duration brief = Duration.ofMillis(150);
        ColdFile file = open(1 << 30, new Patience(brief, brief, brief, Duration.ofMillis(5)));
        Semaphore answers = new Semaphore(0);
        var _ = hang(answers);
        assertFails(() -> scan(file, 2), "No answer came for memory:/" + WRITTEN.key());
        while (!file.disk().isAway()) {
            Thread.sleep(5);
        }
        assertFails(() -> scan(file, 3), "disk 's3' is away");
        assertFails(() -> file.disk().create("other", 0), "disk 's3' is away");
        scan(file, 1);

        answers.release(1000);
        while (file.disk().isAway()) {
            Thread.sleep(5);
        }
        check(file, 2, 0);
    }

    @Test
    void oneRefusedObjectDoesNotMakeTheDiskAway() {
        ColdFile file = open(0);
        bucket.beforeEach((_, key) -> {
            if (key.equals(WRITTEN.key())) {
                throw DiskLine.failure("S3 answers 403");
            }
        });
        assertFails(() -> scan(file, 1), "S3 answers 403");
        assertThat(file.disk().isAway()).isFalse();
    }
}
