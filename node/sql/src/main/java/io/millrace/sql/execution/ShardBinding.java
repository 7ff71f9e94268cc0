package io.millrace.sql.execution;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.NodeValues;
import io.millrace.sql.analysis.from.FromAnalyzer;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.fragment.FragmentReader;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Gives a fragment this node's tables and values. Used once, by one thread. */
final class ShardBinding implements FragmentReader.Binding {
    private final Analyzer analyzer;
    private final int shardNumber;

    ShardBinding(Analyzer analyzer, int shardNumber) {
        this.analyzer = analyzer;
        this.shardNumber = shardNumber;
    }

    @Override
    public Bound.Slot newSlot(DataType type, String name) {
        return analyzer.newSlot(type, name);
    }

    @Override
    public Bound ownValue(String sql) {
        return sql.equals(ExchangeNode.SHARD_NUMBER)
                ? Bound.Constant.of(NumberType.UINT32, shardNumber)
                : ExpressionBinder.apart(analyzer).bind(SqlParser.parseExpression(sql));
    }

    @Override
    public PlanNode withSettings(SettingValues settings, Supplier<PlanNode> planning) {
        return analyzer.withSettings(settings, planning);
    }

    /** The columns are found by name, and cast if the shard's table has other types. */
    @Override
    public PlanNode rowsOf(FragmentReader.Wanted scan) {
        Query.Select select = (Query.Select) ((Statement.SelectStatement) SqlParser
                .parse("SELECT 1 FROM " + scan.source() + (scan.isFinal() ? " FINAL" : ""))
                .statement()).query();
        SelectScope scope = new SelectScope(analyzer, select, null);
        ExpressionBinder binder = new ExpressionBinder(scope);
        scope.use(new FromAnalyzer(binder).analyzeForInitiator(select.from()));
        Map<Bound, Bound> values = new LinkedHashMap<>();
        for (int i = 0; i < scan.columns().size(); i++) {
            String name = scan.columns().get(i);
            Bound.Slot slot = scan.layout().slots().get(i);
            boolean isOwnValue = name.startsWith(ExchangeNode.ON_SHARD)
                    && NodeValues.isCall(name.substring(ExchangeNode.ON_SHARD.length()));
            values.put(slot, analyzer.cast(isOwnValue
                    ? ownValue(name.substring(ExchangeNode.ON_SHARD.length()))
                    : column(binder, name, slot.type()), slot.type()));
        }
        Bound filter = scan.conditions().isEmpty() ? null : binder.calls().and(scan.conditions()).replace(values::get);
        return new ProjectNode(scope.from().build().apply(filter, scan.limit()), List.copyOf(values.values()),
                scan.layout());
    }

    /**
     * The initiator may have planned the query before a statement changed the column's type. A value that the former type cannot hold must
     * then fail the query, where a plain cast would wrap it around. A float is only rounded, which a Distributed table may ask for by its own type.
     */
    private static Bound column(ExpressionBinder binder, String name, DataType wanted) {
        Expression column = Expression.Identifier.of(name);
        Bound own = binder.bind(column);
        return TypeTraits.plain(own.type()).equals(TypeTraits.plain(wanted))
                || NumberRules.isFloating(TypeTraits.plain(wanted)) ? own
                        : binder.bind(
                                Expression.FunctionCall.of("accurateCast", column,
                                        new Literal.StringLiteral(wanted.text())));
    }
}
