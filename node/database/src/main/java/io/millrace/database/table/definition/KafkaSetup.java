package io.millrace.database.table.definition;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.ingest.budget.CommitBudget;
import io.millrace.ingest.budget.IngestBudget;
import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.produce.TransactionalTopic;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import java.util.Map;
import java.util.Optional;

/** What a Kafka table needs besides its own definition, as it is now. Any thread. */
public interface KafkaSetup {
    long LEAST_KEY_INDEX_BYTES = 16L << 20;

    /** The configuration's {@code kafka} section. */
    KafkaSection section();

    /** The section for tables that use a collection. */
    default KafkaSection section(NamedCollection collection) {
        return section();
    }

    /** From SQL and from the configuration, by name. */
    default Map<String, NamedCollection> collections() {
        return Map.of();
    }

    default Optional<String> availabilityZone() {
        return Optional.empty();
    }

    /** What all consumers of the node share. Tables that are only checked need none. */
    default IngestBudget memory() {
        return IngestBudget.unlimited();
    }

    /** Likewise. */
    default CommitBudget commits() {
        return new CommitBudget(CommitBudget.commitsPerSecondFor(1));
    }

    /** {@code kafka_key_index_size}. */
    default long keyIndexBytes() {
        return LEAST_KEY_INDEX_BYTES;
    }

    default ReadingClients clients() {
        return ReadingClients.KAFKA;
    }

    /** The topic that a table's outbox sends to. The simulation has its own brokers. */
    default TransactionalTopic topicOf(KafkaTableSettings settings, KafkaTableProducer producer) {
        return producer;
    }

    default boolean hasViews(TableEntry table) {
        return false;
    }

    /** The same as it will be with another catalog. */
    default KafkaSetup under(Catalog catalog) {
        return this;
    }
}
