package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.distributed.ForwardedSource;
import io.millrace.database.table.distributed.Route;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.ClusterCall;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Columns;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Resolves the tables that a materialized view reads while a block goes down a chain of views. A table that the block has passed on its way
 * to this view shows the block's rows too, although they are not committed yet. That matches ClickHouse, where the rows are stored by then.
 * Tables on other branches do not show them. Used by the thread that runs the view.
 *
 * @param passed the rows that the block gives to each table on the way, divided by shard
 * @param route tells to which shard the rows go that the view is processing
 */
record ChainTables(TableResolver tables, List<List<InsertPlan.Routed>> passed, Route route, OwnRows ownRows)
        implements
            ForwardingResolver {
    @Override
    public Optional<TableSource> table(String database, String name) {
        return tables.table(database, name).map(found -> {
            if (found instanceof ForwardedSource forwarded) {
                return forwarded.through(this);
            }
            return found.spread().isPresent() && !found.destinations().isEmpty()
                    ? withOwnRows(found, found.destinations().getLast(), _ -> true)
                    : withOwnRows(found, QualifiedName.of(database, name), this::isOfSameShard);
        });
    }

    @Override
    public ClusterTables cluster(String function) {
        return new Shards(this, tables.cluster(function));
    }

    /**
     * Returns whether these rows go to the same shard as the rows that the view is processing. Rows that have passed no Distributed table
     * always count, because they belong to the writer's shard, whose tables the view reads.
     */
    private boolean isOfSameShard(InsertPlan.Routed piece) {
        return piece.route() instanceof Route.Direct || piece.route().shardOr("").equals(route.shardOr(""));
    }

    private TableSource withOwnRows(TableSource stored, QualifiedName table, Predicate<InsertPlan.Routed> isRead) {
        List<InsertPlan.Routed> rows = passed.stream()
                .flatMap(List::stream)
                .filter(piece -> piece.table().entry().name().equals(table) && isRead.test(piece))
                .toList();
        if (rows.isEmpty() || !keepsRows(rows.getFirst().table().entry())) {
            return stored;
        }
        OwnRows.Seen seen = ownRows.of(stored, rows);
        return seen.pending().isEmpty() ? seen.stored()
                : new PendingSource(seen.stored(), rows.getFirst().table(),
                        Columns.concat(seen.pending().stream().map(InsertPlan.Routed::block).toList()));
    }

    /**
     * Returns whether the table stores inserted rows, so that a view that reads it must see the block's uncommitted rows too.
     *
     * @throws UserException if the table stores rows in a form to which uncommitted rows cannot be added for a read
     */
    private static boolean keepsRows(TableEntry table) {
        return switch (table.kind()) {
            case MERGE_TREE, MEMORY, FILE, LOG -> true;
            case NULL, KAFKA, ICEBERG, BUFFER, DISTRIBUTED, MERGE, DICTIONARY, VIEW, MATERIALIZED_VIEW, UNREADABLE ->
                false;
            case SET, JOIN, KEY_VALUE, KEEPER_MAP, REDIS -> throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A view cannot read the " + table.engineName() + " table " + table.name()
                            + " when its own rows come through that table: it would miss them. Use a MergeTree table");
        };
    }

    /**
     * Adds the block's uncommitted rows to a table that a view reads through {@code cluster(…)}, which covers all shards like a Distributed
     * table.
     */
    private record Shards(ChainTables chain, ClusterTables shards) implements ClusterTables {
        @Override
        public Locality localityOf(ClusterCall call) {
            return shards.localityOf(call);
        }

        @Override
        public void requireUnmoved(UUID table) {
            shards.requireUnmoved(table);
        }

        @Override
        public void requireFilled(QualifiedName table) {
            shards.requireFilled(table);
        }

        @Override
        public TableSource open(ClusterCall call, TableDefinition definition, boolean supportsFinal) {
            TableSource stored = shards.open(call, definition, supportsFinal);
            return call.table()
                    .filter(_ -> call.reach() == ClusterCall.Reach.SHARDS)
                    .map(table -> chain.withOwnRows(stored, table, _ -> true))
                    .orElse(stored);
        }
    }
}
