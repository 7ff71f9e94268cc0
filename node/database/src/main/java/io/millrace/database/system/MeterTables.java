package io.millrace.database.system;

import io.millrace.database.meter.ClickHouseNames;
import io.millrace.database.meter.MeterFamily;
import io.millrace.database.meter.MeterList;
import io.millrace.database.meter.PrometheusText;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.Privilege;
import java.util.List;

/**
 * {@code system.metrics}, {@code events} and {@code asynchronous_metrics}: what {@code /metrics} reports, except histograms. ClickHouse's
 * have the names that they have there; ours have the names of the page, labels included.
 */
final class MeterTables {
    private MeterTables() {}

    static List<RowTable> of(MeterList meters) {
        return List.of(
                table("metrics", "metric", "Int64", meters, ClickHouseNames.METRICS),
                table("events", "event", "UInt64", meters, ClickHouseNames.EVENTS),
                table("asynchronous_metrics", "metric", "Float64", meters, ClickHouseNames.ASYNC_METRICS));
    }

    private static RowTable table(String name, String key, String type, MeterList meters, String prefix) {
        return new RowTable(name, Disclosure.GRANTED,
                key + " String\nvalue " + type + "\ndescription String\nname String ALIAS " + key,
                (sink, scan) -> {
                    for (MeterFamily family : meters.families()) {
                        if (tableOf(family).equals(prefix)) {
                            String shown = family.name().startsWith(prefix) ? family.name().substring(prefix.length())
                                    : family.name();
                            family.read(
                                    (value, labels) -> {
                                        if (isShown(labels, scan.viewer())) {
                                            sink.row(PrometheusText.series(shown, labels), value, family.help());
                                        }
                                    });
                        }
                    }
                });
    }

    /** Labels other than a table's may name anything, so such rows are shown only to users who may see all tables. */
    private static boolean isShown(String[] labels, Principal viewer) {
        if (labels.length >= 4 && labels[0].equals("database") && labels[2].equals("table")) {
            return viewer.maySee(labels[1], labels[3]) && viewer.rowFilter(labels[1], labels[3]).isEmpty();
        }
        return labels.length == 0 || viewer.may(Need.global(Privilege.SHOW_TABLES));
    }

    /** The prefix that says where ClickHouse would have it: what only rises is an event. */
    private static String tableOf(MeterFamily family) {
        if (family.name().startsWith(ClickHouseNames.METRICS)) {
            return ClickHouseNames.METRICS;
        }
        return family.isCounter() ? ClickHouseNames.EVENTS : ClickHouseNames.ASYNC_METRICS;
    }
}
