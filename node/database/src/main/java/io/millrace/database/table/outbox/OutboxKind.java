package io.millrace.database.table.outbox;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.sql.settings.QuerySettings;
import java.time.Duration;

/** The wording of messages about an outbox, and how long statements wait for it. */
public enum OutboxKind {
    TOPIC("messages", "Kafka", "system.kafka_outboxes", "", Duration.ofSeconds(5), Duration.ofSeconds(5)),
    /** A commit takes longer, and the thread {@code ddl} never waits for one. */
    LAKE("rows", "Iceberg", "system.iceberg_outboxes", " (iceberg_outbox_max_bytes, iceberg_outbox_max_blocks)",
            Duration.ofSeconds(15), Duration.ZERO);

    final String items;
    final String receiver;
    final String statusTable;
    /** Names the settings that bound the outbox. */
    final String limits;
    final Duration dropTimeout;
    final Duration detachTimeout;

    OutboxKind(String items, String receiver, String statusTable, String limits, Duration dropTimeout,
            Duration detachTimeout) {
        this.items = items;
        this.receiver = receiver;
        this.statusTable = statusTable;
        this.limits = limits;
        this.dropTimeout = dropTimeout;
        this.detachTimeout = detachTimeout;
    }

    String notCreatedYet(String table) {
        return switch (this) {
            case TOPIC -> "The brokers of " + table + " have not answered a test transaction yet";
            case LAKE -> "The outbox of " + table + " is not created yet, since ZooKeeper does not answer";
        };
    }

    String notArrivedYet() {
        return switch (this) {
            case TOPIC -> "their messages may not be in the topic yet";
            case LAKE -> "may not be in the Iceberg table yet";
        };
    }

    /**
     * Returns the error of a sender that cannot tell which of the waiting parts have arrived.
     *
     * @param cause a sentence without its full stop
     */
    public RetriableException doubt(String table, String cause) {
        return new RetriableException("Nothing is sent, because it is not known which of the waiting " + items + " "
                + receiver + " has already. " + cause + ". To send them all, perhaps again, run SYSTEM FLUSH OUTBOX "
                + table + " SETTINGS " + QuerySettings.ALLOW_DUPLICATES + " = 1 on this node. To discard them, run "
                + (this == LAKE ? "DROP TABLE " + table + " " : "") + howToDiscard(table));
    }

    String howToDiscard(String table) {
        return switch (this) {
            case TOPIC -> "TRUNCATE TABLE " + table;
            case LAKE -> "SETTINGS iceberg_discard_unsent_rows = 1";
        };
    }
}
