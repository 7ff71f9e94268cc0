package io.millrace.sql.analysis.from;

import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.RowFilter;
import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.PolicyCondition;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.rule.Effects;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.Sampling;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Puts the reader's row policies and column grants around the rows of a name in FROM, whatever stands behind that name.
 *
 * @param name has its database
 */
record TableGuard(Analyzer analyzer, QualifiedName name) {
    /** Virtual columns that reveal nothing of a row's values. Others do: a part name contains its partition, for example. */
    private static final Set<String> OF_PLACE = Set.of("_database", "_table", TableSpread.SHARD_NUMBER,
            "_sample_factor");

    private Principal reader() {
        return analyzer.context().principal();
    }

    private String database() {
        return Objects.requireNonNull(name.database());
    }

    /**
     * Only the rows that the policies leave, also those of the tables that this one belongs to.
     *
     * @param isOnTheWay whether the rows pass through this owner too, whose own guard then applies its policies
     */
    FromClause filtered(FromClause rows, Predicate<QualifiedName> isOnTheWay) {
        FromClause left = rows;
        for (Map.Entry<QualifiedName, RowFilter> each : reader().rowFilters(name).entrySet()) {
            if (each.getKey().equals(name) || !isOnTheWay.test(each.getKey())) {
                left = filtered(left, each.getKey(), each.getValue());
            }
        }
        return left;
    }

    private FromClause filtered(FromClause rows, QualifiedName owner, RowFilter policies) {
        if (analyzer.context().isOfPolicy()) {
            // Over filtered rows, a policy's condition would silently mean something else. So policies never nest either.
            reader().requireUnfiltered(database(), name.name());
        }
        ScopeTable table = rows.tables().getFirst();
        Bound visible = PolicyCondition.bind(analyzer, owner, policies, table.columns());
        ExpressionBinder binder = ExpressionBinder.apart(analyzer);
        return FromClause.of(table, (filter, _) -> {
            // Indexes evaluate the conditions that they get on the values of hidden rows too.
            List<Bound> hints = Stream.concat(Stream.of(visible),
                    Stream.ofNullable(filter).flatMap(all -> Parts.conjuncts(all).stream()).filter(Effects::isHarmless))
                    .toList();
            PlanNode all = rows.build().apply(binder.calls().and(hints), Long.MAX_VALUE);
            return new BarrierNode(new FilterNode(all, visible), name.toString());
        }, rows.owns(), rows.only());
    }

    /** The same rows, but using a column without its grant is denied. */
    FromClause granted(FromClause rows, Predicate<NamedColumn> isVirtual) {
        if (reader().may(wholeTable())) {
            return rows;
        }
        ScopeTable table = rows.tables().getFirst();
        List<NamedColumn> columns = table.columns()
                .stream()
                .map(column -> guarded(column, isVirtual.test(column)))
                .toList();
        return rows.shownAs(table.withColumns(columns));
    }

    NamedColumn guarded(NamedColumn column, boolean isVirtual) {
        if (allows(column.name(), isVirtual)) {
            return column;
        }
        Principal reader = reader();
        boolean isOfSubquery = analyzer.context().isOfPolicy();
        return column.hidden(GrantTarget.table(name), () -> {
            if (isOfSubquery || !analyzer.context().isOfPolicy()) {
                throw reader.denial(needOf(column.name(), isVirtual).text());
            }
            // The column is read by the policy of a table in front of this one, as that policy's definer.
            if (!mayWritePolicies()) {
                require(column.name(), isVirtual);
                reader().requireUnfiltered(database(), name.name());
            }
            return column.value().get();
        });
    }

    /** A user who may create policies on this table could use any of its columns in one anyway. */
    private boolean mayWritePolicies() {
        return reader().may(new Need(Privilege.CREATE_ROW_POLICY, GrantTarget.table(name)));
    }

    /**
     * For the expression of an ALIAS before other tables: a policy that uses it lends it no hidden column, since the policy's definer has
     * not written it.
     */
    static NamedColumn withoutLending(NamedColumn column) {
        GrantTarget table = column.hiddenIn();
        return table == null ? column : column.hidden(table, () -> {
            throw new UserException(ErrorCode.ACCESS_DENIED,
                    "Not enough privileges. For an ALIAS column, it's necessary"
                            + " to have the grant SELECT(" + SqlText.identifier(column.name()) + ") ON "
                            + table.text());
        });
    }

    /** Whether the table has the very same ALIAS column as a table before it, and the reader may read it there. */
    boolean grantsAlike(ColumnDefinition alias) {
        boolean isGranted = !analyzer.context().isOfPolicy() ? allows(alias.name(), false)
                : mayWritePolicies()
                        || (allows(alias.name(), false) && reader().rowFilter(database(), name.name()).isEmpty());
        return isGranted && analyzer.tables()
                .find(name)
                .filter(table -> table.viewQuery().isEmpty())
                .flatMap(table -> table.definition().column(alias.name()))
                .filter(own -> own.kind() == alias.kind() && own.type().equals(alias.type())
                        && Objects.equals(own.expression(), alias.expression()))
                .isPresent();
    }

    private boolean allows(String column, boolean isVirtual) {
        return (isVirtual && OF_PLACE.contains(column)) || reader().may(needOf(column, isVirtual));
    }

    private void require(String column, boolean isVirtual) {
        if (!allows(column, isVirtual)) {
            throw reader().denial(needOf(column, isVirtual).text());
        }
    }

    /** Narrow samples would tell the values of the sampling key, and the factor of {@code SAMPLE n} the number of all rows. */
    void requireSample(FromItem.Sample sample, Expression key) {
        SyntaxTrees.nodes(key).forEach(node -> {
            if (node instanceof Expression.Identifier column) {
                require(column.joined(), false);
            }
        });
        if (Sampling.countsRows(sample)) {
            reader().requireUnfiltered(database(), name.name());
        }
    }

    private Need needOf(String column, boolean isVirtual) {
        return isVirtual ? wholeTable()
                : new Need(Privilege.SELECT, GrantTarget.column(database(), name.name(), column));
    }

    private Need wholeTable() {
        return new Need(Privilege.SELECT, GrantTarget.table(name));
    }
}
