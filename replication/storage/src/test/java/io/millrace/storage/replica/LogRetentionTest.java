package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LogRetentionTest {
    private static final long MINUTE_NS = Duration.ofMinutes(1).toNanos();

    private final LogRetention retention = new LogRetention(MaintenanceLimits.DEFAULT);

    @Test
    void aBusyLogKeepsItsLastTenMinutes() {
        long firstKept = 0;
        for (int minute = 0; minute <= 30; minute++) {
            firstKept = retention.firstKept(minute * 600L, minute * 600L, minute * MINUTE_NS);
        }
        assertThat(firstKept).isEqualTo(20 * 600 + 1);
        assertThat(retention.keepsMore()).isTrue();

        assertThat(retention.firstKept(18_000, 18_000, 41 * MINUTE_NS)).isEqualTo(17_000);
        assertThat(retention.keepsMore()).isFalse();
    }

    @Test
    void aVeryBusyLogKeepsNoMoreThanItsLimit() {
        assertThat(retention.firstKept(500_000, 500_000, 0)).isEqualTo(492_000);
    }

    @Test
    void aSlowReplicaKeepsWhatItNeedsHoweverOld() {
        var _ = retention.firstKept(9_000, 4_000, 0);
        assertThat(retention.firstKept(9_000, 4_000, 60 * MINUTE_NS)).isEqualTo(3_000);
    }
}
