package io.millrace.database.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.access.Quota;
import io.millrace.catalog.access.QuotaResource;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AccessStatement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class QuotaCountersTest {
    private static QuotaCounters counters(String clauses) {
        return new QuotaCounters(Quota.empty(new UUID(1, 2), "q")
                .changed((AccessStatement.DefineQuota) SqlParser.parse("CREATE QUOTA q " + clauses).statement(), null));
    }

    private static boolean admits(QuotaCounters counters, String key, long second) {
        return counters
                .add(key, Map.of(QuotaResource.QUERIES, 1L), List.of(QuotaResource.QUERIES), 0,
                        Instant.ofEpochSecond(second))
                .isEmpty();
    }

    @Test
    void eachIntervalStartsAgainAtItsEnd() {
        QuotaCounters counters = counters("FOR INTERVAL 1 MINUTE MAX queries = 1, FOR INTERVAL 1 HOUR MAX queries = 3");

        assertThat(IntStream.of(30, 59, 60, 120, 3600).mapToObj(second -> admits(counters, "", second)))
                .containsExactly(true, false, true, false, true);
    }

    @Test
    void furtherKeysShareACounterUntilIntervalsEnd() {
        QuotaCounters counters = counters("FOR INTERVAL 1 MINUTE MAX queries = 1");
        assertThat(IntStream.rangeClosed(0, QuotaCounters.MAX_KEYS).allMatch(i -> admits(counters, "k" + i, 1)))
                .isTrue();

        assertThat(admits(counters, "new", 2)).isFalse();
        assertThat(admits(counters, "k0", 2)).isFalse();
        assertThat(counters.keys()).hasSize(QuotaCounters.MAX_KEYS + 1).contains(QuotaCounters.OTHER_KEYS);
        assertThat(admits(counters, "new", 60)).isTrue();
        assertThat(counters.keys()).containsExactly("new");
    }

    @Test
    void randomizedIntervalsEndAtDifferentTimes() {
        QuotaCounters counters = counters("FOR RANDOMIZED INTERVAL 1 HOUR TRACKING ONLY");
        Instant now = Instant.ofEpochSecond(1_000_000);

        assertThat(List.of("a", "b", "c").stream().map(key -> counters.usage(key, now).getFirst().end()))
                .doesNotHaveDuplicates()
                .allMatch(end -> end.isAfter(now) && !end.isAfter(now.plusSeconds(3600)));
    }

    @Test
    void theTimeOfARunningStatementCounts() {
        QuotaCounters counters = counters("FOR INTERVAL 1 HOUR MAX execution_time = 0.5");
        List<QuotaResource> time = List.of(QuotaResource.EXECUTION_TIME);

        assertThat(counters.add("", Map.of(time.getFirst(), 400_000_000L), time, 0, Instant.EPOCH)).isEmpty();
        assertThat(counters.add("", Map.of(), time, 200_000_000, Instant.EPOCH)).isPresent();
    }

    @Test
    void refusesByNameWhatItDoesNotCount() {
        assertThatThrownBy(() -> counters("FOR INTERVAL 1 HOUR MAX failed_sequential_authentications = 3"))
                .hasMessageContaining("failed_sequential_authentications is not supported");
    }
}
