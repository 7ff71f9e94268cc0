package io.millrace.jobs.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.List;

/**
 * Tells whether a row of a view's target always ends up in the table partition of the same name in a table that further views fill from
 * that target. Only then is it enough for REPROCESS to replace the chosen table partitions there. The same PARTITION BY does not suffice: a
 * weekly roll-up moves the first days of April into a week of March.
 */
record SamePartitions(TableEntry target, Catalog catalog) {
    boolean holdIn(TableEntry table) {
        DdlStatement.Key key = target.storage().partitionBy();
        if (key == null || !key.equals(table.storage().partitionBy())) {
            return table.equals(target);
        }
        List<CatalogColumn> columns = target.columns()
                .stream()
                .filter(column -> SyntaxTrees.mentions(key, column.name()))
                .toList();
        return catalog.reachedFrom(target)
                .stream()
                .filter(step -> !step.equals(target) && catalog.reachedFrom(step).contains(table))
                .allMatch(step -> columns.stream().allMatch(column -> keeps(step, column)));
    }

    /** Whether a view passes the column on as it is, or a table takes it without a conversion. */
    private static boolean keeps(TableEntry step, CatalogColumn column) {
        if (step.kind() != TableKind.MATERIALIZED_VIEW) {
            return step.columns()
                    .stream()
                    .anyMatch(own -> own.name().equals(column.name()) && own.type().equals(column.type())
                            && own.written().defaultKind() != DdlStatement.DefaultKind.MATERIALIZED);
        }
        return step.query().orElseThrow() instanceof Query.Select select && select.from() instanceof FromItem.Table from
                && from.name().database() != null // a name without a database stands for a subquery of WITH
                && (select.groupBy() == null || select.groupBy().kind() == Query.GroupBy.Kind.PLAIN
                        || select.groupBy().kind() == Query.GroupBy.Kind.ALL)
                && select.columns().stream().anyMatch(selected -> selects(selected, column.name()))
                && !SyntaxTrees.any(select, node -> node instanceof Expression.Aliased(Expression value, String alias)
                        && alias.equals(column.name()) && !value.equals(Expression.Identifier.of(alias)));
    }

    private static boolean selects(Expression selected, String column) {
        return selected instanceof Expression.Asterisk all ? all.transformers().isEmpty()
                : selected.equals(Expression.Identifier.of(column))
                        || selected.equals(new Expression.Aliased(Expression.Identifier.of(column), column));
    }
}
