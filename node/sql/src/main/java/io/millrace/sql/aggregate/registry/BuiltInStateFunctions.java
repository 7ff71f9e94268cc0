package io.millrace.sql.aggregate.registry;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.combinator.Combinator;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.state.AggregateName;
import io.millrace.values.type.state.SimpleStateType;
import io.millrace.values.type.state.StateFormat;
import io.millrace.values.type.state.StateFunctions;
import io.millrace.values.type.state.StateType;
import java.util.List;

/** Provides the aggregate functions to the column types. Named in {@code META-INF/services}. */
public final class BuiltInStateFunctions implements StateFunctions {
    /** The functions whose result over their own results is their result over all rows. */
    private static final List<String> SIMPLE = List.of("any", "any_respect_nulls", "anyLast", "anyLast_respect_nulls",
            "min", "max", "sum", "sumWithOverflow", "groupBitAnd", "groupBitOr", "groupBitXor", "sumMap", "minMap",
            "maxMap", "groupArrayArray", "groupArrayLastArray", "groupUniqArrayArray", "groupUniqArrayArrayMap");

    @Override
    public StateType stateType(AggregateName function, List<DataType> arguments) {
        // States come from outside too, and nothing would check the packed values in them.
        arguments.forEach(
                type -> SchemalessType.refuseIn(type, "the state of an aggregate function", ErrorCode.NOT_IMPLEMENTED));
        AggregateName name = inType(function);
        AggregateFunction bound = AggregateRegistry.builtIn().bind(name, arguments);
        if (!name.name().contains(Combinator.MERGE.suffix()) && arguments.stream().anyMatch(StateType::isIn)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "States of " + name.name() + " that hold other states are not supported");
        }
        // Only the functions over arrays of keys and values have a second layout in ClickHouse.
        boolean isVersioned = name.name().matches("(sum|min|max)Map.*")
                && !TypeTraits.contains(bound.type(), t -> t instanceof MapType);
        StateFormat format = new AccumulatorFormat(bound, isVersioned ? 1 : 0);
        return new StateType(name, arguments, format, format.version());
    }

    @Override
    public SimpleStateType simpleStateType(AggregateName function, DataType valueType) {
        AggregateName name = inType(function);
        if (!SIMPLE.contains(name.name())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "SimpleAggregateFunction does not support " + name.name()
                    + "; it supports " + String.join(", ", SIMPLE));
        }
        DataType result = AggregateRegistry.builtIn().bind(name, List.of(valueType)).type();
        if (!result.shape().equals(TypeTraits.withoutLowCardinality(valueType).shape())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Aggregate function " + name.name() + " returns "
                    + result.text() + ", so its SimpleAggregateFunction cannot store " + valueType.text());
        }
        return new SimpleStateType(name, valueType);
    }

    /** The name that ClickHouse shows in a type. */
    private static AggregateName inType(AggregateName function) {
        String name = AggregateRegistry.builtIn().requireName(function.name());
        return new AggregateName(name.replace("median", "quantile").replace("MappedArrays", "Map"),
                function.parameters());
    }
}
