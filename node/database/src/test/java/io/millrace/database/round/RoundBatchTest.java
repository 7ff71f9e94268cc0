package io.millrace.database.round;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RoundBatchTest {
    private static PartFact part(String partition, long minBlock, long maxBlock) {
        return new PartFact(new PartId(partition.hashCode(), minBlock), partition, 1, 1, new ContentChecksum(0, 0), "",
                0, minBlock,
                maxBlock, 0, List.of());
    }

    /** A model of one log: the job reads a part at a time, and inserts and all merges that its cursor allows go on meanwhile. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void eachBlockIsReadOnceWhateverIsMerged(int seed) {
        Random random = new Random(seed);
        Map<PartFact, List<Long>> parts = new HashMap<>();
        List<Long> read = new ArrayList<>();
        JobCursor cursor = JobCursor.start("j", "n1");
        long end = -1;
        int mergeCount = 0;
        for (int step = 0; step < 2000
                || !(cursor.phase() instanceof CursorPhase.BetweenRounds last && last.doneUpTo() == end); step++) {
            String partition = "p" + random.nextInt(3);
            List<PartFact> neighbours = parts.keySet()
                    .stream()
                    .filter(part -> part.tablePartition().equals(partition))
                    .sorted(Comparator.comparingLong(PartFact::minBlock))
                    .toList();
            int action = step < 2000 ? random.nextInt(4) : 3;
            if (action == 0) {
                end++;
                parts.put(part(partition, end, end), List.of(end));
            } else if (action == 1 && neighbours.size() > 1) {
                int at = Math.max(0, neighbours.size() - 2 - random.nextInt(3));
                PartFact first = neighbours.get(at);
                PartFact second = neighbours.get(at + 1);
                if (cursor.allowsMerge(first.minBlock(), second.maxBlock())) {
                    List<Long> both = Stream.concat(parts.remove(first).stream(), parts.remove(second).stream())
                            .toList();
                    parts.put(part(partition, first.minBlock(), second.maxBlock()), both);
                    mergeCount++;
                }
            } else if (cursor.phase() instanceof CursorPhase.BetweenRounds) {
                cursor = cursor.openRound();
            } else if (cursor.phase() instanceof CursorPhase.Opening) {
                cursor = cursor.boundRound(end, "");
            } else {
                List<PartFact> unread = RoundBatch.unread(List.copyOf(parts.keySet()), cursor.round());
                unread.stream().limit(1).forEach(part -> read.addAll(parts.get(part)));
                cursor = unread.size() < 2 ? cursor.endRound(false)
                        : cursor.at(new JobCursor.Place(unread.get(1).minBlock(), unread.get(1).tablePartition(), 0));
            }
        }

        assertThat(read).as("seed %d", seed)
                .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(0, end).boxed().toList());
        assertThat(mergeCount).isGreaterThan(50);
    }

    @Test
    void aPartThatSpansTheCursorIsNotRead() {
        assertThatThrownBy(() -> RoundBatch.unread(List.of(part("all", 8, 11)),
                new CursorPhase.Reading(9, 20, JobCursor.Place.FIRST, "")))
                .hasMessageContaining("all_8_11_0 has rows of two rounds");
    }
}
