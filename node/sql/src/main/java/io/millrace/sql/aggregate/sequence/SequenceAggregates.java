package io.millrace.sql.aggregate.sequence;

import static io.millrace.sql.aggregate.AggregateDefinition.Property.NEVER_NULL;
import static io.millrace.sql.aggregate.AggregateDefinition.Property.TAKES_PARAMETERS;
import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.basic.BasicAggregates;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** windowFunnel, retention, sequenceMatch and other functions of events in order. */
public final class SequenceAggregates {
    private static final int MAX_CONDITIONS = 32;

    private SequenceAggregates() {}

    public static List<AggregateDefinition> definitions() {
        return List.of(
                define("windowFunnel", SequenceAggregates::funnel, TAKES_PARAMETERS),
                define("retention", SequenceAggregates::retention),
                define("sequenceMatch", use -> sequence(use, false), TAKES_PARAMETERS),
                define("sequenceCount", use -> sequence(use, true), TAKES_PARAMETERS),
                define("deltaSum", use -> delta(use, 1), NEVER_NULL),
                define("deltaSumTimestamp", use -> delta(use, 2), NEVER_NULL),
                define("intervalLengthSum", use -> intervals(use, TimeSpans.Answer.LENGTH), NEVER_NULL),
                define("maxIntersections", use -> intervals(use, TimeSpans.Answer.PEAK)),
                define("maxIntersectionsPosition", use -> intervals(use, TimeSpans.Answer.PEAK_POSITION)),
                define("groupArrayMovingSum", use -> moving(use, false), TAKES_PARAMETERS),
                define("groupArrayMovingAvg", use -> moving(use, true), TAKES_PARAMETERS));
    }

    private static AggregateFunction funnel(AggregateUse use) {
        use.requireParameters(1, Integer.MAX_VALUE);
        use.requireArguments(2, MAX_CONDITIONS + 1);
        int timeBytes = timeBytes(use);
        int stepCount = conditionCount(use, 1);
        long window = use.integerParameter(0);
        Set<Funnel.Mode> modes = EnumSet.noneOf(Funnel.Mode.class);
        for (int i = 1; i < use.parameters().size(); i++) {
            modes.add(Funnel.Mode.of(use.stringParameter(i)));
        }
        if (modes.contains(Funnel.Mode.ALLOW_REENTRY) && !modes.contains(Funnel.Mode.STRICT_ORDER)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The mode allow_reentry of windowFunnel needs strict_order");
        }
        return use.function(NumberType.UINT8, () -> new Funnel(timeBytes, stepCount, window, modes));
    }

    private static AggregateFunction retention(AggregateUse use) {
        use.requireArguments(2, MAX_CONDITIONS);
        int count = conditionCount(use, 0);
        return use.function(new ArrayType(NumberType.UINT8), () -> new MetConditions(count));
    }

    private static AggregateFunction sequence(AggregateUse use, boolean isCount) {
        use.requireParameters(1, 1);
        int count = use.types().size() - 1;
        if (count < 2 || count > MAX_CONDITIONS) {
            throw new UserException(
                    count < 2 ? ErrorCode.TOO_FEW_ARGUMENTS_FOR_FUNCTION : ErrorCode.TOO_MANY_ARGUMENTS_FOR_FUNCTION,
                    "Aggregate function " + use.name() + " takes a time and 2 to " + MAX_CONDITIONS
                            + " conditions, passed " + use.types().size() + " arguments");
        }
        int timeBytes = timeBytes(use);
        EventPattern pattern = EventPattern.parse(use.stringParameter(0), conditionCount(use, 1));
        NumberType result = isCount ? NumberType.UINT64 : NumberType.UINT8;
        // A state holds the events, whatever pattern is looked for in them.
        return new AggregateUse(use.name(), List.of(), use.types()).function(result,
                () -> new EventSequence(timeBytes, result,
                        isCount ? pattern::count : events -> pattern.matches(events) ? 1 : 0));
    }

    private static int timeBytes(AggregateUse use) {
        DataType type = use.types().getFirst();
        if (!NumberBits.takes(type) || NumberRules.isFloating(type) || TypeTraits.isSigned(type)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Illegal type " + type.text() + " of first argument of aggregate function " + use.name()
                            + ", must be an unsigned integer, Date or DateTime");
        }
        return TypeTraits.widthBytes(type);
    }

    private static int conditionCount(AggregateUse use, int first) {
        for (DataType type : use.types().subList(first, use.types().size())) {
            if (NumberRules.number(type) != NumberType.UINT8) {
                throw use.illegal(type);
            }
        }
        return use.types().size() - first;
    }

    /** The conditions that a row meets, the first one in the lowest bit. */
    static long met(Column[] arguments, int first, int row) {
        long bits = 0;
        for (int i = first; i < arguments.length; i++) {
            bits |= Cells.integer(arguments[i], row, false) == 0 ? 0 : 1L << (i - first);
        }
        return bits;
    }

    private static AggregateFunction delta(AggregateUse use, int argumentCount) {
        use.requireArguments(argumentCount, argumentCount);
        NumberBits value = NumberBits.of(use, 0);
        NumberBits time = argumentCount == 2 ? NumberBits.of(use, 1) : null;
        return use.function(value.type(), () -> new DeltaSum(value, time));
    }

    private static AggregateFunction intervals(AggregateUse use, TimeSpans.Answer answer) {
        use.requireArguments(2, 2);
        NumberBits ends = NumberBits.of(use, 0);
        if (!use.types().getFirst().equals(use.types().getLast())) {
            throw use.illegal(use.types().getLast());
        }
        DataType result = switch (answer) {
            case LENGTH -> ends.type().isFloating() ? NumberType.FLOAT64 : NumberType.UINT64;
            case PEAK -> NumberType.UINT64;
            case PEAK_POSITION -> use.types().getFirst();
        };
        return use.function(result, () -> new TimeSpans(ends, answer));
    }

    private static AggregateFunction moving(AggregateUse use, boolean isAverage) {
        DataType type = use.onlyType();
        if (NumberRules.number(type) == null) {
            throw use.illegal(type);
        }
        use.requireParameters(0, 1);
        long window = use.parameters().isEmpty() ? 0 : use.positiveParameter(0, 1);
        NumberBits sums = new NumberBits(isAverage ? NumberType.FLOAT64 : (NumberType) BasicAggregates.sumType(type));
        return use.function(new ArrayType(sums.type()), () -> new MovingSums(type, sums, window, isAverage));
    }
}
