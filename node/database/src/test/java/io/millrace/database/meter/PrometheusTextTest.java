package io.millrace.database.meter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PrometheusTextTest {
    private final MeterList meters = new MeterList();

    private String plain() {
        return PrometheusText.of(meters, _ -> true);
    }

    @Test
    void writesCountersAndGaugesWithHelpTypeAndEscapedLabels() {
        meters.counter("millrace_things_total", "Things\nof all kinds.", "kind", "a\"b\\c").add(3);
        meters.gauge("millrace_free_bytes", "Free.", () -> 1.5);

        assertThat(plain()).isEqualTo("""
                # HELP millrace_free_bytes Free.
                # TYPE millrace_free_bytes gauge
                millrace_free_bytes 1.5
                # HELP millrace_things_total Things\\nof all kinds.
                # TYPE millrace_things_total counter
                millrace_things_total{kind="a\\"b\\\\c"} 3
                """);
    }

    @Test
    void addsUpTheBucketsOfAHistogram() {
        var waits = meters.durations("millrace_wait_seconds", "Waits.", "stage", "x");
        waits.record(TimeUnit.MILLISECONDS.toNanos(1));
        waits.record(TimeUnit.MILLISECONDS.toNanos(2));
        waits.record(TimeUnit.DAYS.toNanos(2));

        assertThat(plain()).contains("""
                # TYPE millrace_wait_seconds histogram
                millrace_wait_seconds_bucket{stage="x",le="0.0005"} 0
                millrace_wait_seconds_bucket{stage="x",le="0.001"} 1
                millrace_wait_seconds_bucket{stage="x",le="0.002"} 2
                """, """
                millrace_wait_seconds_bucket{stage="x",le="+Inf"} 3
                millrace_wait_seconds_sum{stage="x"} 172800.003
                millrace_wait_seconds_count{stage="x"} 3
                """);
    }

    @Test
    void callsClickHousesEventsCounters() {
        meters.counter("ClickHouseProfileEvents_Query", "Queries.").increment();

        assertThat(plain()).contains("# TYPE ClickHouseProfileEvents_Query counter\nClickHouseProfileEvents_Query 1\n");
    }

    @Test
    void tellsEachSeriesOnce() {
        meters.gauges("millrace_lag", "Lag.", to -> {
            to.value(1, "partition", "0");
            to.value(2, "partition", "0");
        });

        assertThat(plain()).endsWith("gauge\nmillrace_lag{partition=\"0\"} 1\n");
    }

    @Test
    void leavesOutWhatIsNotKnownNow() {
        meters.gauge("millrace_lag_seconds", "Lag.", () -> Double.NaN);
        meters.gauges("millrace_tables", "Tables.", _ -> {});

        assertThat(plain()).isEmpty();
    }

    @Test
    void givesOneCounterForOneNameAndRefusesAnotherKind() {
        assertThat(meters.counter("millrace_a_total", "A.", "k", "1"))
                .isSameAs(meters.counter("millrace_a_total", "A.", "k", "1"))
                .isNotSameAs(meters.counter("millrace_a_total", "A.", "k", "2"));
        assertThatThrownBy(() -> meters.gauge("millrace_a_total", "A.", () -> 1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("millrace_a_total");
    }
}
