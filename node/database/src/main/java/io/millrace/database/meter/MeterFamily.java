package io.millrace.database.meter;

import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Histogram;
import io.millrace.coordination.meter.Meters;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What stands under one name; labels are names and values in turn. */
public sealed interface MeterFamily {
    String name();

    String help();

    /** Whether values only rise while the node runs: by the name, whoever keeps the value. */
    default boolean isCounter() {
        return name().endsWith("_total") || name().startsWith(ClickHouseNames.EVENTS);
    }

    /** All single values of now; none of a histogram. Any thread. */
    void read(Meters.Reader to);

    /** Counters that live here. */
    record Counters(String name, String help, Map<List<String>, Counter> byLabels) implements MeterFamily {
        @Override
        public void read(Meters.Reader to) {
            byLabels.forEach((labels, counter) -> to.value((double) counter.total(), labels.toArray(String[]::new)));
        }
    }

    /** Values that others keep, and are asked for. Of two with the same labels, such as a topic partition that passes from one consumer to another, the first counts. */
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

    /** Histograms that live here. */
    record Histograms(String name, String help, Map<List<String>, Histogram> byLabels) implements MeterFamily {
        @Override
        public void read(Meters.Reader to) {
            // A histogram is no single value.
        }
    }
}
