package io.millrace.incremental.shape;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.CheckedTables;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.distributed.ForwardedSource;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import java.util.List;
import java.util.Optional;

/** Finds each table as this node's shard has it, also behind a Distributed table. A round reads all shards by itself. */
record OwnShardTables(CheckedTables tables, Catalog catalog) implements ForwardingResolver {

    @Override
    public Optional<TableSource> table(String database, String name) {
        return catalog.attached(QualifiedName.of(database, name))
                .filter(table -> table.kind() == TableKind.DISTRIBUTED)
                .flatMap(table -> tables.find(table.uuid()))
                .map(table -> table instanceof ForwardedSource forwarded ? withoutVirtualColumns(forwarded) : table)
                .or(() -> tables.table(database, name));
    }

    /** Otherwise {@code count()} would read {@code _shard_num}, as the smallest column. */
    private static TableSource withoutVirtualColumns(ForwardedSource table) {
        TableDefinition all = table.definition();
        return new ForwardedSource(
                new TableDefinition(all.database(), all.name(), all.uuid(), all.engine(), all.columns(), List.of(),
                        all.sortingKey(),
                        all.primaryKey(), all.partitionKey()),
                table.destination(), table.tables(), table.fillsMissing(), table.snapshotCheck());
    }

    @Override
    public List<String> similarTables(String database, String name) {
        return tables.similarTables(database, name);
    }

    @Override
    public ClusterTables cluster(String function) {
        throw Refusal.of("it reads " + function + "(). Name the table itself, and the view reads all of its shards");
    }
}
