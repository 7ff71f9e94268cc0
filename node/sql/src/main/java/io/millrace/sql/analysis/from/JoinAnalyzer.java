package io.millrace.sql.analysis.from;

import io.millrace.sql.analysis.binding.ExpressionBinder;
import io.millrace.sql.analysis.binding.Lookups;
import io.millrace.sql.analysis.scope.FromClause;
import io.millrace.sql.analysis.scope.NamedColumn;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.analysis.scope.ScopeTable;
import io.millrace.sql.analysis.scope.SelectScope;
import io.millrace.sql.analysis.scope.SpreadSelect;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.PasteNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.time.TimeType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;

/** Joins: what names mean behind one, and what its condition is. */
record JoinAnalyzer(SelectScope scope, ExpressionBinder binder, FromAnalyzer sources) {
    FromClause analyze(FromItem.Join join) {
        FromClause left = sources.analyze(join.left());
        int ownValuesBefore = scope.analyzer().ownValueCount();
        FromClause right = scope.beside(left, () -> sources.analyze(join.right()));
        Lookups.checkJoin(join, right.only());
        SpreadSelect.Pairing shards = scope.pairing("JOIN", join.global(), ownValuesBefore);
        if (join.kind() == FromItem.JoinKind.PASTE) {
            return paste(left, right, shards);
        }
        Expression on = join.on();
        FromClause joined = on == null ? byNames(join, left, right, shards)
                : byCondition(join, on, shown(join, left, true), shown(join, right, false), shards);
        SpreadSelect spread = scope.spread();
        if (spread != null && (kind(join).isSwapped() || kind(join) == JoinNode.Kind.FULL)) {
            spread.noteRowsWithoutShard();
        }
        return joined;
    }

    /** A side as the query sees it: Nullable, if the join can lack its row and {@code join_use_nulls} is on. */
    private FromClause shown(FromItem.Join join, FromClause side, boolean isLeft) {
        JoinNode.Kind kind = kind(join);
        boolean isInner = kind == JoinNode.Kind.INNER || kind == JoinNode.Kind.INNER_ANY || kind == JoinNode.Kind.CROSS
                || (isAsof(join) && join.kind() == FromItem.JoinKind.INNER);
        boolean mayLack = !isInner && (kind == JoinNode.Kind.FULL || kind.isSwapped() == isLeft);
        return mayLack && scope.analyzer().setting(QuerySettings.JOIN_USE_NULLS)
                ? NullableSide.of(scope.analyzer(), side)
                : side;
    }

    private static boolean isAsof(FromItem.Join join) {
        return join.strictness() == FromItem.JoinStrictness.ASOF;
    }

    private static FromClause paste(FromClause left, FromClause right, SpreadSelect.Pairing shards) {
        return both(left, right, Map.of()).builtBy((_, limit) -> {
            PlanNode leftNode = left.build().apply(null, limit);
            PlanNode rightNode = right.build().apply(null, limit);
            if (shards.of(rightNode).isPresent()) {
                throw ExpressionBinder.notSupported("PASTE JOIN of a Distributed table with each shard's own table");
            }
            return new PasteNode(leftNode, rightNode, leftNode.layout().plus(rightNode.layout().slots()));
        });
    }

    /** USING, NATURAL and CROSS. */
    private FromClause byNames(FromItem.Join join, FromClause plainLeft, FromClause plainRight,
            SpreadSelect.Pairing shards) {
        FromClause left = shown(join, plainLeft, true);
        FromClause right = shown(join, plainRight, false);
        boolean isFull = join.kind() == FromItem.JoinKind.FULL;
        List<String> names = join.isNatural() ? starNames(left).stream().filter(starNames(right)::contains).toList()
                : join.using().stream().map(JoinAnalyzer::usingName).distinct().toList();
        JoinCondition keys = new JoinCondition(binder, left.owns(), right.owns());
        Map<String, Bound> using = new LinkedHashMap<>();
        List<Bound.Slot> keySlots = new ArrayList<>();
        for (String name : names) {
            Bound leftValue = column(name, isFull ? left : plainLeft);
            Bound rightValue = column(name, isFull ? right : plainRight);
            if (isAsof(join) && name.equals(names.getLast())) {
                using.put(name, keys.setAsof(leftValue, rightValue, true, false).left());
            } else {
                DataType common = keys.addKeys(leftValue, rightValue);
                // The values of a RIGHT JOIN's key come from the right side, and so does their zone.
                boolean isRights = join.kind() == FromItem.JoinKind.RIGHT
                        && TimeType.areAlike(common, rightValue.type());
                keySlots.add(scope.analyzer().newSlot(isRights ? rightValue.type() : common, name));
                using.put(name, keySlots.getLast());
            }
        }
        return both(left, right, using)
                .builtBy(new JoinPlan(binder, kind(join), left, right, keys, keySlots, shards)::build);
    }

