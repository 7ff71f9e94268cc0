package io.millrace.storage.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergePolicyTest {
    private static final long MIB = 1 << 20;
    private static final int INSERTS = 34_500;
    private static final long DAY_MS = 86_400_000;

    private final List<MergeCandidate> parts = new ArrayList<>();
    private MergePolicy policy = new MergePolicy(MergeSettings.DEFAULT, Long.MAX_VALUE, 256 * MIB);
    private long nowMs;
    private long insertedBytes;
    private long mergedBytes;
    private long mergedRows;
    /** What a file takes without rows. */
    private long fixedBytes;

    private void insert(int count, long fileBytes) {
        for (int i = 0; i < count; i++) {
            parts.add(new MergeCandidate(1 + fileBytes / 50, fileBytes, fileBytes * 4, nowMs, 0));
            insertedBytes += fileBytes;
        }
    }

    private List<Integer> select() {
        return policy.select(List.of(IntStream.range(0, parts.size()).boxed().toList()), parts::get, parts.size(),
                parts.isEmpty() ? nowMs : parts.getLast().sinceMs(), nowMs);
    }

    private void mergeAll() {
        for (List<Integer> chosen = select(); !chosen.isEmpty(); chosen = select()) {
            List<MergeCandidate> sources = parts.subList(chosen.getFirst(), chosen.getLast() + 1);
            assertThat(chosen.size()).isEqualTo(sources.size()).isBetween(2, policy.settings().maxSourceCount());
            MergeCandidate result = new MergeCandidate(sources.stream().mapToLong(MergeCandidate::rowCount).sum(),
                    sources.stream().mapToLong(MergeCandidate::fileBytes).sum() - fixedBytes * (sources.size() - 1),
                    sources.stream().mapToLong(MergeCandidate::memoryBytes).sum(), nowMs, 0);
            sources.clear();
            sources.add(result);
            mergedBytes += result.fileBytes();
            mergedRows += result.rowCount();
        }
    }

    @ParameterizedTest
    @CsvSource({"2000, 2500, 100, 40, 10", "100000, 2500, 100, 40, 10", "100000, 5, 100, 40, 10",
        "100000, 600000, 100, 40, 10", "100000, 2500, 3, 100, 80"})
    void steadyInsertsLeaveFewPartsAndAreRewrittenSeldom(long meanBytes, long pauseMs, int maxSourceCount,
            int maxBusyParts, int maxQuietParts) {
        policy = new MergePolicy(new MergeSettings(maxSourceCount, 4L << 30, 0, 1000, 3000), Long.MAX_VALUE, 256 * MIB);
        Random random = new Random(1);
        int mostParts = 0;
        for (int i = 0; i < INSERTS; i++) {
            nowMs += pauseMs;
            insert(1, 1 + random.nextLong(2 * meanBytes));
            mostParts = Math.max(mostParts, parts.size());
            mergeAll();
        }
        assertThat(mostParts).isLessThanOrEqualTo(maxBusyParts);
        assertThat((double) mergedBytes / insertedBytes).isLessThan(Math.log(INSERTS) / Math.log(2));
        for (int day = 0; day < 7; day++) {
            nowMs += DAY_MS;
            mergeAll();
        }
        assertThat(parts).hasSizeLessThanOrEqualTo(maxQuietParts);
    }

    @ParameterizedTest
    @CsvSource({"150, 1.05", "3000, 2.1"})
    void theBlocksOfABacklogAreMergedWidelyAndTheRestSoonAfterIt(int blockCount, double mostRewrites) {
        for (int i = 0; i < blockCount; i++) {
            nowMs += 1000;
            insert(1, 12 * MIB);
            mergeAll();
            assertThat(parts.size()).isLessThan(50);
        }
        nowMs += 10_000;
        mergeAll();

        assertThat((double) mergedBytes / insertedBytes).isLessThan(mostRewrites);
        assertThat(parts.stream().filter(part -> part.fileBytes() == 12 * MIB)).hasSizeLessThan(9);
    }

    @ParameterizedTest
    @CsvSource({"400", "34500"})
    void rowsOfTinyPartsAreRewrittenSeldom(int insertCount) {
        fixedBytes = 1500;
        for (int i = 0; i < insertCount; i++) {
            nowMs += 10;
            parts.add(new MergeCandidate(1, fixedBytes + 5, 16, nowMs, 0));
            mergeAll();
            assertThat(parts.size()).isLessThan(40);
        }
        assertThat((double) mergedRows / insertCount).isLessThan(Math.log(insertCount) / Math.log(2));
    }

    @Test
    @Tag("slow")
    void soDoesADayOfFiveBlocksASecond() {
        aDayOfEarlyFlushesRewritesARowAtMostSixTimes(200, 20);
    }

    @ParameterizedTest
    @CsvSource({"1000, 1", "4000, 4"})
    void aDayOfEarlyFlushesRewritesARowAtMostSixTimes(long periodMs, int rowCount) {
        fixedBytes = 1500;
        long insertedRows = 0;
        for (; nowMs < DAY_MS; nowMs += periodMs) {
            parts.add(new MergeCandidate(rowCount, fixedBytes + 50L * rowCount, 200L * rowCount, nowMs, 0));
            insertedRows += rowCount;
            mergeAll();
            assertThat(parts.size()).isLessThan(50);
        }
        assertThat((double) mergedRows / insertedRows).isLessThanOrEqualTo(6);
    }

    @Test
    void aSmallTableEndsAsOnePart() {
        insert(1, 10_000);
        insert(1, 10);
        nowMs = 600_000;
        assertThat(select()).hasSize(2);
    }

    @Test
    void aTableThatWasNeverMergedCatchesUp() {
        insert(INSERTS, 5000);
        nowMs += DAY_MS;
        mergeAll();
        assertThat(parts).hasSizeLessThan(50);
        assertThat((double) mergedBytes / insertedBytes).isLessThan(5);
    }

    @Test
    void aHandfulOfPartsIsMergedOnlyWithAge() {
        insert(7, 1000);
        nowMs = 60_000;
        assertThat(select()).isEmpty();
        nowMs = 600_000;
        assertThat(select()).hasSize(7);
    }

    @Test
    void aLargePartIsRewrittenForASmallOneOnlyWhenForced() {
        insert(1, 100 * MIB);
        insert(1, 1000);
        nowMs = DAY_MS;
        assertThat(select()).isEmpty();
        policy = new MergePolicy(new MergeSettings(100, 4L << 30, DAY_MS, 1000, 3000), Long.MAX_VALUE, 256 * MIB);
        assertThat(select()).hasSize(2);
    }

    @Test
    void aLowLimitOfPartsDoesNotHoldInsertsBackForEver() {
        policy = new MergePolicy(new MergeSettings(100, 4L << 30, 0, 1000, 3), Long.MAX_VALUE, 256 * MIB);
        insert(1, 100 * MIB);
        insert(1, 10 * MIB);
        insert(1, MIB);
        assertThat(select()).containsExactly(1, 2);
    }

    @Test
    void resultsStayWithinTheLimitsOfSizeAndMemory() {
        policy = new MergePolicy(MergeSettings.DEFAULT, 10 * MIB, 256 * MIB);
        insert(200, MIB);
        assertThat(select()).hasSize(10);
        parts.replaceAll(part -> new MergeCandidate(16, MIB, 16 * MIB, 0, 0));
        assertThat(select()).hasSize(3);
    }

    @Test
    void ofSimilarMergesTheOldestPartsGoFirst() {
        insert(3, MIB);
        insert(150, MIB - 1000);
        assertThat(select()).startsWith(0);
    }

    @Test
    void partsOfDifferentRunsAreNotMerged() {
        insert(100, 1000);
        assertThat(policy.select(parts.stream().map(List::of).toList(), part -> part, 100, 0, DAY_MS)).isEmpty();
    }
}
