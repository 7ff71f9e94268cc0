package io.millrace.catalog.definition;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the current database into every table name of a query that has none, so that a stored query means the same in every
 * session. Names of common tables (WITH x AS (…)) stay. Immutable; one per query.
 */
public final class NameQualifier {
    private static final Set<String> MEMBERSHIPS = Set.of("in", "notIn", "globalIn", "globalNotIn");

    private final String database;
    private final Set<String> tables;
    private final Set<String> commonTables;
    /** Names that the query gives to expressions: after IN they come before tables. */
    private final Set<String> otherNames;

    private NameQualifier(String database, Set<String> tables, Set<String> commonTables, Set<String> otherNames) {
        this.database = database;
        this.tables = tables;
        this.commonTables = commonTables;
        this.otherNames = otherNames;
    }

    /** @param tables names of the database's tables: only such a name after IN is taken for a table */
    public static Query qualify(Query query, String database, Set<String> tables) {
        return new NameQualifier(database, Set.copyOf(tables), Set.of(), Set.of()).query(query);
    }

    private Query query(Query query) {
        return switch (query) {
            case Query.Select select -> select(select);
            case Query.Union union -> union(union, this);
        };
    }

    private Query union(Query.Union union, NameQualifier afterFirst) {
        NameQualifier later = afterFirst;
        for (Query.WithElement element : union.sharedWith()) {
            later = later.knowing(element);
        }
        List<Query> members = new ArrayList<>(List.of(query(union.members().getFirst())));
        union.members().stream().skip(1).map(later::query).forEach(members::add);
        return new Query.Union(members, union.modes());
    }

    private NameQualifier knowing(Query.WithElement element) {
        Set<String> known = new HashSet<>(commonTables);
        Set<String> named = new HashSet<>(otherNames);
        switch (element) {
            case Query.WithElement.CommonTable table -> known.add(table.name());
            case Query.WithElement.Named expression -> named.add(expression.expression().alias());
        }
        return new NameQualifier(database, tables, known, named);
    }

    /** A recursive query knows its own name after its first member. */
    private Query.WithElement commonTable(Query.WithElement.CommonTable table) {
        Query query = table.isRecursive() && table.query() instanceof Query.Union union ? union(union, knowing(table))
                : query(table.query());
        return new Query.WithElement.CommonTable(table.name(), table.columns(), query, table.isRecursive());
    }

    private Query select(Query.Select s) {
        NameQualifier soFar = this;
        List<Query.WithElement> with = new ArrayList<>();
        for (Query.WithElement element : s.with()) {
            with.add(switch (element) {
                case Query.WithElement.Named alias -> soFar.below(alias);
                case Query.WithElement.CommonTable table ->
                    soFar.commonTable(table);
            });
            soFar = soFar.knowing(element);
        }
        Set<String> named = new HashSet<>(soFar.otherNames);
        s.columns().forEach(column -> {
            if (column instanceof Expression.Aliased aliased) {
                named.add(aliased.alias());
            }
        });
        NameQualifier inner = new NameQualifier(database, tables, soFar.commonTables, Set.copyOf(named));
        return new Query.Select(with, s.distinct(), inner.all(s.columns()),
                s.from() == null ? null : inner.source(s.from()), inner.maybe(s.prewhere()), inner.maybe(s.where()),
                s.groupBy() == null ? null : inner.below(s.groupBy()), inner.maybe(s.having()),
                inner.eachBelow(s.orderBy()), s.limitBy() == null ? null : inner.below(s.limitBy()),
                inner.maybe(s.limit()), inner.maybe(s.offset()), s.settings(),
                inner.eachBelow(s.windows()), inner.maybe(s.qualify()),
                s.interpolate() == null ? null : inner.eachBelow(s.interpolate()), s.withTies());
    }

    private <T> T below(T node) {
        return SyntaxTrees.replaceBelow(node, Expression.class, this::expression);
    }

    private <T> List<T> eachBelow(List<T> nodes) {
        return nodes.stream().map(this::below).toList();
    }

    private FromItem source(FromItem from) {
        return switch (from) {
            case FromItem.Table t -> t.name().database() == null && commonTables.contains(t.name().name())
                    ? t
                    : new FromItem.Table(t.name().inDatabase(database), t.alias(), t.isFinal(), t.sample());
            case FromItem.Function f ->
                new FromItem.Function(f.database() == null && f.hasNamedArguments() ? database : f.database(),
                        call(TableArguments.qualify(f.call(), database, otherNames)), f.alias(), f.isFinal());
            case FromItem.QuerySource q -> new FromItem.QuerySource(query(q.query()), q.alias(), q.isView());
            case FromItem.Join j ->
                new FromItem.Join(source(j.left()), source(j.right()), j.kind(), j.strictness(),
                        j.global(), maybe(j.on()), all(j.using()));
            case FromItem.ArrayJoin a ->
                new FromItem.ArrayJoin(source(a.left()), a.keepEmpty(), all(a.arrays()));
        };
    }

    private List<Expression> all(List<Expression> expressions) {
        return expressions.stream().map(this::expression).toList();
    }

    private @Nullable Expression maybe(@Nullable Expression expression) {
        return expression == null ? null : expression(expression);
    }

    private Expression expression(Expression e) {
        return switch (e) {
            case Expression.Subquery s -> new Expression.Subquery(query(s.query()));
            case Expression.FunctionCall f -> call(TableArguments.qualify(f, database, otherNames));
            case Expression.WindowCall w -> w.map(this::expression);
            default -> below(e);
        };
    }

    /** The right side of IN may be a bare name of a table. */
    private Expression.FunctionCall call(Expression.FunctionCall f) {
        List<Expression> arguments = all(f.arguments());
        if (MEMBERSHIPS.contains(f.name()) && arguments.size() == 2
                && arguments.get(1) instanceof Expression.Identifier name && isTable(name)) {
            Expression table = Expression.Identifier.of(database, name.parts().getFirst());
            return new Expression.FunctionCall(f.name(), f.parameters(), List.of(arguments.get(0), table));
        }
        return new Expression.FunctionCall(f.name(), all(f.parameters()), arguments);
    }

    private boolean isTable(Expression.Identifier identifier) {
        String name = identifier.parts().getFirst();
        return identifier.parts().size() == 1 && tables.contains(name) && !commonTables.contains(name)
                && !otherNames.contains(name);
    }
}
