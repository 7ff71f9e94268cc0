package io.millrace.database.meter;

import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.meter.Meters;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** All meters with one name. Labels are given as alternating names and values. */
public sealed interface MeterFamily {
    String name();

    String help();

    /** Whether values only rise while the node runs. The name decides, not where the value is stored. */
    default boolean isCounter() {
        return name().endsWith("_total") || name().startsWith(ClickHouseNames.EVENTS);
    }

    /** The current values; none for a histogram. Any thread. */
    void read(Meters.Reader to);

    /** Counters whose values are stored in this family. */
    record Counters(String name, String help, Map<List<String>, Counter> byLabels) implements MeterFamily {
        @Override
        public void read(Meters.Reader to) {
            byLabels.forEach((labels, counter) -> to.value((double) counter.total(), labels.toArray(String[]::new)));
        }
    }

    /** Values read by callback. Of two with the same labels, as when a topic partition passes between consumers, the first counts. */
    record Asked(String name, String help, Meters.Series series) implements MeterFamily {
        @Override
        public void read(Meters.Reader to) {
            Set<List<String>> told = new HashSet<>();
            series.tell((value, labels) -> {
                if (!Double.isNaN(value) && told.add(List.of(labels))) {
                    to.value(value, labels);
                }
            });
        }
    }

    /** Histograms whose values are stored in this family. */
    record Histograms(String name, String help, Map<List<String>, Histogram> byLabels) implements MeterFamily {
        @Override
        public void read(Meters.Reader to) {
            // A histogram is no single value.
        }
    }
}
