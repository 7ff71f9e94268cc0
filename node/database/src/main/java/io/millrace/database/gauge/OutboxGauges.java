package io.millrace.database.gauge;

import io.millrace.coordination.meter.Meters;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.system.OutboxStatus;
import io.millrace.database.system.OutboxStatus.OfLake;
import io.millrace.database.system.OutboxStatus.OfTopic;
import java.util.function.ToLongBiFunction;

/** What views have not written to Kafka and Iceberg yet. */
final class OutboxGauges {
    private OutboxGauges() {}

    static void showIn(Meters meters, NodeFacts node) {
        meters.gauges("millrace_outbox_unsent_messages",
                "Messages of views that are committed, but not in the Kafka table's topic yet.",
                series(node, OfTopic.class, (status, _) -> status.unsentRows()));
        meters.gauges("millrace_outbox_delay_seconds", "How long this node has had the oldest unsent message.",
                series(node, OfTopic.class, (status, _) -> status.delaySeconds()));
        meters.gauges("millrace_outbox_restamped_messages",
                "Messages of views that this node sent with the present time, because the topic would not take their own.",
                series(node, OfTopic.class, (_, topic) -> topic.restampedMessages()));
        meters.gauges("millrace_iceberg_unsent_rows", "Rows that are committed, but not in the Iceberg table yet.",
                series(node, OfLake.class, (status, _) -> status.unsentRows()));
        meters.gauges("millrace_iceberg_unsent_bytes", "The disk space of those rows on this node.",
                series(node, OfLake.class, (status, _) -> status.unsentBytes()));
        meters.gauges("millrace_iceberg_outbox_used_percent",
                "How full the outbox is, by bytes or blocks. At 100, reading waits.",
                series(node, OfLake.class, (status, lake) -> Math.max(100 * status.unsentBytes() / lake.maxBytes(),
                        100L * status.unsentBlocks() / lake.maxBlocks())));
        meters.gauges("millrace_iceberg_delay_seconds", "How long this node has had the oldest unsent row.",
                series(node, OfLake.class, (status, _) -> status.delaySeconds()));
        meters.gauges("millrace_iceberg_overdue_seconds", "That delay, less the table's commit interval.",
                series(node, OfLake.class, (status, _) -> status.overdueSeconds()));
        meters.gauges("millrace_iceberg_failing", "1 if this node knows an error that keeps the rows from being sent.",
                series(node, OfLake.class, (status, _) -> status.reason().isEmpty() ? 0 : 1));
        meters.gauges("millrace_iceberg_last_commit_seconds",
                "Unix time of this node's last commit to the Iceberg table; 0 before the first.",
                series(node, OfLake.class,
                        (_, lake) -> lake.lastCommit().map(last -> last.time().getEpochSecond()).orElse(0L)));
    }

    private static <D extends OutboxStatus.Details> Meters.Series series(NodeFacts node, Class<D> kind,
            ToLongBiFunction<OutboxStatus, D> value) {
        return to -> OutboxStatus.each(node, kind,
                (table, status, details) -> to.value((double) value.applyAsLong(status, details), "database",
                        table.database(), "table", table.name().name()));
    }
}
