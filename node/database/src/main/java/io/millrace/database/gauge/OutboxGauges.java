package io.millrace.database.gauge;

import io.millrace.coordination.meter.Meters;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.system.OutboxStatus;
import io.millrace.database.system.OutboxStatus.OfTopic;
import java.util.function.ToLongBiFunction;

/** What views have not written to Kafka yet. */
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
    }

    private static <D extends OutboxStatus.Details> Meters.Series series(NodeFacts node, Class<D> kind,
            ToLongBiFunction<OutboxStatus, D> value) {
        return to -> OutboxStatus.each(node, kind,
                (table, status, details) -> to.value((double) value.applyAsLong(status, details), "database",
                        table.database(), "table", table.name().name()));
    }
}
