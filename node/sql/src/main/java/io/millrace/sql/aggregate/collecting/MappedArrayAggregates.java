package io.millrace.sql.aggregate.collecting;

import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateSignature;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.sql.aggregate.basic.BasicAggregates;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** sumMap, minMap and maxMap over an array of keys and arrays of values, or over one tuple of such arrays. */
public final class MappedArrayAggregates {
    private MappedArrayAggregates() {}

    /** @param functions binds any aggregate function by its name */
    public static List<AggregateDefinition> definitions(AggregateSignature functions) {
        return List.of(
                define("sumMappedArrays",
                        use -> bind(use, "sumWithOverflow", MappedArrayAggregates::summed, functions)),
                define("sumMapWithOverflow", use -> bind(use, "sumWithOverflow", TypeTraits::plain, functions)),
                define("minMappedArrays", use -> bind(use, "min", TypeTraits::plain, functions)),
                define("maxMappedArrays", use -> bind(use, "max", TypeTraits::plain, functions)));
    }

    private static DataType summed(DataType type) {
        DataType plain = TypeTraits.plain(type);
        return plain instanceof DecimalType ? plain : BasicAggregates.sumType(plain);
    }

    private static AggregateFunction bind(AggregateUse use, String fold, UnaryOperator<DataType> resultOf,
            AggregateSignature functions) {
        boolean isOneTuple = use.types().size() == 1 && use.types().getFirst() instanceof TupleType;
        AggregateUse spread = isOneTuple ? use.withTypes(use.types().getFirst().innerTypes()) : use;
        spread.requireArguments(2, Integer.MAX_VALUE);
        List<DataType> elements = spread.elementTypes();
        List<DataType> results = new ArrayList<>(List.of(spread.types().getFirst()));
        List<MappedArrays.Values> values = new ArrayList<>();
        for (DataType type : elements.subList(1, elements.size())) {
            DataType held = type.isNullable() ? type.mapInnerTypes(BasicAggregates::sumType)
                    : BasicAggregates.sumType(type);
            AggregateFunction function = functions.bind(new AggregateUse(fold, List.of(), List.of(held)));
            if (!function.type().equals(held)) {
                throw use.illegal(type);
            }
            values.add(new MappedArrays.Values(type, function, resultOf.apply(type)));
            results.add(new ArrayType(resultOf.apply(type)));
        }
        return spread.function(new TupleType(results),
                () -> new MappedArrays(elements.getFirst(), values, fold.startsWith("sum")));
    }
}
