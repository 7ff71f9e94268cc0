package io.millrace.sql.rule;

import io.millrace.sql.bulk.ClockChanges;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.sort.SortColumn;
import io.millrace.values.sort.WordSort;
import io.millrace.values.type.Bisection;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.FixedStringType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.TemporalAdjuster;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a filter says about ranges of columns. A comparison with a constant is looked at where a function of one column that
 * never decreases within the range stands on the other side; everything else may match.
 */
public final class RangePredicate implements ScanPredicate {
    /**
     * But for clocks that were put back over midnight, which {@link ClockChanges} allows for. Not toYYYYMMDDhhmmss: clocks are put back
     * each autumn.
     */
    private static final Set<String> NEVER_DECREASING = Set.of("toDate", "toDate32", "toDateTime", "toDateTime64",
            "toYear",
            "toYYYYMM", "toYYYYMMDD", "toUnixTimestamp", "toMonday", "toStartOfYear",
            "toStartOfQuarter",
            "toStartOfMonth", "toStartOfWeek", "toStartOfDay", "toStartOfHour", "toStartOfMinute",
            "toStartOfFiveMinutes",
            "toStartOfTenMinutes", "toStartOfFifteenMinutes", "toStartOfInterval", "toRelativeDayNum",
            "toRelativeMonthNum",
            "toRelativeYearNum", "dateTrunc", "toStartOfSecond");
    /** Functions of a date that begin anew with each year, month or week, and how to find the first day of that period. */
    private static final Map<String, TemporalAdjuster> PERIODIC = Map.of(
            "toQuarter", TemporalAdjusters.firstDayOfYear(),
            "toMonth", TemporalAdjusters.firstDayOfYear(),
            "toDayOfYear", TemporalAdjusters.firstDayOfYear(),
            "toDayOfMonth", TemporalAdjusters.firstDayOfMonth(),
            "toDayOfWeek", TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY));
    private static final int MAX_MEMBERS = 1000;

    /** One part of the filter. */
    private sealed interface Condition {}

    private record All(List<Condition> parts) implements Condition {}

    private record Any(List<Condition> parts) implements Condition {}

    /** Holds somewhere in a range only if it holds at an end: of the least value, of the greatest, or of either. */
    private record AtEnds(Bound.Slot slot, Bound value, Bound ofLeast, Bound ofGreatest,
            boolean both) implements Condition {}

    /** @param members ascending */
    private record Members(Bound.Slot slot, Bound value, Column members, DataType type) implements Condition {}

    private record Unknown() implements Condition {}

    private final Condition condition;
    private final Map<Integer, String> names;
    private final Map<String, Column> required;

    private RangePredicate(Condition condition, Map<Integer, String> names, Map<String, Column> required) {
        this.condition = condition;
        this.names = Map.copyOf(names);
        this.required = Map.copyOf(required);
    }

    /** @param names the table's columns by slot */
    public static Optional<ScanPredicate> of(Bound filter, Map<Integer, String> names, ExpressionFactory calls,
            ZoneId zone) {
        Map<String, Column> required = new HashMap<>();
        collectRequired(filter, names, required, zone);
        Condition condition = condition(filter, names, calls);
        return condition instanceof Unknown && required.isEmpty() ? Optional.empty()
                : Optional.of(new RangePredicate(condition, names, required));
    }

    private static Condition condition(Bound filter, Map<Integer, String> names, ExpressionFactory calls) {
        if (filter instanceof Bound.Membership m && !m.negated() && m.values().size() == 1 && m.set()
                .values(0)
                .rowCount() <= MAX_MEMBERS) {
            Bound value = m.values().getFirst();
            Bound.Slot slot = monotone(value, names);
            return slot == null || !isOfOwnType(m) || hasNan(m.set().values(0)) ? new Unknown()
                    : new Members(slot, value, sorted(m.set().types().getFirst(), m.set().values(0)),
                            m.set().types().getFirst());
        }
        if (!(filter instanceof Bound.Call call)) {
            return new Unknown();
        }
        return switch (call.function().name()) {
            case "and" -> {
                List<Condition> parts = new ArrayList<>(call.arguments()
                        .stream()
                        .map(a -> condition(a, names, calls))
                        .filter(c -> !(c instanceof Unknown))
                        .toList());
                yield parts.isEmpty() ? new Unknown() : new All(parts);
            }
            case "or" -> {
                List<Condition> parts = call.arguments().stream().map(a -> condition(a, names, calls)).toList();
                yield parts.stream().anyMatch(c -> c instanceof Unknown) ? new Unknown() : new Any(parts);
            }
            case "equals", "notEquals", "less", "lessOrEquals", "greater", "greaterOrEquals" ->
                comparison(call, names, calls);
            default -> new Unknown();
        };
    }

    private static Column sorted(DataType type, Column values) {
        int[] order = WordSort.sort(List.of(new SortColumn(type, Columns.full(values), false)), values.rowCount());
        return order == null ? values : values.gather(order, values.rowCount());
    }

    /** A set of another type may have another order, and a member may stand for several values. */
    private static boolean isOfOwnType(Bound.Membership m) {
        return TypeTraits.withoutLowCardinality(m.values().getFirst().type()).equals(m.set().types().getFirst());
    }

    /** It is in a set that has it, but between no bounds. */
    private static boolean hasNan(Column members) {
        return IntStream.range(0, members.rowCount()).anyMatch(row -> Cells.isNullOrNan(members, row));
    }

    private static Condition comparison(Bound.Call call, Map<Integer, String> names, ExpressionFactory calls) {
        Bound left = call.arguments().get(0);
        Bound right = call.arguments().get(1);
        boolean columnLeft = right instanceof Bound.Constant;
        Bound.Slot slot = columnLeft ? monotone(left, names)
                : left instanceof Bound.Constant ? monotone(right, names) : null;
        if (slot == null) {
            return new Unknown();
        }
        Bound value = columnLeft ? left : right;
        if (TypeTraits.plain(value.type()).innerTypes().stream().anyMatch(RangePredicate::hasEnum)) {
            return new Unknown(); // beside texts, Enums in an array are compared by their names
        }
        if (!call.function().name().equals("equals")) {
            return new AtEnds(slot, value, call, call, false);
        }
        // least <= constant and constant <= greatest
        Bound constant = columnLeft ? right : left;
        return new AtEnds(slot, value, calls.call("lessOrEquals", List.of(value, constant)),
                calls.call("greaterOrEquals", List.of(value,
                        constant)),
                true);
    }

    private static boolean hasEnum(DataType type) {
        return TypeTraits.contains(type, EnumType.class::isInstance);
    }

    /** The one column under functions that never decrease, or null. */
    private static Bound.@Nullable Slot monotone(Bound value, Map<Integer, String> names) {
        if (value instanceof Bound.Slot s) {
            // The least and greatest packed bytes say nothing about Dynamic and JSON values.
            return names.containsKey(s.id()) && !SchemalessType.isIn(s.type()) ? s : null;
        }
        if (value instanceof Bound.Call call && periodOf(call) != null) {
            return monotone(call.arguments().getFirst(), names);
        }
        if (!(value instanceof Bound.Call call) || !NEVER_DECREASING.contains(call.function().name())) {
            return null;
        }
        Bound only = null;
        for (Bound argument : call.arguments()) {
            if (!(argument instanceof Bound.Constant)) {
                if (only != null) {
                    return null;
                }
                only = argument;
            }
        }
        // Text is not in the order of what it says.
        return only != null && TimeType.isTime(TypeTraits.plain(only.type())) ? monotone(only, names) : null;
    }

    /** Null unless it is a periodic function of a Date column. */
    private static @Nullable TemporalAdjuster periodOf(Bound value) {
        return value instanceof Bound.Call call && call.arguments().size() == 1
                && call.arguments().getFirst() instanceof Bound.Slot slot && slot.type() == DateType.DATE
                        ? PERIODIC.get(call.function().name())
                        : null;
    }

    private static void collectRequired(Bound filter, Map<Integer, String> names, Map<String, Column> out,
            ZoneId zone) {
        if (filter instanceof Bound.Call call && call.function().name().equals("and")) {
            call.arguments().forEach(a -> collectRequired(a, names, out, zone));
        } else if (filter instanceof Bound.Call call && call.function().name().equals("equals")) {
            Bound left = call.arguments().get(0);
            Bound right = call.arguments().get(1);
            if (left instanceof Bound.Slot s && right instanceof Bound.Constant c) {
                requireEqual(s, c, names, out, zone);
            } else if (right instanceof Bound.Slot s && left instanceof Bound.Constant c) {
                requireEqual(s, c, names, out, zone);
            }
        } else if (filter instanceof Bound.Membership m && !m.negated() && m.values().size() == 1 && m.values()
                .getFirst() instanceof Bound.Slot s && isOfOwnType(m)) {
            require(s, m.set().types().getFirst(), m.set().values(0), names, out, zone);
        }
    }

    /** Only where no other value of the column than the constant's cast can equal it. */
    private static void requireEqual(Bound.Slot slot, Bound.Constant constant, Map<Integer, String> names,
            Map<String, Column> out, ZoneId zone) {
        DataType own = TypeTraits.plain(slot.type());
        DataType other = TypeTraits.plain(constant.type());
        boolean isAmbiguous = own == StringType.STRING && other instanceof FixedStringType
                || NumberRules.isFloating(other) && !NumberRules.isAnyNumber(own)
                || own instanceof DateType && TimeType.isTime(other) && !(other instanceof DateType)
                || own instanceof DateTimeType && other == DateType.DATE32;
        if (!isAmbiguous) {
            require(slot, constant.type(), constant.value(), names, out, zone);
        }
    }

    private static void require(Bound.Slot slot, DataType from, Column values, Map<Integer, String> names,
            Map<String, Column> out,
            ZoneId zone) {
        String name = names.get(slot.id());
        if (name == null || SchemalessType.isIn(slot.type()) || ColumnShapes.nullMask(Columns.full(values)) != null) {
            return;
        }
        try {
            out.putIfAbsent(name, Columns.full(Casts.of(from, slot.type(), zone).apply(values)));
        } catch (UserException e) {
            // A constant that the column's type cannot hold binds nothing; the comparison itself says what it means.
            return;
        }
    }

    @Override
    public Set<String> columns() {
        Set<String> out = new LinkedHashSet<>();
        collect(condition, out);
        return out;
    }

    private void collect(Condition c, Set<String> out) {
        switch (c) {
            case All all -> all.parts().forEach(p -> collect(p, out));
            case Any any -> any.parts().forEach(p -> collect(p, out));
            case AtEnds e -> out.add(name(e.slot()));
            case Members m -> out.add(name(m.slot()));
            case Unknown u -> {
                // no column
            }
        }
    }

    private String name(Bound.Slot slot) {
        String name = names.get(slot.id());
        if (name == null) {
            throw new IllegalStateException("slot " + slot + " is not of the table");
        }
        return name;
    }

    @Override
    public BitSet mayMatch(Map<String, Ranges> ranges, int granuleCount) {
        BitSet left = new BitSet();
        left.set(0, granuleCount);
        narrow(left, condition, ranges);
        return left;
    }

    /** Clears the granules that cannot match. */
    private void narrow(BitSet left, Condition c, Map<String, Ranges> ranges) {
        if (left.isEmpty()) {
            return;
        }
        switch (c) {
            case All all -> all.parts().forEach(p -> narrow(left, p, ranges));
            case Any any -> {
                BitSet unmatched = (BitSet) left.clone();
                for (Condition part : any.parts()) {
                    BitSet matched = (BitSet) unmatched.clone();
                    narrow(matched, part, ranges);
                    unmatched.andNot(matched);
                }
                left.andNot(unmatched);
            }
            case AtEnds e -> {
                Ranges known = ranges.get(name(e.slot()));
                if (known != null && e.value() instanceof Bound.Slot) {
                    BitSet matching = atEnds(e, known.least(), known.greatest());
                    matching.or(known.unknown());
                    left.and(matching);
                } else {
                    narrowEach(left, e.slot(), e.value(), known,
                            ends -> atEnds(e, ends.slice(0, 1), ends.slice(1, 2)).get(0));
                }
            }
            case Members m -> {
                Ranges known = ranges.get(name(m.slot()));
                if (known != null && m.value() instanceof Bound.Slot) {
                    BitSet matching = withMember(m, known.least(), known.greatest());
                    matching.or(known.unknown());
                    left.and(matching);
                } else {
                    narrowEach(left, m.slot(), m.value(), known, ends -> members(m, ends));
                }
            }
            case Unknown u -> {
                // any granule may match
            }
        }
    }

    private static void narrowEach(BitSet left, Bound.Slot slot, Bound value, @Nullable Ranges known,
            Predicate<Column> mayMatch) {
        for (int granule = left.nextSetBit(0); known != null && granule >= 0; granule = left.nextSetBit(granule + 1)) {
            if (known.unknown().get(granule)) {
                continue;
            }
            ColumnBuilder range = slot.type().newBuilder(2);
            range.appendFrom(known.least(), granule);
            range.appendFrom(known.greatest(), granule);
            try {
                left.set(granule, ends(slot, value, range.build()).map(mayMatch::test).orElse(true));
            } catch (UserException _) {
                // An end of the range may be no row's value, or that of a row that a guard or policy drops. Otherwise the filter fails too.
                left.set(granule);
            }
        }
    }

    /** Where the value is least and greatest; empty if that is not known. */
    private static Optional<Column> ends(Bound.Slot slot, Bound value, Column range) {
        TemporalAdjuster period = periodOf(value);
        if (period != null) {
            LongInput days = LongInput.of(range, DateType.DATE);
            return LocalDate.ofEpochDay(days.at(0)).with(period).equals(LocalDate.ofEpochDay(days.at(1)).with(period))
                    ? Optional.of(range)
                    : Optional.empty();
        }
        return value instanceof Bound.Slot
                ? Optional.of(range)
                : ClockChanges.widened(slot.type(), range).filter(ends -> isAscending(slot, value, ends));
    }

    /**
     * Within the times that {@link ClockChanges} allows, only toRelativeDayNum wraps around, and only for the day before 1970. That is the
     * least day, so the lower end shows it.
     */
    private static boolean isAscending(Bound.Slot slot, Bound value, Column ends) {
        Column values = Columns.full(new Evaluator(slot, ends).evaluate(value));
        return RowComparator.of(value.type(), values, values).compare(0, 1) <= 0;
    }

    private static BitSet atEnds(AtEnds e, Column least, Column greatest) {
        int count = least.rowCount();
        byte[] low = truths(e.ofLeast(), new Evaluator(e.slot(), least));
        byte[] high = truths(e.ofGreatest(), new Evaluator(e.slot(), greatest));
        BitSet matching = new BitSet(count);
        for (int i = 0; i < count; i++) {
            matching.set(i, e.both() ? low[i] == 1 && high[i] == 1 : low[i] == 1 || high[i] == 1);
        }
        return matching;
    }

    private static byte[] truths(Bound condition, Evaluator rows) {
        return LogicFunctions.truths(rows.evaluate(condition), condition.type(), rows.rowCount());
    }

    private static boolean members(Members m, Column range) {
        Column ends = ColumnShapes
                .withoutDictionary(Columns.full(new Evaluator(m.slot(), range).evaluate(m.value())));
        return withMember(m, ends.slice(0, 1), ends.slice(1, 2)).get(0);
    }

    /** The ranges in which a member lies. */
    private static BitSet withMember(Members m, Column least, Column greatest) {
        RowComparator toLeast = RowComparator.of(m.type(), m.members(), least);
        RowComparator toGreatest = RowComparator.of(m.type(), m.members(), greatest);
        int count = m.members().rowCount();
        BitSet matching = new BitSet();
        for (int i = 0; i < least.rowCount(); i++) {
            int range = i;
            int first = Bisection.first(0, count, member -> toLeast.compare(member, range) >= 0);
            matching.set(range, first < count && toGreatest.compare(first, range) <= 0);
        }
        return matching;
    }

    @Override
    public Optional<Column> requiredValues(String column) {
        return Optional.ofNullable(required.get(column));
    }
}
