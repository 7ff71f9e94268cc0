package io.millrace.coordination.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The counter of repeats is of format level 8, and is stored only where it is not 0. */
final class RepeatCounterTest {
    private static final LedgerState WITHOUT = new LedgerState("id", 9, -1, "owner", 1, new Counters(9, 9, 0, 0, 0, 0),
            List.of(), "t");
    private static final LedgerState WITH = WITHOUT.advanced("u", 14, 0, new Counters(5, 2, 0, 0, 0, 0, 3))
            .withShard("0 1");

    @Test
    void aLedgerKeepsIt() {
        assertThat(WITH.encode()).contains("\"gap\":0,\"repeated\":3}");
        assertThat(LedgerState.decode(WITH.encode(), "test")).isEqualTo(WITH);
        assertThat(WITHOUT.encode()).doesNotContain("repeated");
    }

    @Test
    void positionsKeepIt() {
        List<LedgerPosition> positions = List.of(LedgerPosition.of(new LedgerKey("g", "events", 0), 1, WITHOUT, 0),
                LedgerPosition.of(new LedgerKey("g", "events", 7), 2, WITH, 9));

        assertThat(PositionCodec.decode(PositionCodec.encode(positions))).isEqualTo(positions);
        assertThat(PositionCodec.encode(positions.subList(0, 1)).getFirst().has("repeated")).isFalse();
    }
}
