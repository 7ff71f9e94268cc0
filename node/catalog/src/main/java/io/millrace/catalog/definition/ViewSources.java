package io.millrace.catalog.definition;

import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the table whose inserted blocks run a materialized view: the leftmost one of its FROM. */
public final class ViewSources {
    /** The only source that is not in the catalog. Each node feeds its views with its own rows. */
    public static final QualifiedName QUERY_LOG = QualifiedName.of("system", "query_log");

    private ViewSources() {}

    /** Empty for what is no materialized view, for a refreshable one, and for one without a table in FROM. */
    public static Optional<QualifiedName> of(TableEntry view) {
        return view.kind() == TableKind.MATERIALIZED_VIEW && view.refresh().isEmpty()
                ? view.query().flatMap(ViewSources::of)
                : Optional.empty();
    }

    /** The source of a view's query, in which every name has its database but for those that WITH gives. */
    public static Optional<QualifiedName> of(Query query) {
        return of(query, Map.of()).map(found -> found.table().name());
    }

    /** The tables that the query of any view names, also through plain views. */
    public static List<QualifiedName> allOf(TableEntry view, Catalog catalog) {
        return allOf(view, catalog, new HashSet<>());
    }

    private static List<QualifiedName> allOf(TableEntry view, Catalog catalog, Set<QualifiedName> seen) {
        return SyntaxTrees.nodes(view.query().orElseThrow())
                .flatMap(node -> node instanceof FromItem.Table from && from.name().database() != null
                        ? catalog.attached(from.name()).stream()
                        : Stream.<TableEntry> empty())
                .filter(table -> seen.add(table.name()))
                .flatMap(table -> table.kind() == TableKind.VIEW ? allOf(table, catalog, seen).stream()
                        : Stream.of(table.name()))
                .toList();
    }

    /** Whether the source is read with FINAL. */
    public static boolean isFinal(Query query) {
        return of(query, Map.of()).filter(found -> found.table().isFinal()).isPresent();
    }

    /** The SETTINGS of the SELECTs that the source stands in, the outermost first. */
    public static List<Setting> settingsAround(Query query) {
        return of(query, Map.of()).map(Found::settings).orElse(List.of());
    }

    private record Found(FromItem.Table table, List<Setting> settings) {}

    private static Optional<Found> of(Query query, Map<String, Query> commonTables) {
        return switch (query) {
            case Query.Select select -> {
                Map<String, Query> known = new HashMap<>(commonTables);
                for (Query.WithElement element : select.with()) {
                    if (element instanceof Query.WithElement.CommonTable table) {
                        known.put(table.name(), table.query());
                    }
                }
                yield of(select.from(), known).map(found -> select.settings().isEmpty() ? found
                        : new Found(found.table(),
                                Stream.concat(select.settings().stream(), found.settings().stream()).toList()));
            }
            case Query.Union union -> of(union.members().getFirst(), commonTables);
        };
    }

    private static Optional<Found> of(@Nullable FromItem from, Map<String, Query> commonTables) {
        return switch (from) {
            case null -> Optional.empty();
            case FromItem.Table table when table.name().database() == null -> {
                // Without the name itself, so that a circle ends.
                Map<String, Query> others = new HashMap<>(commonTables);
                Query common = others.remove(table.name().name());
                yield common == null ? Optional.empty() : of(common, others);
            }
            case FromItem.Table table -> Optional.of(new Found(table, List.of()));
            case FromItem.Function function -> Optional.empty();
            case FromItem.QuerySource inner -> of(inner.query(), commonTables);
            case FromItem.Join join -> of(join.left(), commonTables);
            case FromItem.ArrayJoin join -> of(join.left(), commonTables);
        };
    }
}
