package io.millrace.database.table.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.table.PartIndex;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class OutboxRulesTest {
    @Test
    void anHourOfOneConsumerStaysUnderFiveThousandParcels() {
        int outboxPartCount = 0;
        for (long nowMs = 0; nowMs < Duration.ofHours(1).toMillis(); outboxPartCount++) {
            nowMs += Math.max(100, OutboxRules.leastBlockAge(outboxPartCount).toMillis());
        }
        assertThat(outboxPartCount).isBetween(4000, 5000);
    }

    @Test
    void gatheringEndsBeforeBlocksAreDelayed() {
        OutboxRules rules = new OutboxRules(1_000_000, 1L << 40, Duration.ofDays(1), 1L << 30);
        assertThat(rules.isDue(new PartIndex.Totals(999, 999, 999), Duration.ZERO)).isFalse();
        assertThat(rules.isDue(new PartIndex.Totals(1000, 1000, 1000), Duration.ZERO)).isTrue();
        assertThat(OutboxRules.leastBlockAge(2000)).isZero();
    }
}
