package io.millrace.database.gauge;

import io.millrace.coordination.meter.Meters;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.system.OutboxStatus;
import java.util.function.ToLongFunction;

/** What views have not written to Kafka yet. */
final class OutboxGauges {
    private OutboxGauges() {}

    static void showIn(Meters meters, NodeFacts node) {
        meters.gauges("millrace_outbox_unsent_messages",
                "Messages of views that are committed, but not in the Kafka table's topic yet.",
                series(node, OutboxStatus::unsentMessages));
        meters.gauges("millrace_outbox_delay_seconds", "How long this node has had the oldest unsent message.",
                series(node, OutboxStatus::delaySeconds));
        meters.gauges("millrace_outbox_restamped_messages",
                "Messages of views that this node sent with the present time, because the topic would not take their own.",
                series(node, OutboxStatus::restampedMessages));
    }

    private static Meters.Series series(NodeFacts node, ToLongFunction<OutboxStatus> value) {
        return to -> node.catalog()
                .tables()
                .forEach(table -> node.outbox(table)
                        .ifPresent(status -> to.value((double) value.applyAsLong(status), "database", table.database(),
                                "table", table.name().name())));
    }
}
