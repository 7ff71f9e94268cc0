package io.millrace.storage.cold;

import static io.millrace.storage.cold.ColdFileTest.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Task;
import io.millrace.storage.medium.PartChunks;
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
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cache, reading ahead, and a store that is away. The cache's size tells what a query has fetched. */
@Timeout(60)
class ColdReadsTest {
    private static final int GRANULES = 40;
    private static final int CHUNK_BYTES = 16_400;
    private static final long COLUMN_BYTES = (long) GRANULES * CHUNK_BYTES;
    private static final RandomFile WRITTEN = RandomFile.even(new Random(1), 20, GRANULES, CHUNK_BYTES);
    /** The usual limits, with fewer glances. */
    private static final ColdTimeouts TIMEOUT = new ColdTimeouts(ColdTimeouts.USUAL.firstSilence(),
            ColdTimeouts.USUAL.secondSilence(),
            ColdTimeouts.USUAL.probePause(), Duration.ofSeconds(1));

    @TempDir
    private Path directory;

    private final VirtualTime time = new VirtualTime();
    private final MemoryObjects bucket = new MemoryObjects(() -> 0);
    private final AtomicInteger requests = new AtomicInteger();
    private final List<ColdDisk> disks = new ArrayList<>();

    @AfterEach
    void close() {
        disks.forEach(ColdDisk::close);
    }

    /** As after a start. Only the last block and the last index stay decoded. */
    private ColdDisk disk(long cacheBytes, long downloadBytes) {
        disks.add(new ColdDisk("s3", Optional.of(bucket.at("")),
                Optional.of(new CacheSpace(directory, cacheBytes)).filter(_ -> cacheBytes > 0), TIMEOUT,
                new ColdMemory(1, 1, downloadBytes), Meters.NONE, time, time));
        return disks.getLast();
    }

