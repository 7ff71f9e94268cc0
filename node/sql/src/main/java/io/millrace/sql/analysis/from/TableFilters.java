package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.InnerSettings;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.ValueText;
import java.util.List;
import java.util.function.Predicate;

/** The setting {@code additional_table_filters}: a condition for each table, wherever a query reads it. */
final class TableFilters {
    private static final DataType TYPE = DataTypes.parse("Map(String, String)");

    private final Analyzer analyzer;

    TableFilters(Analyzer analyzer) {
        this.analyzer = analyzer;
    }

    FromClause apply(FromClause table, String database, FromItem.Table written) {
        String name = written.name().name();
        return apply(table, key -> key.equals(written.alias()) || key.equals(database + "." + name)
                || (key.equals(name) && database.equals(analyzer.context().currentDatabase())));
    }

    /** A table function has no name but its alias. */
    FromClause apply(FromClause rows, FromItem.Function written) {
        return apply(rows, key -> key.equals(written.alias()));
    }

    /** Materialized views ignore the setting: their rows must not depend on the session that inserts. */
    private FromClause apply(FromClause table, Predicate<String> isItsKey) {
        String setting = analyzer.setting(QuerySettings.ADDITIONAL_TABLE_FILTERS);
        if (setting.isEmpty() || setting.equals("{}") || analyzer.isMaterializedView()) {
            return table;
        }
        TupleColumn entries = entries(setting);
        for (int i = 0; i < entries.rowCount(); i++) {
            String key = text(entries.elements().getFirst(), i);
            if (isItsKey.test(key)) {
                return filtered(table, key, text(entries.elements().getLast(), i));
            }
        }
        return table;
    }

    private static String text(Column strings, int row) {
        return ((StringColumn) strings).stringAt(row);
    }

    private TupleColumn entries(String setting) {
        byte[] text = ByteText.encode(setting);
        ColumnBuilder map = TYPE.newBuilder(1);
        if (!new ValueText(TYPE, FormatSettings.defaults(analyzer.context().serverZone())).tryParse(text, 0,
                text.length, map)) {
            throw new UserException(ErrorCode.CANNOT_PARSE_INPUT_ASSERTION_FAILED,
                    "Setting " + QuerySettings.ADDITIONAL_TABLE_FILTERS
                            + " must look like {'table': 'condition'}, but is " + setting);
        }
        return (TupleColumn) ((ArrayColumn) map.build()).elements();
    }

    private FromClause filtered(FromClause table, String key, String text) {
        SelectScope scope = new SelectScope(analyzer, null, null);
        scope.use(table);
        ExpressionBinder binder = new ExpressionBinder(scope);
        Bound condition;
        try {
            // A subquery in the condition may read the same table, so it is not filtered.
            QueryContext unfiltered = analyzer.context()
                    .withNodesSettings(SettingValues.DEFAULTS.with(QuerySettings.ADDITIONAL_TABLE_FILTERS, ""));
            Expression written = SqlParser.parseExpression(text);
            InnerSettings.of(written).forEach(setting -> InnerSettings.check(setting, unfiltered.settings()));
            condition = analyzer.within(unfiltered,
                    () -> scope.withoutAggregates("in a table filter", () -> binder.bind(written)));
            if (!Evaluator.isCondition(condition.type())) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_COLUMN_FOR_FILTER,
                        "Invalid type for filter: " + condition.type().text());
            }
        } catch (UserException e) {
            throw new UserException(e.code(),
                    "In " + QuerySettings.ADDITIONAL_TABLE_FILTERS + " for " + key + " (" + text + "): "
                            + e.getMessage(),
                    e);
        }
        FromClause rows = table.unfolded(scope.unfoldings());
        return rows.builtBy((filter, _) -> {
            Bound both = filter == null ? condition : binder.calls().call("and", List.of(condition, filter));
            return new FilterNode(rows.build().apply(both, Long.MAX_VALUE), condition);
        });
    }
}
