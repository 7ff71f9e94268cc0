package io.millrace.ingest.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StaggeredStartTest {
    @Test
    void onlyACrowdWaitsHoweverLongItWasQuiet() {
        StaggeredStart turns = new StaggeredStart(10, 0);
        for (long nowNs : new long[] {0, Duration.ofHours(1).toNanos()}) {
            for (int i = 0; i < StaggeredStart.AT_ONCE; i++) {
                assertThat(turns.take(nowNs)).isLessThanOrEqualTo(nowNs);
            }
            assertThat(Duration.ofNanos(turns.take(nowNs) - nowNs)).hasMillis(100);
            assertThat(Duration.ofNanos(turns.take(nowNs) - nowNs)).hasMillis(200);
        }
    }
}
