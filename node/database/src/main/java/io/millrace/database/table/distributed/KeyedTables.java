package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.BackingTable;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which tables of the node's own shard the rows of a table meet. Pure and immutable. Making one costs a pass over the catalog, so keep it
 * for several questions. It does not know which tables are one log for all shards; callers leave those out.
 */
public final class KeyedTables {
    private final Catalog catalog;
    private final Map<QualifiedName, List<TableEntry>> viewsBySource = new HashMap<>();

    public KeyedTables(Catalog catalog) {
        this.catalog = catalog;
        catalog.tables()
                .filter(view -> !view.isDetached())
                .forEach(view -> ViewSources.of(view)
                        .ifPresent(source -> viewsBySource.computeIfAbsent(source, _ -> new ArrayList<>()).add(view)));
    }

    /** Whether it was made of this very object. */
    @SuppressWarnings("ReferenceEquality") // comparing catalogs would cost more than making this again
    public boolean isOf(Catalog other) {
        return catalog == other;
    }

    /** Whether it replaces, collapses or coalesces rows, so that all rows of a key must be in one shard. */
    public static boolean isKeyed(TableEntry table) {
        return switch (table.kind()) {
            case MERGE_TREE, JOIN, KEY_VALUE ->
                switch (EngineArguments.of(BackingTable.entryOf(table).engine().orElseThrow()).variant()) {
                    case FIRST_ROW, REPLACING, COLLAPSING, VERSIONED_COLLAPSING, COALESCING -> true;
                    case PLAIN, SUMMING, AGGREGATING -> false;
                };
            default -> false;
        };
    }

    /** The keyed tables among {@link #reachedFrom}. */
    public List<TableEntry> keyedFrom(TableEntry table) {
        return reachedFrom(table).stream().filter(KeyedTables::isKeyed).toList();
    }

    /**
     * The table itself, and the views and tables that its rows reach in the same shard: through any number of views and Buffer tables. A
     * Distributed table is reached, and so are its own views, but not its destination. Rows for a Kafka table leave the node.
     */
    public List<TableEntry> reachedFrom(TableEntry table) {
        return closure(List.of(table), each -> Stream.concat(viewsOf(each, table), behind(each).stream()));
    }

    /** Whether views lead its rows to a topic or a lake. They wait in the writer's shard, also if a Distributed table is on their way. */
    public boolean fillsOutbox(TableEntry table) {
        return closure(List.of(table), each -> Stream.concat(viewsOf(each, table), destination(each).stream())).stream()
                .anyMatch(each -> !each.equals(table) && each.kind().has(TableKind.Feature.OUTBOX));
    }

    private Stream<TableEntry> viewsOf(TableEntry table, TableEntry start) {
        return table.kind() == TableKind.KAFKA && !table.equals(start) ? Stream.empty()
                : viewsBySource.getOrDefault(table.name(), List.of()).stream();
    }

    /**
     * The tables of the own shard that the views among {@link #reachedFrom} read besides their source: by JOIN, IN, joinGet or a
     * subquery, also through plain views. A Merge table counts as one.
     */
    public List<TableEntry> readFrom(TableEntry table) {
        List<TableEntry> named = reachedFrom(table).stream()
                .filter(view -> ViewSources.of(view).isPresent())
                .flatMap(this::namedBy)
                .toList();
        return closure(named, each -> each.kind() == TableKind.VIEW ? namedBy(each) : behind(each).stream()).stream()
                .filter(each -> each.kind().has(TableKind.Feature.REPLICA) || each.kind() == TableKind.MERGE)
                .toList();
    }

    /** Where a materialized view or a Buffer table has its rows. */
    private Optional<TableEntry> behind(TableEntry table) {
        return table.kind() == TableKind.DISTRIBUTED ? Optional.empty() : destination(table);
    }

    private Optional<TableEntry> destination(TableEntry table) {
        return table.target()
                .or(table::innerTable)
                .or(() -> TableArguments.destination(table))
                .flatMap(catalog::attached);
    }

    private Stream<TableEntry> namedBy(TableEntry view) {
        List<QualifiedName> names = SyntaxTrees.nodes(view.query().orElseThrow())
                .flatMap(node -> tableOf(node).stream())
                .filter(name -> name.database() != null) // the others are names that WITH gives
                .collect(Collectors.toCollection(ArrayList::new));
        ViewSources.of(view).ifPresent(names::remove);
        return names.stream().flatMap(name -> catalog.attached(name).stream());
    }

    private static Optional<QualifiedName> tableOf(Record node) {
        return switch (node) {
            case FromItem.Table table -> Optional.of(table.name());
            case FromItem.Function view when view.database() != null ->
                Optional.of(QualifiedName.of(view.database(), view.call().name()));
            case Expression.FunctionCall call when ExpressionTraits.isMembership(call)
                    && call.arguments().getLast() instanceof Expression.Identifier name ->
                qualified(name.parts());
            case Expression.FunctionCall call when !call.arguments().isEmpty() && call.name().startsWith("joinGet") ->
                switch (call.arguments().getFirst()) {
                    case Expression.Identifier name -> qualified(name.parts());
                    case Literal.StringLiteral name -> qualified(List.of(name.value().split("\\.", 2)));
                    default -> Optional.empty();
                };
            default -> Optional.empty();
        };
    }

    private static Optional<QualifiedName> qualified(List<String> parts) {
        return parts.size() == 2 ? Optional.of(QualifiedName.of(parts.getFirst(), parts.getLast())) : Optional.empty();
    }

    private static List<TableEntry> closure(Collection<TableEntry> start,
            Function<TableEntry, Stream<TableEntry>> next) {
        Map<QualifiedName, TableEntry> found = new LinkedHashMap<>();
        Deque<TableEntry> open = new ArrayDeque<>(start);
        while (!open.isEmpty()) {
            TableEntry table = open.poll();
            if (found.putIfAbsent(table.name(), table) == null) {
                next.apply(table).forEach(open::add);
            }
        }
        return List.copyOf(found.values());
    }
}
