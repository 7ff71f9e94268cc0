package io.millrace.database.system;

import io.millrace.database.catalog.TableEntry;

/**
 * How views write into one Kafka table, as this node sees it.
 *
 * @param delivery {@code exactly_once}, {@code at_least_once}, or {@code unknown} before the first rows
 * @param reason   why messages wait, or why delivery is not exactly once
 * @param restampedMessages sent by this node with the present time, because the topic would not take their own
 */
public record OutboxStatus(String delivery, boolean isSender, int unsentBlocks, long unsentMessages, long unsentBytes,
        long delaySeconds, String reason, long restampedMessages, String lastRestamped) {
    static RowTable table(NodeFacts node) {
        return new RowTable("kafka_outboxes", Disclosure.GRANTED.rowsOfTables().quoting("reason last_restamped"), """
                database String
                table String
                delivery String
                is_sender UInt8
                unsent_blocks UInt64
                unsent_messages UInt64
                unsent_bytes UInt64
                delay_seconds UInt64
                reason String
                restamped_messages UInt64
                last_restamped String
                """,
                (sink, scan) -> node.catalog()
                        .tables()
                        .forEach(entry -> node.outbox(entry).ifPresent(status -> status.write(entry, sink))));
    }

    private void write(TableEntry entry, RowSink sink) {
        sink.row(entry.database(), entry.name().name(), delivery, isSender ? 1 : 0, unsentBlocks, unsentMessages,
                unsentBytes,
                delaySeconds, reason, restampedMessages, lastRestamped);
    }
}
