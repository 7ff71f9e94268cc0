package io.millrace.database.system;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.oncluster.ClusterQueue;
import io.millrace.coordination.shard.Topology;
import io.millrace.ingest.consume.ConsumerStatus;
import io.millrace.sql.settings.CustomSettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.replica.Fetch;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.DiskRoom;
import io.millrace.storage.tier.Tiers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;

/** What system tables ask the running node. Any thread. */
public interface NodeFacts {
    String nodeName();

    Catalog catalog();

    Path dataDirectory();

    DiskRoom diskRoom();

    Tiers tiers();

    /** What the storage that a table names means here. */
    default StorageNames storageOf(TableEntry table) {
        return new StorageNames(table, tiers().policies());
    }

    /** What queries know of a table; empty while it cannot be used. */
    Optional<TableDefinition> definition(TableEntry table);

    /** The columns that a view answers now; none when it cannot be told. */
    List<ColumnDefinition> viewColumns(TableEntry view);

    /** The tables of database {@code system}. */
    List<TableDefinition> systemTables();

    /** Why an attached table cannot be used on this node now; empty when it can. */
    Optional<String> reasonNotUsable(TableEntry table);

    /** The replica of a MergeTree table that is open. */
    Optional<TableReplica> replica(UUID tableId);

    /** For each table that has a {@link #replica}. */
    default void forEachReplica(BiConsumer<TableEntry, TableReplica> action) {
        catalog().tables().forEach(table -> replica(table.uuid()).ifPresent(open -> action.accept(table, open)));
    }

    /** Parts being fetched, oldest first. */
    List<Fetch> fetches();

    List<ConsumerStatus> consumers();

    /** Of all open Kafka tables. */
    List<NewFieldStatus> newFields();

    /** Asks ZooKeeper. Empty unless the table is an open Kafka table. */
    Map<LedgerKey, LedgerState> ledgers(TableEntry table);

    /** Empty unless the table is an open dictionary. */
    Optional<DictionaryStatus> dictionary(TableEntry table);

    List<RefreshStatus> viewRefreshes();

    /** Empty unless views write to the table, and it is an open Kafka table. */
    Optional<OutboxStatus> outbox(TableEntry table);

    /** Live nodes as ZooKeeper lists them; this one alone when it cannot be asked. */
    List<NodeInfo> members();

    /** Why the node is in rescue mode, and how to leave it; empty if it is not. */
    Optional<String> rescueMessage();

    /** Empty if the shards are not known. */
    List<ShardWarning> shardWarnings();

    /** The retained ON CLUSTER statements; empty in rescue mode. */
    Optional<ClusterQueue> orders();

    /** The topology as it was last seen, without asking ZooKeeper; empty if it never was. */
    Optional<Topology> topology();

    /** How often another node has lately failed the queries of this one. */
    int errorsOf(String node);

    /** How often it has lately lacked rows for them. */
    int slowdownsOf(String node);

    Map<String, String> macros();

    /** Settings of the default profile. */
    SettingValues profile();

    CustomSettings customSettings();

    /** Settings of the section {@code merge_tree} that take effect. */
    Map<String, String> tableDefaults();

    /** Rows and bytes of a table on this node, when they can be told without reading. */
    Optional<RowsAndBytes> size(TableEntry table);

    record RowsAndBytes(long rows, long bytes) {}
}
