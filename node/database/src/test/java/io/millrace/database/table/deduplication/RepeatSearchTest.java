package io.millrace.database.table.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.SourceRange;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RepeatSearchTest {
    private static final SourceRange RANGE = new SourceRange("topic-id", "events", 3, 0, 100);

    private static LongColumn longs(long... values) {
        return new LongColumn(values, 0, values.length);
    }

    private static StringColumn strings(String... values) {
        StringColumnBuilder column = new StringColumnBuilder(values.length);
        Stream.of(values).forEach(column::append);
        return column.build();
    }

    private static RepeatSearch search(LongColumn timesMs, String... keys) {
        return new RepeatSearch(
                new MessageRuns.Run(RANGE, 0, longs(LongStream.range(0, keys.length).toArray()), timesMs),
                strings(keys),
                10);
    }

    @Test
    void theWindowBeginsAtARowThatHasPassedAndReachesBothWays() {
        RepeatSearch search = search(longs(100, 109, 110, 91, 90, 119, Long.MAX_VALUE, Long.MAX_VALUE - 9, 0, 100, 100),
                "a", "a", "a",
                "a", "a", "a", "a", "a", "a", "", "");

        assertThat(search.decide().repeats().stream()).containsExactly(1, 3, 5, 7);
    }

    @Test
    void anEqualHashOfAnotherKeyDropsNothing() {
        RepeatSearch search = search(longs(100, 100), "a", "b");

        search.show(new PassedKeys(longs(0, 1), longs(100, 100), search.hashes(), strings("not a", "b")));

        assertThat(search.decide().repeats().stream()).containsExactly(1);
    }

    /** Stored keys are found by these numbers, so they may change only with the format. */
    @Test
    void streamsAndHashesAreStable() {
        assertThat(List.of(KeyTableRows.streamOfKeys(RANGE, "id [String]"), KeyTableRows.streamOfRepeats(RANGE),
                search(longs(0), "a").hashes().valueAt(0)))
                .containsExactly(3126370413852960931L, 2366515502045253958L, 55757778603551L);
    }
}
