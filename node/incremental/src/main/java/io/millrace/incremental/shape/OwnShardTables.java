package io.millrace.incremental.shape;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.ClusterCall;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Finds each table as this node's shard has it, also behind a Distributed table or {@code cluster}. A round reads all shards by itself. */
record OwnShardTables(LiveTables tables, Catalog catalog) implements ForwardingResolver, ClusterTables {

    @Override
    public Optional<TableSource> table(String database, String name) {
        return catalog.attached(QualifiedName.of(database, name))
                .filter(table -> table.kind() == TableKind.DISTRIBUTED)
                .flatMap(table -> tables.find(table.uuid()))
                .or(() -> tables.table(database, name));
    }

    @Override
    public List<String> similarTables(String database, String name) {
        return tables.similarTables(database, name);
    }

    @Override
    public ClusterTables cluster(String function) {
        return this;
    }

    @Override
    public Locality localityOf(ClusterCall call) {
        if (call.reach() != ClusterCall.Reach.SHARDS) {
            throw Refusal.of("it reads single nodes. Name the table itself, and the view reads all of its shards");
        }
        return Locality.LOCAL;
    }

    @Override
    public void requireUnmoved(UUID table) {
        tables.reads().requireUnmoved(table);
    }

    @Override
    public void requireFilled(QualifiedName table) {
        tables.reads().requireFilled(table);
    }

    @Override
    public TableSource open(ClusterCall call, TableDefinition definition, boolean supportsFinal) {
        return tables.reads().open(call, definition, supportsFinal);
    }
}
