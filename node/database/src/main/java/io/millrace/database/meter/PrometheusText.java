package io.millrace.database.meter;

import io.millrace.coordination.meter.Histogram;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The list as Prometheus reads it, in its text format 0.0.4. OpenMetrics, which Prometheus takes too, has no place for ClickHouse's counters
 * without {@code _total}.
 */
public final class PrometheusText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final StringBuilder out = new StringBuilder(1 << 16);

    private PrometheusText() {}

    /** Reads all gauges on the calling thread. */
    public static String of(MeterList meters, Predicate<MeterFamily> wanted) {
        PrometheusText text = new PrometheusText();
        meters.families().stream().filter(wanted).forEach(text::family);
        return text.out.toString();
    }

    private void family(MeterFamily family) {
        int start = out.length();
        head(family);
        int headEnd = out.length();
        switch (family) {
            case MeterFamily.Histograms h -> h.byLabels().forEach((labels, each) -> histogram(h.name(), labels, each));
            case MeterFamily.Counters c -> c.read((value, labels) -> sample(c.name(), List.of(labels), value));
            case MeterFamily.Asked a -> a.read((value, labels) -> sample(a.name(), List.of(labels), value));
        }
        if (out.length() == headEnd) {
            out.setLength(start); // no value at the moment
        }
    }

    private void head(MeterFamily family) {
        String type = family instanceof MeterFamily.Histograms ? "histogram"
                : family.isCounter() ? "counter" : "gauge";
        String help = family.help().replace("\\", "\\\\").replace("\n", "\\n");
        out.append("# HELP ").append(family.name()).append(' ').append(help);
        out.append("\n# TYPE ").append(family.name()).append(' ').append(type).append('\n');
    }

    private void histogram(String name, List<String> labels, Histogram histogram) {
        long sum = 0;
        for (int bucket = 0; bucket <= histogram.boundCount(); bucket++) {
            sum += histogram.count(bucket);
            out.append(name).append("_bucket{");
            labels(labels);
            if (!labels.isEmpty()) {
                out.append(',');
            }
            String bound = bucket == histogram.boundCount() ? "+Inf"
                    : BigDecimal.valueOf(histogram.bound(bucket)).stripTrailingZeros().toPlainString();
            out.append("le=\"").append(bound).append("\"} ").append(sum).append('\n');
        }
        sample(name + "_sum", labels, histogram.sum());
        sample(name + "_count", labels, (double) sum);
    }

    private void sample(String name, List<String> labels, double value) {
        out.append(name);
        if (!labels.isEmpty()) {
            out.append('{');
            labels(labels);
            out.append('}');
        }
        out.append(' ').append(number(value)).append('\n');
    }

    private void labels(List<String> labels) {
        for (int i = 0; i < labels.size(); i += 2) {
            if (i > 0) {
                out.append(',');
            }
            String value = labels.get(i + 1).replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
            out.append(labels.get(i)).append("=\"").append(value).append('"');
        }
    }

    private static String number(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return value == Math.rint(value) && Math.abs(value) < 1e15 ? Long.toString((long) value)
                : Double.toString(value);
    }

    /** A series by its whole name, such as {@code name{topic="t"}}, for people. */
    public static String series(String name, String... labels) {
        if (labels.length == 0) {
            return name;
        }
        PrometheusText text = new PrometheusText();
        text.labels(List.of(labels));
        return name + "{" + text.out + "}";
    }

    /** Which families of ClickHouse's a configuration leaves out. */
    public static Predicate<MeterFamily> without(Map<String, Boolean> shownByPrefix) {
        return family -> shownByPrefix.entrySet()
                .stream()
                .noneMatch(shown -> !shown.getValue() && family.name().startsWith(shown.getKey()));
    }
}
