package io.millrace.jmh.pipeline;

import io.millrace.deploy.events.EventSource;
import io.millrace.jmh.workload.Workload;
import io.millrace.values.text.Utf8;
import java.util.List;
import java.util.Locale;

/** A topic's messages, and the statements that read them. Each pipeline has a table {@code t} with one row for each message. */
enum MeasuredPipeline {
    EXTRACT, JSON_COLUMN, LOGS, ROLL_UPS, JOIN, TUTORIAL;

    /** Also the name of its topic, and of its file of statements. */
    String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    EventSource messages() {
        return switch (this) {
            case EXTRACT, JSON_COLUMN -> DrawnMessages.EVENTS;
            case LOGS -> DrawnMessages.LOGS;
            case ROLL_UPS -> DrawnMessages.METRICS;
            case JOIN -> DrawnMessages.ORDERS;
            case TUTORIAL -> Workload.GITHUB.events();
        };
    }

    /** Those that create and fill tables, those that create views, and queries whose answers cover all target tables. */
    List<String> statements(String bootstrap, String group) {
        if (this == TUTORIAL) {
            Workload github = Workload.GITHUB;
            return List.of(github.createTarget("t"),
                    Workload.createQueue("q", github.columns(), bootstrap, title(), group, "JSONEachRow",
                            List.of("kafka_flush_interval_ms = 1000")),
                    Workload.createView("v", "t", "q"), "SELECT count(), sum(cityHash64(toString(tuple(*)))) FROM t");
        }
        return Utf8.resource(MeasuredPipeline.class, title() + ".sql")
                .lines()
                .map(line -> line.replace("{broker}", bootstrap).replace("{group}", group).replaceFirst(";$", ""))
                .toList();
    }
}
