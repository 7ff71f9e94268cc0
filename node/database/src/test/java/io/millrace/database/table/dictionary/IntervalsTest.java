package io.millrace.database.table.dictionary;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.table.dictionary.Intervals.Interval;
import io.millrace.database.table.dictionary.Intervals.Point;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class IntervalsTest {
    private static final long[] HALVES = {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE - 1, Long.MAX_VALUE};
    private static final List<Point> POINTS = LongStream.of(HALVES)
            .boxed()
            .flatMap(high -> LongStream.of(HALVES).mapToObj(low -> new Point(high, low)))
            .toList();

    @Test
    void findsWhatALookAtEveryIntervalFinds() {
        Random random = new Random(26);
        for (int round = 0; round < 200; round++) {
            List<Interval> all = IntStream.range(0, random.nextInt(12))
                    .mapToObj(row -> new Interval(POINTS.get(random.nextInt(POINTS.size())),
                            POINTS.get(random.nextInt(POINTS.size())), row))
                    .toList();
            Comparator<Interval> preference = Comparator.comparingInt(Interval::row);
            Intervals intervals = new Intervals(all, preference, -1);
            List<Integer> expected = POINTS.stream()
                    .map(point -> all.stream()
                            .filter(each -> each.first().compareTo(point) <= 0 && point.compareTo(each.last()) <= 0)
                            .min(preference)
                            .map(Interval::row)
                            .orElse(-1))
                    .toList();
            assertThat(POINTS.stream().map(point -> intervals.rowAt(point.high(), point.low()))).as("%s", all)
                    .isEqualTo(expected);
        }
    }
}
