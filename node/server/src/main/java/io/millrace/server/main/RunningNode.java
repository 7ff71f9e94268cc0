package io.millrace.server.main;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.refresh.Refreshes;
import io.millrace.database.system.DictionaryStatus;
import io.millrace.database.system.EmptiedShardWarning;
import io.millrace.database.system.NewFieldStatus;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.system.OutboxStatus;
import io.millrace.database.system.RefreshStatus;
import io.millrace.database.system.ShardWarning;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.StarvedViews;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.dictionary.DictionaryRows;
import io.millrace.database.table.distributed.DistributedRules;
import io.millrace.database.table.distributed.ShardWarnings;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.health.OpenPortWarning;
import io.millrace.server.identity.MissedRebuilds;
import io.millrace.sql.settings.CustomSettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.DiskRoom;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.tier.Tiers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The node as its system tables see it. Any thread. */
record RunningNode(ConfigInForce inForce, CatalogHolder holder, LiveTables tables, TableServices services,
        Members membership, Refreshes refreshes, List<String> adoptionWarnings) implements NodeFacts {
    Replicas replicas() {
        return services.storage().replicas();
    }

    @Override
    public String nodeName() {
        return inForce.get().nodeName();
    }

    @Override
    public Path dataDirectory() {
        return inForce.get().path();
    }

    @Override
    public Tiers tiers() {
        return services.storage().retention().tiers();
    }

    @Override
    public DiskRoom diskRoom() {
        return replicas().diskRoom();
    }

    @Override
    public Catalog catalog() {
        return holder.catalog();
    }

    @Override
    public Optional<TableDefinition> definition(TableEntry table) {
        return reasonNotUsable(table).isPresent()
                ? Optional.empty()
                : tables.find(table.uuid()).map(TableSource::definition);
    }

    @Override
    public List<DdlStatement.ColumnDefinition> viewColumns(TableEntry view) {
        return tables.viewColumns(view);
    }

    @Override
    public List<TableDefinition> systemTables() {
        return tables.names().systemTableDefinitions();
    }

    @Override
    public Optional<String> reasonNotUsable(TableEntry table) {
        return tables.reason(table);
    }

    @Override
    public Optional<TableReplica> replica(UUID tableId) {
        return replicas().find(tableId);
    }

    @Override
    public Optional<OutboxStatus> outbox(TableEntry table) {
        return tables.engine(table.uuid()).flatMap(OutboxEngine::outboxOf).flatMap(Outbox::status);
    }

    @Override
    public Optional<DictionaryStatus> dictionary(TableEntry table) {
        return tables.find(table.uuid()).orElse(null) instanceof DictionaryRows rows ? Optional.of(rows.status())
                : Optional.empty();
    }

    @Override
    public List<RefreshStatus> viewRefreshes() {
        return refreshes.statuses();
    }

    @Override
    public List<Fetch> fetches() {
        return replicas().fetches();
    }

    @Override
    public Map<LedgerKey, LedgerState> ledgers(TableEntry table) {
        return tables.engine(table.uuid()).orElse(null) instanceof KafkaEngine kafka ? kafka.access().ledgers()
                : Map.of();
    }

    @Override
    public List<ConsumerStatus> consumers() {
        return tables.consumption().status();
    }

    @Override
    public List<NewFieldStatus> newFields() {
        return tables.consumption().newFields().status();
    }

    @Override
    public List<NodeInfo> members() {
        try {
            return membership.live();
        } catch (RetriableException e) {
            return List.of();
        }
    }

    @Override
    public CustomSettings customSettings() {
        return inForce.get().profiles().custom();
    }

    @Override
    public List<ShardWarning> shardWarnings() {
        return Stream
                .concat(adoptionWarnings.stream()
                        .map(text -> ShardWarning.of("After the recovery of ZooKeeper: {}", text)),
                        Stream.of(ofTopology(), tables.consumption().newFieldWarnings(),
                                StarvedViews.warnings(catalog()),
                                new MissedRebuilds(services.storage().context().store()).warnings(catalog()))
                                .flatMap(List::stream))
                .toList();
    }

    private List<ShardWarning> ofTopology() {
        return topology().map(topology -> Stream
                .of(OpenPortWarning.of(inForce.get(), topology.shards().size()),
                        EmptiedShardWarning.of(topology), ShardWarnings.of(catalog(), topology),
                        DistributedRules.warnings(catalog(), topology, services.contexts()),
                        tables.consumption().grownTopics())
                .flatMap(List::stream)
                .toList())
                .orElse(List.of());
    }

    @Override
    public Optional<ClusterQueue> orders() {
        return Optional.of(services.storage().orders()).filter(_ -> rescueMessage().isEmpty());
    }

    @Override
    public Optional<Topology> topology() {
        return services.storage().topologies().known();
    }

    @Override
    public int errorsOf(String node) {
        return tables.reads().health().errors(node);
    }

    @Override
    public int slowdownsOf(String node) {
        return tables.reads().health().slowdowns(node);
    }

    @Override
    public Optional<String> rescueMessage() {
        return services.storage().rescue().message();
    }

    @Override
    public Map<String, String> macros() {
        return inForce.get().macros();
    }

    @Override
    public Map<String, String> tableDefaults() {
        return inForce.get().merges().tableDefaults();
    }

    @Override
    public SettingValues profile() {
        return inForce.get().profile();
    }

    @Override
    public Optional<RowsAndBytes> size(TableEntry table) {
        if (!table.kind().has(TableKind.Feature.REPLICA)) {
            return tables.find(table.uuid())
                    .flatMap(TableSource::exactRowCount)
                    .map(rows -> new RowsAndBytes(rows, 0));
        }
        return replicas().find(table.uuid()).map(replica -> {
            try (PartSnapshot snapshot = replica.storage().snapshot()) {
                return new RowsAndBytes(snapshot.rowCount(),
                        snapshot.sizeBytes());
            }
        });
    }
}
