package io.millrace.ingest.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class FetchPaceTest {
    private final FetchedPartition partition = new FetchedPartition(new TopicPartition("t", 0));
    private long nowMs;
    private long waitedMs;

    private List<Integer> factorsOfRounds(long busyMs, long waitMs) {
        List<Integer> factors = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            nowMs += busyMs + waitMs;
            waitedMs += waitMs;
            partition.paceFetches(nowMs, waitedMs);
            factors.add(partition.fetchFactor());
        }
        return factors;
    }

    @Test
    void requestsGrowOnlyWhileALaggingReaderWaitsForThem() {
        partition.seek(new OffsetAndMetadata(0));
        partition.saw(0, 1_000_000);
        assertThat(factorsOfRounds(200, 15)).containsOnly(1);
        assertThat(factorsOfRounds(1, 3)).containsOnly(1);
        assertThat(factorsOfRounds(50, 30)).containsExactly(2, 4, 8, 8, 8);
        partition.seek(new OffsetAndMetadata(1_000_000));
        assertThat(factorsOfRounds(50, 500)).containsOnly(1);
    }
}
