package io.millrace.sql.aggregate.combinator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateSignature;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.ArrayElements;
import io.millrace.sql.aggregate.basic.ExtremeRows;
import io.millrace.sql.function.Takes;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.state.AggregateName;
import io.millrace.values.type.state.StateFunctions;
import io.millrace.values.type.state.StateType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A suffix that makes one aggregate function of another. */
public enum Combinator {
    IF("If"), DISTINCT("Distinct"), ARRAY("Array"), OR_NULL("OrNull"), OR_DEFAULT("OrDefault"), FOR_EACH("ForEach"),
    MAP("Map"), RESAMPLE("Resample"), ARG_MIN("ArgMin"), ARG_MAX("ArgMax"), MERGE("Merge"),
    /** Before {@link #STATE}, with whose suffix it ends. */
    SIMPLE_STATE("SimpleState"), STATE("State");

    private final String suffix;

    Combinator(String suffix) {
        this.suffix = suffix;
    }

    public String suffix() {
        return suffix;
    }

    /** The one that a name ends with. */
    public static @Nullable Combinator ending(String name) {
        return Arrays.stream(values()).filter(c -> name.endsWith(c.suffix)).findFirst().orElse(null);
    }

    public String innerName(String name) {
        return name.substring(0, name.length() - suffix.length());
    }

    /**
     * Binds a function whose name ends with this suffix.
     *
     * @param functions binds the function inside
     */
    public AggregateFunction bind(AggregateUse use, AggregateSignature functions, StateFunctions states) {
        AggregateUse inner = use.withName(innerName(use.name()));
        return switch (this) {
            case IF -> conditional(functions.bind(inner.withTypes(allButLast(use))), use.types().getLast());
            case DISTINCT -> {
                use.requireArguments(1, Integer.MAX_VALUE);
                AggregateFunction nested = functions.bind(inner);
                yield use.around(nested, nested.declaredType(), () -> new OverDistinct(nested, use.types()));
            }
            case ARRAY ->
                SameStates.fedBy(functions.bind(inner.withTypes(use.elementTypes())), Combinator::addElements);
            case OR_NULL, OR_DEFAULT -> {
                AggregateFunction nested = functions.bind(inner);
                yield Flagged.around(nested, this == OR_NULL ? TypeTraits.asNullable(nested.type()) : nested.type(),
                        Flagged.Place.AFTER);
            }
            case FOR_EACH -> {
                AggregateFunction nested = functions.bind(inner.withTypes(use.elementTypes()));
                yield use.around(nested, new ArrayType(nested.declaredType()),
                        () -> new ByPosition(nested.newAccumulator()));
            }
            case MAP -> {
                if (!(use.onlyType() instanceof MapType map)) {
                    throw use.illegal(use.onlyType());
                }
                AggregateFunction nested = functions.bind(inner.withTypes(List.of(map.value())));
                yield use.around(nested, new MapType(map.key(), nested.type()),
                        () -> new ByMapKey(nested.newAccumulator(), map.key()));
            }
            case RESAMPLE -> resampled(use, functions);
            case ARG_MIN, ARG_MAX ->
                ExtremeRows.around(functions.bind(inner.withTypes(allButLast(use))), use, this == ARG_MAX);
            case MERGE -> merging(use, functions);
            case SIMPLE_STATE -> {
                AggregateFunction nested = functions.bind(inner);
                yield new AggregateFunction(
                        states.simpleStateType(new AggregateName(inner.name(), inner.parameters()), nested.type()),
                        nested.layout(), nested.accumulator());
            }
            case STATE -> unfinished(inner, functions.bind(inner), states);
        };
    }

    private static List<DataType> allButLast(AggregateUse use) {
        use.requireArguments(1, Integer.MAX_VALUE);
        return use.types().subList(0, use.types().size() - 1);
    }

    private static AggregateFunction conditional(AggregateFunction nested, DataType condition) {
        if (!Takes.CONDITION.test(condition)) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Illegal type " + condition.text() + " of last argument for aggregate function with If suffix");
        }
        return SameStates.fedBy(nested, (inner, arguments, groups, rowCount, groupCount) -> {
            byte[] wanted = LogicFunctions.truths(arguments[arguments.length - 1], condition, rowCount);
            for (int row = 0; row < rowCount; row++) {
                wanted[row] = (byte) (wanted[row] == 1 ? 1 : 0);
            }
            SameStates.addSome(inner, Arrays.copyOf(arguments, arguments.length - 1), groups, wanted, rowCount,
                    groupCount);
        });
    }

    private static void addElements(Accumulator inner, Column[] arrays, int[] groups, int rowCount, int groupCount) {
        ArrayElements elements = new ArrayElements(arrays, groups, rowCount, ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH);
        inner.add(elements.columns(), elements.groups(), elements.groups().length, groupCount);
    }

    private static AggregateFunction resampled(AggregateUse use, AggregateSignature functions) {
        if (RESAMPLE.innerName(use.name()).contains(RESAMPLE.suffix)) {
            throw new UserException(ErrorCode.ILLEGAL_AGGREGATION, "Resample may occur only once in " + use.name());
        }
        use.requireParameters(3, Integer.MAX_VALUE);
        int own = use.parameters().size() - 3;
        AggregateFunction nested = functions.bind(
                new AggregateUse(RESAMPLE.innerName(use.name()), use.parameters().subList(0, own), allButLast(use)));
        DataType key = use.types().getLast();
        if (!TypeTraits.isLongBacked(key) || key instanceof DecimalType) {
            throw use.illegal(key);
        }
        ByInterval.Intervals intervals = new ByInterval.Intervals(use.integerParameter(own),
                use.integerParameter(own + 1), use.integerParameter(own + 2));
        return use.around(nested, new ArrayType(nested.declaredType()),
                () -> new ByInterval(nested.newAccumulator(), intervals, TypeTraits.isSigned(key)));
    }

    private static AggregateFunction merging(AggregateUse use, AggregateSignature functions) {
        if (!(use.onlyType() instanceof StateType state)) {
            throw use.illegal(use.onlyType());
        }
        String name = MERGE.innerName(use.name());
        AggregateFunction nested = functions.bind(new AggregateUse(name, use.parameters(), state.arguments()));
        if (!nested.layout().equals(state.format().layout())) {
            throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Illegal type " + state.text() + " of argument for aggregate function " + use.name()
                            + ": it needs states of " + new AggregateName(name, use.parameters()).text());
        }
        return SameStates.merging(nested);
    }

    private static AggregateFunction unfinished(AggregateUse inner, AggregateFunction nested, StateFunctions states) {
        if (inner.types().contains(NothingType.NULL)) {
            return nested; // as in ClickHouse, a function of NULL has no state
        }
        // groupBitmapOr and its like make a state of the function whose states they take.
        if (ending(inner.name()) == null && inner.types().size() == 1 && inner.onlyType() instanceof StateType taken
                && taken.format().layout().equals(nested.layout())) {
            return new AggregateFunction(taken, nested.layout(), SameStates.states(nested));
        }
        // The states of fMerge are those of f.
        AggregateUse owner = ending(inner.name()) == MERGE ? new AggregateUse(MERGE.innerName(inner.name()),
                inner.parameters(), ((StateType) inner.onlyType()).arguments()) : inner;
        return new AggregateFunction(
                states.stateType(new AggregateName(owner.name(), owner.parameters()), owner.types()), nested.layout(),
                SameStates.states(nested));
    }
}