    private static List<String> starNames(FromClause side) {
        return side.star().stream().map(each -> each.column().name()).distinct().toList();
    }

    private FromClause byCondition(FromItem.Join join, Expression on, FromClause left, FromClause right,
            SpreadSelect.Pairing shards) {
        JoinNode.Kind kind = kind(join);
        FromClause both = both(left, right, Map.of());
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
        if (isAsof(join)) {
            pairing.takeAsof(on);
        }
        if (kind == JoinNode.Kind.INNER_ANY && !pairing.onBoth().isEmpty()) {
            throw ExpressionBinder.notSupported("this condition in ON of an ANY JOIN: " + QueryLine.of(on));
        }
        return both.builtBy(new JoinPlan(binder, kind, wideLeft, wideRight, pairing, List.of(), shards)::build);
    }

    private static boolean isCondition(DataType type) {
        return Evaluator.isCondition(type) && !NumberRules.isFloating(TypeTraits.plain(type));
    }

    /** Names of both sides. {@code *} has the columns joined by USING first, once, then those of the left side, then of the right. */
    private static FromClause both(FromClause left, FromClause right, Map<String, Bound> keys) {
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
                || keys.values().stream().anyMatch(k -> k instanceof Bound.Slot slot && slot.id() == id);
        return new FromClause(tables, star, using, overlay, left.build(), owns, null);
    }

    private JoinNode.Kind kind(FromItem.Join join) {
        FromItem.JoinStrictness strictness = Objects.requireNonNullElse(join.strictness(),
                scope.analyzer().setting(QuerySettings.JOIN_DEFAULT_STRICTNESS).equals("ANY")
                        ? FromItem.JoinStrictness.ANY
                        : FromItem.JoinStrictness.ALL);
        return switch (join.kind()) {
            case INNER -> switch (strictness) {
                case ALL -> JoinNode.Kind.INNER;
                case ANY -> JoinNode.Kind.INNER_ANY;
                case SEMI, ASOF -> JoinNode.Kind.LEFT_SEMI;
                case ANTI -> JoinNode.Kind.LEFT_ANTI;
            };
            case LEFT -> switch (strictness) {
                case ALL -> JoinNode.Kind.LEFT;
                case ANY, ASOF -> JoinNode.Kind.LEFT_ANY;
                case SEMI -> JoinNode.Kind.LEFT_SEMI;
                case ANTI -> JoinNode.Kind.LEFT_ANTI;
            };
            case RIGHT -> switch (strictness) {
                case ASOF -> throw ExpressionBinder.notSupported("ASOF RIGHT JOIN");
                case ALL -> JoinNode.Kind.RIGHT;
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
            case PASTE -> throw new IllegalArgumentException("PASTE is no hash join");
            case CROSS, COMMA -> JoinNode.Kind.CROSS;
        };
    }

    private static String usingName(Expression expression) {
        if (!(expression.withoutAlias() instanceof Expression.Identifier identifier)) {
            throw ExpressionBinder.notSupported("JOIN USING an expression: " + QueryLine.of(expression));
        }
        return identifier.joined();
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
        throw scope.error(ErrorCode.UNKNOWN_IDENTIFIER,
                "JOIN using identifier '" + name + "' cannot be resolved in both tables");
    }
}
