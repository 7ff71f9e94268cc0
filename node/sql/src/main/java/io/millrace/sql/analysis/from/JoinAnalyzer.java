package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.Lookups;
import io.millrace.sql.analysis.scope.Analyzer;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/** Joins: what names mean behind one, and what its condition is. */
final class JoinAnalyzer {
    private final SelectScope scope;
    private final Analyzer analyzer;
    private final ExpressionBinder binder;
    private final FromAnalyzer sources;

    JoinAnalyzer(SelectScope scope, ExpressionBinder binder, FromAnalyzer sources) {
        this.scope = scope;
        this.analyzer = scope.analyzer();
        this.binder = binder;
        this.sources = sources;
    }

    FromClause analyze(FromItem.Join join) {
        JoinNode.Kind kind = kind(join);
        FromClause left = sources.analyze(join.left());
        FromClause right = sources.analyze(join.right());
        Lookups.checkJoin(join, right.only());
        JoinCondition keys = new JoinCondition(binder, left.owns(), right.owns());
        Map<String, Bound.Slot> using = new LinkedHashMap<>();
        for (Expression name : join.using()) {
            Bound.Slot slot = using(name, left, right, keys);
            using.put(slot.name(), slot);
        }
        List<Bound.Slot> keySlots = List.copyOf(using.values());
        FromClause both = both(left, right, using);
        Expression on = join.on();
        if (on == null) {
            return both.builtBy(new JoinPlan(binder, kind, left, right, keys, keySlots)::build);
        }
        scope.use(both);
        int before = scope.unfoldings().size();
        Bound condition = scope.withoutAggregates("in JOIN ON", () -> binder.bind(on));
        if (!isCondition(condition.type())) {
            throw new UserException(ErrorCode.INVALID_JOIN_ON_EXPRESSION,
                    "Wrong type " + condition.type().text() + " of JOIN expression " + QueryLine.of(on));
        }
        // arrayJoin in ON multiplies the rows of the side whose columns it takes, the left one's when it takes none.
        List<SelectScope.Unfolding> unfoldings = scope.takeUnfoldingsFrom(before);
        FromClause wideLeft = left.unfolded(
                unfoldings.stream().filter(u -> JoinCondition.isOf(u.array(), left.owns())).toList());
        FromClause wideRight = right.unfolded(
                unfoldings.stream().filter(u -> !JoinCondition.isOf(u.array(), left.owns())).toList());
        JoinCondition pairing = new JoinCondition(binder, wideLeft.owns(), wideRight.owns());
        pairing.add(condition);
        if (kind == JoinNode.Kind.INNER_ANY && !pairing.onBoth().isEmpty()) {
            throw ExpressionBinder.notSupported("this condition in ON of an ANY JOIN: " + QueryLine.of(on));
        }
        return both.builtBy(new JoinPlan(binder, kind, wideLeft, wideRight, pairing, keySlots)::build);
    }

    private static boolean isCondition(DataType type) {
        return Evaluator.isCondition(type) && !NumberRules.isFloating(TypeTraits.plain(type));
    }

    /** Names of both sides. {@code *} has the columns joined by USING first, once, then those of the left side, then of the right. */
    private static FromClause both(FromClause left, FromClause right, Map<String, Bound.Slot> keys) {
        List<ScopeTable> tables = new ArrayList<>(left.tables());
        tables.addAll(right.tables());
        List<FromClause.StarColumn> star = new ArrayList<>();
        keys.forEach((name, slot) -> star.add(
                new FromClause.StarColumn(null, new NamedColumn(name, slot.type(), true, () -> slot))));
        for (FromClause side : List.of(left, right)) {
            side.star().stream().filter(c -> !keys.containsKey(c.column().name())).forEach(star::add);
        }
        Map<String, Bound> using = new LinkedHashMap<>(right.using());
        using.putAll(left.using());
        using.putAll(keys);
        Map<String, Bound> overlay = new LinkedHashMap<>(right.overlay());
        overlay.putAll(left.overlay());
        IntPredicate owns = id -> left.owns().test(id) || right.owns().test(id)
                || keys.values().stream().anyMatch(k -> k.id() == id);
        return new FromClause(tables, star, using, overlay, left.build(), owns, null);
    }

    private JoinNode.Kind kind(FromItem.Join join) {
        FromItem.JoinStrictness strictness = join.strictness() == null ? FromItem.JoinStrictness.ALL
                : join.strictness();
        if (strictness == FromItem.JoinStrictness.ASOF) {
            throw ExpressionBinder.notSupported("ASOF JOIN");
        }
        boolean outer = join.kind() == FromItem.JoinKind.LEFT || join.kind() == FromItem.JoinKind.RIGHT || join
                .kind() == FromItem.JoinKind.FULL;
        if (outer && analyzer.context().setting("join_use_nulls").filter(v -> v.equals("1")).isPresent()) {
            throw ExpressionBinder.notSupported("join_use_nulls = 1");
        }
        return switch (join.kind()) {
            case INNER -> switch (strictness) {
                case ALL, ASOF -> JoinNode.Kind.INNER;
                case ANY -> JoinNode.Kind.INNER_ANY;
                case SEMI -> JoinNode.Kind.LEFT_SEMI;
                case ANTI -> JoinNode.Kind.LEFT_ANTI;
            };
            case LEFT -> switch (strictness) {
                case ALL, ASOF -> JoinNode.Kind.LEFT;
                case ANY -> JoinNode.Kind.LEFT_ANY;
                case SEMI -> JoinNode.Kind.LEFT_SEMI;
                case ANTI -> JoinNode.Kind.LEFT_ANTI;
            };
            case RIGHT -> switch (strictness) {
                case ALL, ASOF -> JoinNode.Kind.RIGHT;
                case ANY -> JoinNode.Kind.RIGHT_ANY;
                case SEMI -> JoinNode.Kind.RIGHT_SEMI;
                case ANTI -> JoinNode.Kind.RIGHT_ANTI;
            };
            case FULL -> {
                if (strictness != FromItem.JoinStrictness.ALL) {
                    throw ExpressionBinder.notSupported(strictness + " FULL JOIN");
                }
                yield JoinNode.Kind.FULL;
            }
            case CROSS, COMMA -> JoinNode.Kind.CROSS;
        };
    }

    private Bound.Slot using(Expression expression, FromClause left, FromClause right, JoinCondition keys) {
        if (!(expression.withoutAlias() instanceof Expression.Identifier identifier)) {
            throw ExpressionBinder.notSupported("JOIN USING an expression: " + QueryLine.of(expression));
        }
        String name = identifier.joined();
        return analyzer.newSlot(keys.addKeys(column(name, left), column(name, right)), name);
    }

    private Bound column(String name, FromClause side) {
        Bound joined = side.overlay().getOrDefault(name, side.using().get(name));
        if (joined != null) {
            return joined;
        }
        for (ScopeTable table : side.tables()) {
            var column = table.column(name);
            if (column.isPresent()) {
                return column.get().value().get();
            }
        }
        throw new UserException(ErrorCode.UNKNOWN_IDENTIFIER, "JOIN using identifier '" + name
                + "' cannot be resolved in both tables. In scope " + scope.line());
    }
}
