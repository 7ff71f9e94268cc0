package io.millrace.ingest.settings;

import java.util.Optional;

/**
 * A Kafka table's switches for reading.
 *
 * @param commitsOnSelect {@code kafka_commit_on_select}
 * @param detectsRack {@code kafka_autodetect_client_rack} is set
 * @param readsTombstones {@code kafka_read_tombstones}
 * @param isPaused {@link #PAUSED}: no node reads
 */
public record ReadSettings(boolean commitsOnSelect, boolean detectsRack, boolean readsTombstones, boolean isPaused,
        ShardShare share,
        NewFieldSettings newFields, Optional<DeduplicationSettings> deduplication, DebeziumSettings debezium) {
    public static final String PAUSED = "kafka_paused";
    public static final ReadSettings DEFAULT = new ReadSettings(false, false, false, false, ShardShare.ALL,
            NewFieldSettings.DEFAULT, Optional.empty(), DebeziumSettings.DEFAULT);
}
