package io.millrace.server.main;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.ingest.budget.CommitBudget;
import io.millrace.ingest.budget.IngestBudget;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.server.config.CollectionsSection;
import io.millrace.server.config.NodeConfig;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The setup of Kafka tables on a running node. */
record NodeKafkaSetup(Supplier<NodeConfig> config, Supplier<Catalog> catalog,
        IngestBudget memory, CommitBudget commits) implements KafkaSetup {

    @Override
    public KafkaSection section() {
        return KafkaSections.of(config.get().kafka());
    }

    @Override
    public KafkaSection section(NamedCollection collection) {
        return CollectionsSection.kafka(collection).map(KafkaSections::of).orElseGet(this::section);
    }

    /** Of two with one name, the one from SQL counts: it is the same on all nodes. */
    @Override
    public Map<String, NamedCollection> collections() {
        Map<String, NamedCollection> all = new TreeMap<>(config.get().collections());
        all.putAll(catalog.get().collections());
        return all;
    }

    @Override
    public long keyIndexBytes() {
        return config.get().machine().keyIndexBytes();
    }

    @Override
    public Optional<String> availabilityZone() {
        return config.get().availabilityZone();
    }

    @Override
    public boolean hasViews(TableEntry table) {
        return catalog.get().viewsOf(table.name()).findAny().isPresent();
    }

    @Override
    public KafkaSetup under(Catalog other) {
        return new NodeKafkaSetup(config, () -> other, memory, commits);
    }
}
