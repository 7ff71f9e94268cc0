package io.millrace.database.statement.query;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A SELECT that notifies the user, once in each session, that a MergeTree table has the rows of only one shard. Any thread. */
public record OwnShardNotice(StatementTask<Statement.SelectStatement> select, Topologies topologies,
        Supplier<Catalog> catalog)
        implements
            StatementTask<Statement.SelectStatement> {

    @Override
    public QueryResult run(Statement.SelectStatement statement, StatementCall call) {
        Optional<Topology> several = call.session().knowsOfShards() ? Optional.empty()
                : topologies.lastSeen().filter(topology -> !topology.isOneShard());
        QueryResult rows = select.run(statement, call);
        several.filter(_ -> !call.context().usage().hasClusterFunction())
                .flatMap(topology -> textOf(call.context().usage().tables(), catalog.get(), topology))
                .ifPresent(text -> {
                    call.context().notice(text);
                    call.session().tellOfShards();
                });
        return rows;
    }

    /** @param read the tables that the query names, itself or through views */
    private static Optional<String> textOf(List<QualifiedName> read, Catalog catalog, Topology topology) {
        List<TableEntry> tables = read.stream().flatMap(name -> catalog.attached(name).stream()).toList();
        // A user who joins a Distributed table to a shard's own table needs no notice about shards.
        if (tables.stream().anyMatch(table -> table.kind() == TableKind.DISTRIBUTED)) {
            return Optional.empty();
        }
        return tables.stream()
                .map(table -> table.kind() == TableKind.MATERIALIZED_VIEW
                        ? table.target().or(table::innerTable).flatMap(catalog::attached).orElse(table)
                        : table)
                .filter(table -> table.kind() == TableKind.MERGE_TREE && !ShardPaths.isOneLog(table))
                .map(TableEntry::name)
                .min(Comparator.comparing(QualifiedName::toString))
                .map(table -> "Table " + table + " has only the rows of this node's shard " + topology.ownShard()
                        + (topology.isOwnEmptied() ? ", which was emptied"
                                : ", one of " + topology.shards().size() + " shards")
                        + ". To read all shards, query " + whole(table, catalog) + ".");
    }

    private static String whole(QualifiedName table, Catalog catalog) {
        return catalog.tables()
                .filter(each -> each.kind() == TableKind.DISTRIBUTED && !each.isDetached()
                        && TableArguments.destination(each).equals(Optional.of(table)))
                .map(each -> "the Distributed table " + each.name())
                .min(Comparator.naturalOrder())
                .orElse("cluster(default, " + table + "), or create a Distributed table over it");
    }
}