    private ColdFile open(long cacheBytes) {
        ColdDisk disk = disk(cacheBytes, 64 << 20);
        ColdFile file = bucket.keys().isEmpty() ? WRITTEN.putOn(disk) : WRITTEN.openOn(disk);
        requests.set(0);
        answerAfter(Duration.ZERO);
        return file;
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
    void readersThatTakeTurnsKeepTheirIndexes() {
        ColdDisk disk = disk(0, 64 << 20);
        AtomicInteger tailReads = new AtomicInteger();
        List<PartChunks> readers = Stream.of(3, 4).map(seed -> {
            RandomFile written = RandomFile.even(new Random(seed), 1, 4, CHUNK_BYTES);
            long sizeBytes = written.putOn(disk).sizeBytes();
            byte[] tail = disk.readTail(written.key(), written.part(), sizeBytes);
            return disk.open(written.key(), written.part(), sizeBytes, () -> {
                tailReads.incrementAndGet();
                return tail;
            }).forOneReader();
        }).toList();
        IntStream.range(0, 4).forEach(granule -> readers.forEach(reader -> reader.chunk(0, granule, 0)));
        assertThat(tailReads).hasValue(2);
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

    /** From now on each request is counted, and is answered after so long. */
    private void answerAfter(Duration delay) {
        bucket.beforeEach((_, _) -> {
            requests.incrementAndGet();
            try {
                time.sleep(delay);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw DiskRequests.failure("interrupted");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1 << 30})
    void granulesThatAScanSkipsDoNotEndItsReadingAhead(long cacheBytes) {
        int granuleCount = 200;
        ColdFile file = RandomFile.even(new Random(2), 1, granuleCount, CHUNK_BYTES).putOn(disk(cacheBytes, 1 << 20));
        answerAfter(Duration.ofMillis(30));
        try (ReadAhead ahead = new ReadAhead(granuleCount, (granule, id) -> new ReadAhead.Chunk(file, id, granule),
                1)) {
            IntStream.range(0, granuleCount).filter(granule -> granule % 7 != 6).forEach(granule -> {
                ahead.before(granule, 0, ReadAhead.WHOLE);
                assertThat(file.chunk(0, granule, 0)).hasSize(CHUNK_BYTES);
            });
        }
        assertThat(requests.get()).isLessThan(granuleCount / 8);
    }

    @Test
    void readersShareADownloadThatOutlivesACancelledOne() throws InterruptedException {
        ColdFile file = open(0);
        answerAfter(Duration.ofSeconds(2));
        AtomicInteger served = new AtomicInteger();
        Task first = time.start("first", () -> {
            check(file, 1, 1);
            served.incrementAndGet();
        });
        time.sleep(Duration.ofSeconds(1));
        try (Allowance query = Allowance.unlimited()) {
            query.cancel();
            assertThatThrownBy(() -> query.during(() -> file.chunk(1, 1, 0))).hasMessage("Query was cancelled");
        }
        assertThat(first.join(Duration.ofSeconds(2))).isTrue();
        assertThat(served).hasValue(1);
        assertThat(requests).hasValue(1);
    }

    @Test
    void aSilentStoreIsAwayUntilAProbeIsAnswered() throws InterruptedException {
        scan(open(1 << 30), 1);
        ColdFile file = open(1 << 30);
        answerAfter(Duration.ofDays(1));
        long startNs = time.nanoTime();
        assertFails(() -> scan(file, 2), "No answer came for memory:/" + WRITTEN.key());
        assertFails(() -> scan(file, 3), "disk 's3' is away");
        assertFails(() -> file.disk().create("other", 0), "disk 's3' is away");
        scan(file, 1);
        assertThat(Duration.ofNanos(time.nanoTime() - startNs)).isBetween(Duration.ofSeconds(20),
                Duration.ofSeconds(26));

        answerAfter(Duration.ZERO);
        time.sleep(Duration.ofSeconds(2));
        check(file, 2, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProbeThatFailsAfterALaterAnswerDoesNotMakeTheDiskAway(boolean wasAway) throws InterruptedException {
        ColdFile file = open(0);
        answerAfter(Duration.ofDays(1));
        FutureTask<byte[]> read = new FutureTask<>(() -> file.disk().readTail("other", WRITTEN.part(), 100));
        Task slow = time.start("slow", read);
        time.sleep(TIMEOUT.firstSilence().plus(TIMEOUT.secondSilence()).plusSeconds(1));
        assertThat(requests).as("two tries and the probe").hasValue(3);

        if (wasAway) {
            bucket.beforeEach((_, _) -> {
                throw DiskRequests.failure("reset");
            });
            assertFails(() -> check(file, 1, 0), "reset");
            assertThat(file.disk().isAway()).isTrue();
            bucket.beforeEach((_, _) -> {});
            bucket.at("").delete(List.of(WRITTEN.key())); // so the answer to the next probe has no bytes
        } else {
            answerAfter(Duration.ZERO);
            check(file, 1, 0);
        }

        assertThat(slow.join(TIMEOUT.firstSilence())).isTrue();
        assertThat(read.exceptionNow()).hasMessageContaining("No answer");
        assertThat(file.disk().isAway()).isFalse();
    }

    @Test
    void probesGoOnAfterAnUnexpectedFailure() throws InterruptedException {
        ColdFile file = open(0);
        bucket.beforeEach((_, _) -> {
            throw file.disk().isAway() ? new IllegalStateException("of the client") : DiskRequests.failure("refused");
        });
        assertFails(() -> scan(file, 1), "refused");
        time.sleep(Duration.ofMillis(1500));
        assertThat(file.disk().isAway()).isTrue();

        answerAfter(Duration.ZERO);
        time.sleep(Duration.ofSeconds(2));
        check(file, 1, 0);
    }

    /** S3 answers so to keys that may not list the whole bucket. */
    @Test
    void aMissingObjectDoesNotMakeTheDiskAwayWhereAllMissingKeysAreRefused() throws InterruptedException {
        ColdFile file = open(0);
        BiConsumer<String, String> refuseMissing = (_, key) -> {
            if (!bucket.keys().contains(key)) {
                throw DiskRequests.failure("S3 answers 403");
            }
        };
        bucket.beforeEach(refuseMissing);
        assertFails(() -> file.disk().readTail("lost", WRITTEN.part(), 100), "403");
        check(file, 1, 0);

        answerAfter(Duration.ofDays(1));
        assertFails(() -> file.disk().readTail("lost", WRITTEN.part(), 100), "No answer");
        bucket.beforeEach(refuseMissing);
        time.sleep(Duration.ofSeconds(4));
        check(file, 1, 1);
    }

    @Test
    void oneRefusedObjectDoesNotMakeTheDiskAway() {
        ColdFile file = open(0);
        bucket.beforeEach((_, key) -> {
            if (key.equals(WRITTEN.key())) {
                throw DiskRequests.failure("S3 answers 403");
            }
        });
        assertFails(() -> scan(file, 1), "S3 answers 403");
        assertThat(file.disk().isAway()).isFalse();
    }
}
