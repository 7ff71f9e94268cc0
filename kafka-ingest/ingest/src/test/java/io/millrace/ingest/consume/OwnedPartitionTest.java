package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Test;

final class OwnedPartitionTest {
    /** With the older epoch, a broker would report a truncated log, and committed messages would be read again. */
    @Test
    void aDroppedOpenBlockIsReadAgainWithTheLeaderEpochOfTheBlockInFlight() {
        OwnedPartition partition = new OwnedPartition(P0, new LedgerKey("group", "events", 0),
                Retry.every(Duration.ofSeconds(1)), 0);
        partition.acquired(
                new Versioned<>(new LedgerState("id", 10, 1, "owner", 1, Counters.ZERO, List.of(), "token"), 0));
        partition.read(20, 2);
        partition.dispatched();
        partition.read(30, 3);
        partition.rewind(false);
        assertThat(partition.position()).isEqualTo(new OffsetAndMetadata(20, Optional.of(2), ""));
        partition.rewind(true);
        assertThat(partition.position()).isEqualTo(new OffsetAndMetadata(10, Optional.of(1), ""));
    }
}
