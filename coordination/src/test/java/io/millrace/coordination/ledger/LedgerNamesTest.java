package io.millrace.coordination.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.znode.Versioned;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class LedgerNamesTest {
    private static final LedgerKey KEY = new LedgerKey("group", "topic", 3);

    private final MemoryZnodes znodes = new MemoryZooKeeper(() -> Instant.EPOCH).connect();
    private int tokens;
    private final Ledgers ledgers = new Ledgers(znodes, new ManualTicker(), Duration.ofSeconds(1),
            () -> "token-" + ++tokens);

    private LedgerKey claim(String cluster) {
        return ledgers.names()
                .claim(cluster, KEY.group(), KEY.topic(), KEY.topicPartition(), _ -> false, true)
                .orElseThrow();
    }

    @Test
    void ledgersOfAnotherTopicFromBeforeTheNamesWereDecidedAreLeftAlone() {
        ledgers.takeOwnership(KEY, "n1/c1", "id", 42);
        assertThat(claim("c2")).isEqualTo(KEY.in("c2"));
    }

    @Test
    void aClusterKeepsALedgerInItsOwnPath() {
        assertThat(claim("c1")).isEqualTo(KEY);
        Versioned<LedgerState> shared = ledgers.takeOwnership(KEY, "n1/c1", "id", 42);
        LedgerKey own = KEY.in("c1");
        assertThatThrownBy(() -> ledgers.createBeside(KEY, shared.version() + 1, own, shared.value()))
                .isInstanceOf(RetriableException.class);
        assertThat(claim("c1")).isEqualTo(KEY);
        ledgers.createBeside(KEY, shared.version(), own, shared.value());
        assertThat(ledgers.read(own).orElseThrow().value()).isEqualTo(shared.value());
        assertThat(claim("c1")).isEqualTo(own);
        assertThat(ledgers.names().find("c1", KEY.group(), KEY.topic(), KEY.topicPartition())).isEqualTo(own);
        assertThat(ledgers.names().find("c1", KEY.group(), KEY.topic(), 0))
                .isEqualTo(new LedgerKey("group", "topic", 0));
    }
}
