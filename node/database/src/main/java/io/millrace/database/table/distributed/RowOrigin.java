package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.FileCall;
import io.millrace.sql.table.S3Call;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Where rows come from that a query reads. Rows of no origin, such as those of {@code numbers}, are the same everywhere. */
public enum RowOrigin {
    /** The memory, the files or the state of the node that asks. */
    OWN_NODE,
    /** Other rows in each shard. */
    OWN_SHARD,
    /** The same rows for every node, which can change. */
    WHOLE_CLUSTER;

    private static final Set<String> OVER_CLUSTER = Set.of("cluster", "clusterAllReplicas", "remote", "remoteSecure");
    private static final Set<String> OF_NODE = Set.of("getMacro", "hostName", "hostname");
    private static final Set<String> CONSTANT_SYSTEM_TABLES = Set.of("one", "numbers", "numbers_mt", "zeros",
            "zeros_mt");

    /**
     * Those of a syntax tree, also through views. Pure.
     *
     * @param database for names without one
     */
    public static Set<RowOrigin> in(Object tree, String database, Catalog catalog) {
        Search search = new Search(catalog, new HashSet<>(), EnumSet.noneOf(RowOrigin.class));
        search.tree(tree, database);
        return search.found();
    }

    /** Those of the tables that give a query its rows, rather than filter them or add columns: the first in each FROM. */
    public static Set<RowOrigin> ofRows(Query query, String database, Catalog catalog) {
        return in(firstSources(query).toList(), database, catalog);
    }

    private static Stream<Object> firstSources(Query query) {
        return switch (query) {
            case Query.Union union ->
                union.sharedWith().isEmpty() ? union.members().stream().flatMap(RowOrigin::firstSources)
                        : Stream.of(query);
            case Query.Select select -> select.from() == null || !select.with().isEmpty() ? Stream.of(query)
                    : firstSources(select.from());
        };
    }

    private static Stream<Object> firstSources(FromItem from) {
        return switch (from) {
            case FromItem.Join join -> firstSources(join.left());
            case FromItem.ArrayJoin join -> firstSources(join.left());
            case FromItem.QuerySource source -> firstSources(source.query());
            case FromItem.Table _,FromItem.Function _ -> Stream.of(from);
        };
    }

    private record Search(Catalog catalog, Set<QualifiedName> seen, Set<RowOrigin> found) {

        void tree(Object tree, String database) {
            SyntaxTrees.nodes(tree).forEach(node -> {
                switch (node) {
                    case FromItem.Table table -> table(table.name().inDatabase(database));
                    case FromItem.Function function -> tableFunction(function, database);
                    case Expression.FunctionCall call -> function(call, database);
                    default -> {}
                }
            });
        }

        private void tableFunction(FromItem.Function function, String database) {
            String name = function.call().name();
            if (OVER_CLUSTER.contains(name) || name.equals("dictionary") || S3Call.isOne(function.call())) {
                found.add(WHOLE_CLUSTER);
            } else if (name.equals("merge") || name.equals("mergeTreeTextIndex")) {
                found.add(OWN_SHARD);
            } else if (name.equals(FileCall.FUNCTION) && !function.hasNamedArguments()) {
                found.add(OWN_NODE);
            } else if (function.hasNamedArguments()) {
                table(QualifiedName.of(Objects.requireNonNullElse(function.database(), database), name));
            }
        }

        private void function(Expression.FunctionCall call, String database) {
            if (OF_NODE.contains(call.name())) {
                found.add(OWN_SHARD);
            } else if (call.name().startsWith("dictGet") || call.name().equals("dictHas")) {
                found.add(WHOLE_CLUSTER);
            } else if (call.name().startsWith("joinGet") && !call.arguments().isEmpty()) {
                named(call.arguments().getFirst(), database);
            } else if (ExpressionTraits.isMembership(call)
                    && call.arguments().getLast() instanceof Expression.Identifier name) {
                named(name, database);
            }
        }

        private void named(Expression table, String database) {
            List<String> parts = switch (table) {
                case Expression.Identifier name -> name.parts();
                case Literal.StringLiteral name -> List.of(name.value().split("\\.", 2));
                default -> List.of("");
            };
            if (!parts.contains("")) {
                table(QualifiedName.of(parts.size() > 1 ? parts.getFirst() : database, parts.getLast()));
            }
        }

        private void table(QualifiedName name) {
            Optional<TableEntry> entry = catalog.attached(name);
            if (entry.isEmpty() && "system".equals(name.database()) && !CONSTANT_SYSTEM_TABLES.contains(name.name())) {
                found.add(OWN_SHARD);
            }
            entry.filter(_ -> seen.add(name)).ifPresent(this::table);
        }

        private void table(TableEntry table) {
            switch (table.kind()) {
                case MERGE_TREE, LOG, SET, JOIN, KEY_VALUE ->
                    found.add(ShardPaths.isSharded(table) ? OWN_SHARD : WHOLE_CLUSTER);
                case MERGE -> found.add(OWN_SHARD);
                case MEMORY, FILE -> found.add(OWN_NODE);
                case DISTRIBUTED, DICTIONARY, KEEPER_MAP, REDIS, KAFKA, ICEBERG -> found.add(WHOLE_CLUSTER);
                case VIEW -> table.query().ifPresent(query -> tree(query, table.database()));
                case MATERIALIZED_VIEW -> table.target().ifPresent(this::table);
                case BUFFER -> TableArguments.destination(table).ifPresent(this::table);
                case NULL, UNREADABLE -> {}
            }
        }
    }
}
