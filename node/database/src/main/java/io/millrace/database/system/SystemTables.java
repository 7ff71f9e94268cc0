package io.millrace.database.system;

import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.activity.Activity;
import io.millrace.database.activity.MeterHistory;
import io.millrace.database.meter.MeterList;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.BuiltInTables;
import io.millrace.sql.table.TableSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The tables of the databases {@code system} and {@code information_schema}, by name. Filled while the node starts; any thread. */
public final class SystemTables {
    public static final String DATABASE = "system";
    public static final List<String> STANDARD_DATABASES = List.of("INFORMATION_SCHEMA", "information_schema");

    private final Map<QualifiedName, TableSource> byName = new ConcurrentHashMap<>();

    /**
     * Those that every node has.
     *
     * @param warnings further rows of {@code system.warnings}
     * @param accessWarnings those of its rows that name users and roles
     */
    public static List<TableSource> builtIn(NodeFacts node, MeterList meters, StorageFacts storage, Ticker ticker,
            Supplier<Map<String, NamedCollection>> collections, Activity activity, MeterHistory history,
            Supplier<List<ShardWarning>> warnings, Supplier<List<ShardWarning>> accessWarnings) {
        List<TableSource> tables = new ArrayList<>(MeterTables.of(meters));
        tables.addAll(
                List.of(CatalogTables.databases(node), CatalogTables.tables(node), CatalogTables.droppedTables(node),
                        CatalogTables.detachedTables(node),
                        CatalogTables.columns(node), PartColumnTable.of(node, storage),
                        PartTables.parts(node, storage), PartLogTable.of(node, storage),
                        MergeTables.merges(node, storage, ticker),
                        MergeTables.moves(node, storage, ticker),
                        MutationTables.mutations(node, storage.merges()), PartTables.detachedParts(node, storage),
                        ZooKeeperTables.znodes(node, storage.zooKeeper()),
                        ZooKeeperTables.connection(storage.zooKeeper()),
                        ReplicaTables.replicas(node), ClusterQueueTable.of(node), ClusterQueueTable.ofInserts(),
                        ReplicationQueueTable.of(node),
                        ClustersTable.of(node), KafkaTables.consumers(node), KafkaTables.ledger(node),
                        OutboxStatus.table(node), OutboxStatus.ofLakes(node), NewFieldStatus.table(node),
                        DictionaryStatus.table(node), RefreshStatus.table(node),
                        IndexTables.indexes(node), ProjectionTables.projections(node),
                        ProjectionTables.parts(node, storage),
                        ServerTables.settings(node),
                        ServerTables.macros(node), CollectionTable.of(collections),
                        ServerTables.buildOptions(node), ServerTables.tableEngines(), ServerTables.one(),
                        DiskTables.disks(node, storage), DiskTables.storagePolicies(node),
                        DiskTables.warnings(node, storage, activity.idleLimits(), warnings, accessWarnings),
                        ServerTables.mergeTreeSettings("merge_tree_settings", node),
                        ServerTables.mergeTreeSettings("replicated_merge_tree_settings", node)));
        tables.addAll(ActivityTables.of(node, activity, history));
        tables.addAll(DialectTables.all(node));
        tables.addAll(InformationSchema.views());
        Stream.of("numbers", "numbers_mt", "zeros", "zeros_mt")
                .forEach(name -> tables.add(BuiltInTables.system(DATABASE, name).orElseThrow()));
        return tables;
    }

    public void add(List<? extends TableSource> tables) {
        for (TableSource table : tables) {
            QualifiedName name = QualifiedName.of(table.definition().database(), table.definition().name());
            if (byName.putIfAbsent(name, table) != null) {
                throw new IllegalStateException("two system tables are named " + name);
            }
        }
    }

    public Optional<TableSource> table(QualifiedName name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Collection<TableSource> all() {
        return byName.values().stream().sorted(Comparator.comparing(table -> table.definition().fullName())).toList();
    }
}
