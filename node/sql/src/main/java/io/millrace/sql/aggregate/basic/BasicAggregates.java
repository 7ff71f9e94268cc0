package io.millrace.sql.aggregate.basic;

import static io.millrace.sql.aggregate.AggregateDefinition.Property.ANY_CASE;
import static io.millrace.sql.aggregate.AggregateDefinition.Property.NEVER_NULL;
import static io.millrace.sql.aggregate.AggregateDefinition.Property.SEES_NULLS;
import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.DerivedAccumulator;
import io.millrace.sql.aggregate.state.OrderedLongs;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.time.TimeOfDayType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.function.LongBinaryOperator;

/** count, sum, avg, min, max, any, argMin and the like. */
public final class BasicAggregates {
    private BasicAggregates() {}

    /** Exact forms of the functions whose states lose something. */
    public static List<AggregateDefinition> exactDefinitions() {
        return List.of(define("avg", use -> average(use, true), ANY_CASE));
    }

    public static List<AggregateDefinition> definitions() {
        return List.of(
                define("count", BasicAggregates::count, ANY_CASE, NEVER_NULL),
                define("sum", BasicAggregates::sum, ANY_CASE),
                define("sumWithOverflow", use -> sumAs(use, use.onlyType(), false)),
                define("sumCount", BasicAggregates::sumCount, NEVER_NULL),
                define("sumKahan", BasicAggregates::sumKahan),
                define("avg", use -> average(use, false), ANY_CASE),
                define("avgWeighted", BasicAggregates::weightedAverage),
                define("min", use -> chosen(use, ValueChoice.LEAST), ANY_CASE),
                define("max", use -> chosen(use, ValueChoice.GREATEST), ANY_CASE),
                define("any", use -> chosen(use, ValueChoice.FIRST), ANY_CASE).alias("any_value", "first_value"),
                define("anyLast", use -> chosen(use, ValueChoice.LAST), ANY_CASE).alias("last_value"),
                define("any_respect_nulls", use -> chosenOrNull(use, ValueChoice.FIRST), SEES_NULLS)
                        .alias("anyRespectNulls", "first_value_respect_nulls"),
                define("anyLast_respect_nulls", use -> chosenOrNull(use, ValueChoice.LAST), SEES_NULLS)
                        .alias("anyLastRespectNulls", "last_value_respect_nulls"),
                define("argMin", use -> argument(use, ValueChoice.LEAST)).alias("min_by"),
                define("argMax", use -> argument(use, ValueChoice.GREATEST)).alias("max_by"),
                define("groupBitAnd", use -> bits(use, (a, b) -> a & b, -1)).alias("BIT_AND"),
                define("groupBitOr", use -> bits(use, (a, b) -> a | b, 0)).alias("BIT_OR"),
                define("groupBitXor", use -> bits(use, (a, b) -> a ^ b, 0)).alias("BIT_XOR"));
    }

    private static AggregateFunction count(AggregateUse use) {
        use.requireArguments(0, 1);
        return new AggregateFunction(NumberType.UINT64, "count", RowCounter::new);
    }

    /** The type in which values are summed; the type itself if it is no number. */
    public static DataType sumType(DataType type) {
        if (type instanceof DecimalType d) {
            return new DecimalType(d.precision() > 38 ? 76 : 38, d.scale());
        }
        if (!NumberRules.isNumber(type) || type.shape() instanceof Shape.OfWideInteger) {
            return type;
        }
        return NumberRules.isFloating(type) ? NumberType.FLOAT64
                : NumberRules.integer(type.shape().isSigned(), Long.BYTES);
    }

    private static AggregateFunction sum(AggregateUse use) {
        return sumAs(use, sumType(use.onlyType()), use.onlyType() instanceof DecimalType);
    }

    private static AggregateFunction sumAs(AggregateUse use, DataType wanted, boolean checksOverflow) {
        use.requireNumbers(1);
        DataType type = use.onlyType();
        DataType result = wanted instanceof BoolType ? NumberType.UINT8 : wanted;
        if (result.shape() instanceof Shape.OfWideInteger) {
            return use.function(result, () -> new WideSum(type, result, checksOverflow));
        }
        return use.function(result, () -> NumberRules.isFloating(type) ? new DoubleSum(type, result)
                : new IntegerSum(type, result));
    }

    private static AggregateFunction sumCount(AggregateUse use) {
        AggregateFunction sum = sum(use);
        return use.function(new TupleType(List.of(sum.type(), NumberType.UINT64)),
                () -> new DerivedAccumulator(List.of(sum.newAccumulator(), new RowCounter()), false,
                        (results, n) -> new TupleColumn(List.of(results), n)));
    }

    private static AggregateFunction sumKahan(AggregateUse use) {
        use.requireNumbers(1);
        DataType type = use.onlyType();
        // Decimals lose nothing as they are.
        return type instanceof DecimalType ? sum(use.withName("sum"))
                : use.function(NumberType.FLOAT64, () -> new KahanSum(type));
    }

    private static AggregateFunction bits(AggregateUse use, LongBinaryOperator operator, long start) {
        use.requireNumbers(1);
        DataType type = use.onlyType();
        if (NumberRules.isFloating(type) || type instanceof DecimalType) {
            throw use.illegal(type);
        }
        DataType result = type instanceof BoolType ? NumberType.UINT8 : type;
        return use.function(result, () -> new IntegerFold(type, result, operator, start));
    }

    private static AggregateFunction average(AggregateUse use, boolean isPlain) {
        DataType type = use.onlyType();
        if (TimeType.isTime(type) || type instanceof TimeOfDayType) {
            return use.function(type, () -> new ExactAverage(type, isPlain));
        }
        use.requireNumbers(1);
        return use.function(NumberType.FLOAT64,
                () -> NumberRules.isFloating(type) ? new FloatAverage(use.types()) : new ExactAverage(type, isPlain));
    }

    private static AggregateFunction weightedAverage(AggregateUse use) {
        use.requireNumbers(2);
        return use.function(NumberType.FLOAT64, () -> new FloatAverage(use.types()));
    }

    static boolean hasNoOrder(DataType type) {
        return StateType.isIn(type) || SchemalessType.isIn(type);
    }

    private static AggregateFunction chosen(AggregateUse use, ValueChoice choice) {
        DataType type = use.onlyType();
        if (choice.compares() && hasNoOrder(type)) {
            throw use.illegal(type);
        }
        return use.function(type, () -> OrderedLongs.holds(type) ? new ChosenNumber(type, choice)
                : new ChosenValue(List.of(new GroupValues(type, false)), choice));
    }

    private static AggregateFunction chosenOrNull(AggregateUse use, ValueChoice choice) {
        DataType type = use.onlyType();
        return use.function(type, () -> new ChosenValue(List.of(new GroupValues(type, true)), choice));
    }

    private static AggregateFunction argument(AggregateUse use, ValueChoice choice) {
        use.requireArguments(2, 2);
        if (hasNoOrder(use.types().getLast())) {
            throw use.illegal(use.types().getLast());
        }
        return use.function(use.types().getFirst(),
                () -> new ChosenValue(use.types().stream().map(t -> new GroupValues(t, false)).toList(), choice));
    }
}
