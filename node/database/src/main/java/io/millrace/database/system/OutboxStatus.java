package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import java.time.Instant;
import java.util.Optional;

/**
 * The outbox of one table, as this node sees it.
 *
 * @param delivery       {@code exactly_once}, {@code at_least_once}, or {@code unknown} before the first rows
 * @param delaySeconds   how long this node has had the oldest unsent row
 * @param overdueSeconds the same, less the time for which rows are gathered on purpose
 * @param reason         why rows wait, or why delivery is not exactly once
 */
public record OutboxStatus(String delivery, boolean isSender, int unsentBlocks, long unsentRows, long unsentBytes,
        boolean isFull, long delaySeconds, long overdueSeconds, String reason, Details details) {
    /** What only one kind of destination has. */
    public sealed interface Details {}

    /** @param restampedMessages sent by this node with the present time, because the topic would not take their own */
    public record OfTopic(long restampedMessages, String lastRestamped) implements Details {}

    /** @param lastCommit of this node, since it opened the table */
    public record OfLake(long maxBlocks, long maxBytes, Optional<LakeCommit> lastCommit) implements Details {}

    public record LakeCommit(Instant time, long snapshotId, long rowCount, int fileCount, long sizeBytes) {
        static final LakeCommit NONE = new LakeCommit(Instant.EPOCH, 0, 0, 0, 0);
    }

    static RowTable ofLakes(NodeFacts node) {
        return new RowTable("iceberg_outboxes", Disclosure.GRANTED.rowsOfTables().quoting("reason"), """
                database String
                table String
                is_sender UInt8
                unsent_blocks UInt64
                unsent_rows UInt64
                unsent_bytes UInt64
                max_blocks UInt64
                max_bytes UInt64
                is_full UInt8
                delay_seconds UInt64
                overdue_seconds UInt64
                reason String
                last_commit_time DateTime
                last_snapshot_id Int64
                last_commit_rows UInt64
                last_commit_files UInt64
                last_commit_bytes UInt64
                """, (sink, scan) -> each(node, OfLake.class, (entry, status, lake) -> {
            LakeCommit last = lake.lastCommit().orElse(LakeCommit.NONE);
            sink.row(entry.database(), entry.name().name(), status.isSender ? 1 : 0, status.unsentBlocks,
                    status.unsentRows,
                    status.unsentBytes, lake.maxBlocks(), lake.maxBytes(), status.isFull ? 1 : 0, status.delaySeconds,
                    status.overdueSeconds, status.reason, last.time(), last.snapshotId(), last.rowCount(),
                    last.fileCount(),
                    last.sizeBytes());
        }));
    }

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
                (sink, scan) -> each(node, OfTopic.class, (entry, status, topic) -> sink.row(entry.database(),
                        entry.name().name(), status.delivery, status.isSender ? 1 : 0, status.unsentBlocks,
                        status.unsentRows,
                        status.unsentBytes, status.delaySeconds, status.reason, topic.restampedMessages(),
                        topic.lastRestamped())));
    }

    /** Gets the outboxes of one kind. */
    public interface Visitor<D> {
        void visit(TableEntry table, OutboxStatus status, D details);
    }

    public static <D extends Details> void each(NodeFacts node, Class<D> kind, Visitor<D> visitor) {
        node.catalog()
                .tables()
                .forEach(table -> node.outbox(table)
                        .filter(status -> kind.isInstance(status.details))
                        .ifPresent(status -> visitor.visit(table, status, kind.cast(status.details))));
    }
}
