package io.millrace.database.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OffsetTextTest {
    private static final QualifiedName TABLE = QualifiedName.of("db", "logs");
    private static final QualifiedName QUEUE = QualifiedName.of("db", "a queue");

    private static CutLedger ledger(String cluster, int partition, long nextOffset, String shard) {
        return new CutLedger(new UUID(1, 1), new LedgerKey(cluster, "g", "events", partition),
                new LedgerState("id" + cluster, nextOffset, 0, "owner", 1, Counters.ZERO, List.of(), "token")
                        .withShard(shard));
    }

    private static String text(Optional<String> shard, List<String> doubts, CutLedger... ledgers) {
        return new OffsetText(TABLE, shard, Map.of(QUEUE, List.of(ledgers)), doubts).text();
    }

    @Test
    void hasAStatementForEachTopicPartition() {
        assertThat(text(Optional.empty(), List.of(), ledger("", 10, 5, ""), ledger("", 2, 120, ""))).isEqualTo("""
                -- Kafka offsets of the frozen parts of db.logs (offsets/1)
                -- The parts have the rows of exactly the messages before these offsets.

                -- db.`a queue`. Topic partitions that are not listed are not known to have rows in the parts.
                SYSTEM SEEK db.`a queue` TOPIC 'events' PARTITION 2 TO OFFSET 120;
                SYSTEM SEEK db.`a queue` TOPIC 'events' PARTITION 10 TO OFFSET 5;
                """);
    }

    @Test
    void warnsOfOtherShardsUnlessTopicPartitionsStayWithTheirs() {
        assertThat(text(Optional.of("01"), List.of(), ledger("", 0, 5, ""))).contains("in shard 01",
                "WARNING: Each shard", "OFFSET 5;");
        assertThat(text(Optional.of("01"), List.of(), ledger("", 0, 5, "01"), ledger("", 1, 6, "02")))
                .contains("OFFSET 5;")
                .doesNotContain("WARNING", "OFFSET 6;");
    }

    @Test
    void whatIsInDoubtIsNoStatement() {
        String text = text(Optional.empty(), List.of("It is\nnot known"), ledger("", 0, 5, ""),
                ledger("other", 0, 6, ""));

        assertThat(text).contains("WARNING: It is not known.", "OFFSET 5;", "Kafka cluster other")
                .doesNotContain("exactly");
        assertThat(text.lines()).allMatch(line -> line.isEmpty() || line.startsWith("-- "));
    }
}
