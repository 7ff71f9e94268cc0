package io.millrace.database.table.mergetree;

import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.table.ScanFilter;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the terms of a filter demand of single columns: one of some values, or a least or a greatest one. Each row that passes the filter
 * meets all of these demands. A term is left out where that is in doubt. Pure.
 */
final class KeyTerms {
    /**
     * Combinations of values, of which a row must have one.
     *
     * @param columns by name, {@code count} rows each, without NULL or a dictionary
     */
    record Choices(Map<String, Column> columns, int count) {}

    /** @param value one row. It is itself allowed, also where the comparison is strict */
    private record End(String column, boolean isLeast, Column value) {}

    private final Map<Integer, String> names = new HashMap<>();
    private final ZoneId zone;
    private final List<Choices> choices = new ArrayList<>();
    private final List<End> ends = new ArrayList<>();

    /**
     * @param wanted the columns whose terms are looked at. All have {@linkplain #isOrdered an order}
     * @param zone   in which constants are likely to be read
     */
    KeyTerms(ScanFilter filter, List<String> wanted, ZoneId zone) {
        this.zone = zone;
        names.putAll(filter.columns());
        names.values().retainAll(wanted);
        for (Bound term : Parts.conjuncts(filter.condition())) {
            if (term instanceof Bound.Membership in && !in.negated()) {
                addMembers(in);
            } else if (term instanceof Bound.Call call && call.arguments().size() == 2) {
                addComparison(call);
            }
        }
    }

    /** Whether comparisons follow the order of parts, and only one value equals each constant. Floats have NaN and two zeros. */
    static boolean isOrdered(DataType type) {
        return switch (TypeTraits.plain(type).shape()) {
            case Shape.OfInteger _,Shape.OfWideInteger _,Shape.OfFixedBytes _,Shape.OfLongPair _ -> true;
            case Shape.OfBytes _ -> TypeTraits.plain(type) == StringType.STRING;
            default -> false;
        };
    }

    /** The fewest that have the column. */
    Optional<Choices> choicesOf(String column) {
        return choices.stream()
                .filter(each -> each.columns().containsKey(column))
                .min(Comparator.comparingInt(Choices::count));
    }

    /** One row, with the least or the greatest value that the column may have. */
    Optional<Column> endOf(TableColumn column, boolean isLeast) {
        Comparator<Column> order = (a, b) -> RowComparator.of(column.type(), a, b).compare(0, 0);
        return ends.stream()
                .filter(end -> end.isLeast() == isLeast && end.column().equals(column.name()))
                .map(End::value)
                .max(isLeast ? order : order.reversed());
    }

    private void addMembers(Bound.Membership in) {
        Map<String, Column> columns = new HashMap<>();
        for (int i = 0; i < in.values().size(); i++) {
            if (in.values().get(i) instanceof Bound.Slot slot && names.containsKey(slot.id())
                    && TypeTraits.withoutLowCardinality(slot.type()).equals(in.set().types().get(i))) {
                Column members = ColumnShapes.flat(in.set().values(i));
                if (ColumnShapes.nullMask(members) == null) {
                    columns.put(names.get(slot.id()), ColumnShapes.withoutNulls(members));
                }
            }
        }
        choices.add(new Choices(columns, in.set().values(0).rowCount()));
    }

    private void addComparison(Bound.Call call) {
        int turn = call.arguments().getFirst() instanceof Bound.Constant ? -1 : 1;
        List<Bound> sides = turn < 0 ? call.arguments().reversed() : call.arguments();
        if (sides.getFirst() instanceof Bound.Slot slot && sides.getLast() instanceof Bound.Constant constant
                && !constant.value().isNull(0)) {
            switch (call.function().name()) {
                case "equals" -> add(call, slot, constant, 0);
                case "greater", "greaterOrEquals" -> add(call, slot, constant, turn);
                case "less", "lessOrEquals" -> add(call, slot, constant, -turn);
                default -> {
                    // It says nothing about the order.
                }
            }
        }
    }

    /** @param side where the values that pass are: 1 above the constant, -1 below it, and 0 at it */
    private void add(Bound.Call call, Bound.Slot slot, Bound.Constant constant, int side) {
        String name = names.get(slot.id());
        Column value = name == null ? null : inOwnType(call, slot, constant, side);
        if (name == null || value == null) {
            return;
        }
        if (side == 0) {
            choices.add(new Choices(Map.of(name, value), 1));
        } else {
            ends.add(new End(name, side > 0, value));
        }
    }

    /**
     * The constant as a value of the column; null if there is none that bounds the same rows. A cast may wrap around, round, or use another
     * time zone than the comparison, so the comparison itself is asked about the result.
     */
    private @Nullable Column inOwnType(Bound.Call call, Bound.Slot slot, Bound.Constant constant, int side) {
        DataType own = TypeTraits.plain(slot.type());
        DataType given = TypeTraits.plain(constant.type());
        Column value = ColumnShapes.withoutNulls(ColumnShapes.flat(constant.value()));
        if (own.equals(given)) {
            return value;
        }
        boolean isLongBacked = TypeTraits.isLongBacked(own);
        if (!isOrdered(given)
                || (!isLongBacked && (side != 0 || (given != StringType.STRING && !NumberRules.isInteger(given))))) {
            return null;
        }
        try {
            Column cast = Columns.full(Casts.of(given, own, zone).apply(value));
            return (isLongBacked ? isTurningPoint(call, slot, LongInput.of(cast, own).at(0), side)
                    : outcomes(call, slot, cast)[0] == 1) ? cast : null;
        } catch (UserException _) {
            return null; // The column's type has no such value, and the comparison itself says what that means.
        }
    }

    /** Whether the comparison begins or ends to hold at this integer. */
    private boolean isTurningPoint(Bound.Call call, Bound.Slot slot, long value, int side) {
        byte[] holds = outcomes(call, slot,
                ColumnShapes.ofLongs(TypeTraits.plain(slot.type()), new long[] {value - 1, value, value + 1}, 3));
        return holds[1 + side] == 1 && (side < 0 || holds[0] == 0) && (side > 0 || holds[2] == 0);
    }

    private byte[] outcomes(Bound.Call call, Bound.Slot slot, Column plain) {
        Column values = Casts.of(TypeTraits.plain(slot.type()), slot.type(), zone).apply(plain);
        return LogicFunctions.truths(new Evaluator(slot, values).evaluate(call), call.type(), plain.rowCount());
    }
}
