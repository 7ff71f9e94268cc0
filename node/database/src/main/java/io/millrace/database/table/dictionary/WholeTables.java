package io.millrace.database.table.dictionary;

import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ForwardedSource;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ClusterCall;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.LookupTable;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TopicTables;
import java.util.List;
import java.util.Optional;

/**
 * The tables as a dictionary sees them: a shard's own table stands for its rows in all shards. Otherwise a key would be found in some
 * shards only, and in a new shard not at all.
 *
 * @param source the name in the clause TABLE, if there is one
 */
record WholeTables(TableResolver tables, StorageServices storage,
        Optional<String> source) implements ForwardingResolver {

    /** In rescue mode no other node can be asked, and a dictionary goes on with its shard's rows. */
    static TableResolver of(TableResolver tables, StorageServices storage, Optional<String> source) {
        boolean isOwnOnly = storage.rescue().isOn()
                || storage.isOneShard();
        return isOwnOnly ? tables : new WholeTables(tables, storage, source);
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        return tables.table(database, name).map(table -> {
            QualifiedName full = QualifiedName.of(database, name);
            ClusterCall call = new ClusterCall(ClusterCall.Reach.SHARDS, "", SqlText.name(full), Optional.of(full),
                    Optional.empty());
            // joinGet and IN need the index of the own shard's table.
            boolean isSearched = table instanceof LookupTable && !source.equals(Optional.of(name));
            return !isOfShard(table) || isSearched
                    || cluster("cluster").localityOf(call) != ClusterTables.Locality.SPREAD ? table
                            : cluster("cluster").open(call, table.definition(), table.supportsFinal());
        });
    }

    private boolean isOfShard(TableSource table) {
        return table instanceof ForwardedSource || storage.replicas().find(table.definition().uuid()).isPresent();
    }

    @Override
    public TableResolver dictionaries(String function) {
        return tables.dictionaries(function);
    }

    @Override
    public TopicTables topics(String function) {
        return tables.topics(function);
    }

    @Override
    public List<String> similarTables(String database, String name) {
        return tables.similarTables(database, name);
    }
}
