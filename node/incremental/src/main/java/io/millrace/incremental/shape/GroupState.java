package io.millrace.incremental.shape;

import io.millrace.sql.aggregate.AggregateOrigin;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a view stores of each group, so that it can add and subtract rows. The state is a list of <i>elements</i>, which begins with the number of
 * the group's rows. Each is a sum, a minimum or a maximum, and is never NULL.
 *
 * @param uses for each aggregate of the query, how its value follows from the elements
 */
public record GroupState(List<Element> elements, List<Use> uses) {

    private static final Pattern KNOWN = Pattern.compile("(count|sum|avg|min|max)(If)?");

    /** How the elements of two sets of rows give that of their union. */
    public enum Kind {
        SUM, MIN, MAX
    }

    /**
     * @param call computes it from rows, but gives NULL where the element has its type's default
     * @param count the position of the element that counts the rows which have a value for this one
     */
    public record Element(Kind kind, AggregateCall call, int count) {

        public DataType type() {
            return TypeTraits.plain(call.slot().type());
        }
    }

    /** @param element the position of the element that has the aggregate's value, or the sum of an average */
    public record Use(AggregateCall call, int element, boolean isAverage) {}

    public GroupState {
        elements = List.copyOf(elements);
        uses = List.copyOf(uses);
    }

    /** Empty if one of the aggregates cannot be updated. */
    static Optional<GroupState> of(AggregateNode groups, Planning planning) {
        if (!groups.calls().stream().allMatch(GroupState::canUpdate)) {
            return Optional.empty();
        }
        List<Element> elements = new ArrayList<>(List.of(new Element(Kind.SUM, planning.aggregate("count"), 0)));
        List<Use> uses = new ArrayList<>();
        for (AggregateCall call : groups.calls()) {
            Matcher name = nameOf(call).orElseThrow();
            String suffix = Objects.requireNonNullElse(name.group(2), "");
            List<Bound> arguments = new ArrayList<>(call.arguments());
            int count = 0;
            if (!suffix.isEmpty() || arguments.stream().anyMatch(argument -> argument.type().isNullable())) {
                count = elements.size();
                elements.add(new Element(Kind.SUM, planning.aggregate("count" + suffix, arguments), 0));
            }
            boolean isAverage = name.group(1).equals("avg");
            DataType type = isAverage ? arguments.getFirst().type() : call.slot().type();
            if (isAverage && NumberRules.isInteger(TypeTraits.plain(type))
                    && TypeTraits.widthBytes(TypeTraits.plain(type)) == Long.BYTES) {
                arguments.set(0, planning.call("toInt128", arguments.getFirst())); // An average does not wrap around as a sum does.
            }
            switch (name.group(1)) {
                case "sum", "avg" ->
                    elements.add(new Element(Kind.SUM, planning.aggregate("sum" + suffix, arguments), count));
                case "min" -> elements.add(new Element(Kind.MIN, planning.aggregate("min" + suffix, arguments), count));
                case "max" -> elements.add(new Element(Kind.MAX, planning.aggregate("max" + suffix, arguments), count));
                default -> {
                    // A count is the element that counts its rows.
                }
            }
            uses.add(new Use(call, name.group(1).equals("count") ? count : elements.size() - 1, isAverage));
        }
        return Optional.of(new GroupState(elements, uses));
    }

    private static Optional<Matcher> nameOf(AggregateCall call) {
        return call.function().origin() instanceof AggregateOrigin.Called called
                ? Optional.ofNullable(AggregateRegistry.builtIn().canonicalName(called.name()))
                        .map(KNOWN::matcher)
                        .filter(Matcher::matches)
                : Optional.empty();
    }

    /** Subtracting a float would leave a rounding error behind. */
    public static boolean canUpdate(AggregateCall call) {
        return nameOf(call).filter(name -> name.group(1).equals("count")
                || canUpdate(name.group(1), TypeTraits.plain(call.arguments().getFirst().type()))).isPresent();
    }

    private static boolean canUpdate(String function, DataType type) {
        boolean isExact = NumberRules.isInteger(type) || type instanceof DecimalType;
        return switch (function) {
            case "sum" -> isExact;
            case "avg" -> isExact && TypeTraits.widthBytes(type) <= Long.BYTES;
            default ->
                isExact || NumberRules.isFloating(type) || TimeType.isTime(type) || StringType.isStringLike(type);
        };
    }

    public boolean hasExtremes() {
        return elements.stream().anyMatch(element -> element.kind() != Kind.SUM);
    }

    /** The type of the column that stores it. */
    public DataType type() {
        return DataTypes.parseDeclared(elements.stream()
                .map(element -> element.type().text())
                .collect(Collectors.joining(", ", "Tuple(", ")")));
    }

    /** Returns the value of an aggregate of the query, given those of the elements. */
    public Bound valueOf(Use use, List<? extends Bound> state, Planning planning) {
        Bound stored = state.get(use.element());
        Bound count = state.get(elements.get(use.element()).count());
        Bound value = use.isAverage() ? planning.call("divide", planning.call("toFloat64", stored), count) : stored;
        DataType type = use.call().slot().type();
        return planning
                .cast(type.isNullable()
                        ? planning.call("if", planning.call("equals", count, Planning.flag(false)),
                                Bound.Constant.defaultOf(type), value)
                        : value, type);
    }
}
