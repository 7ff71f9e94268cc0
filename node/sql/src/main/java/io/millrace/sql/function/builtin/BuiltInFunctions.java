package io.millrace.sql.function.builtin;

import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.array.ArrayFunctions;
import io.millrace.sql.function.array.ArrayPartFunctions;
import io.millrace.sql.function.array.ArraySetFunctions;
import io.millrace.sql.function.array.ArraySplitFunctions;
import io.millrace.sql.function.array.ArraySumFunctions;
import io.millrace.sql.function.array.LambdaFunctions;
import io.millrace.sql.function.conversion.AccurateCastFunctions;
import io.millrace.sql.function.conversion.ConversionFunctions;
import io.millrace.sql.function.conversion.ReinterpretFunctions;
import io.millrace.sql.function.hash.HashFunctions;
import io.millrace.sql.function.ip.IpNetworkFunctions;
import io.millrace.sql.function.ip.IpTextFunctions;
import io.millrace.sql.function.json.DynamicFunctions;
import io.millrace.sql.function.json.JsonFunctions;
import io.millrace.sql.function.json.JsonMergeFunctions;
import io.millrace.sql.function.json.JsonObjectFunctions;
import io.millrace.sql.function.json.SimpleJsonFunctions;
import io.millrace.sql.function.logic.ComparisonFunctions;
import io.millrace.sql.function.logic.ConditionalFunctions;
import io.millrace.sql.function.logic.LogicFunctions;
import io.millrace.sql.function.logic.TransformFunctions;
import io.millrace.sql.function.map.KeyValueFunctions;
import io.millrace.sql.function.map.MapArithmetic;
import io.millrace.sql.function.map.MapFunctions;
import io.millrace.sql.function.map.MapSearchFunctions;
import io.millrace.sql.function.number.ArithmeticFunctions;
import io.millrace.sql.function.number.DivisionFunctions;
import io.millrace.sql.function.number.MathFunctions;
import io.millrace.sql.function.string.EncodingFunctions;
import io.millrace.sql.function.string.RegexpGroupFunctions;
import io.millrace.sql.function.string.SearchFunctions;
import io.millrace.sql.function.string.SplitFunctions;
import io.millrace.sql.function.string.StringFunctions;
import io.millrace.sql.function.string.TextLayoutFunctions;
import io.millrace.sql.function.string.UrlFunctions;
import io.millrace.sql.function.time.DateTimeTextFunctions;
import io.millrace.sql.function.time.MakeTimeFunctions;
import io.millrace.sql.function.time.ParseTimeFunctions;
import io.millrace.sql.function.time.TimeFunctions;
import io.millrace.sql.function.time.TimeRoundFunctions;
import io.millrace.sql.function.time.TimeShiftFunctions;
import io.millrace.sql.function.tuple.TupleArithmetic;
import io.millrace.sql.function.tuple.TupleFunctions;
import io.millrace.sql.function.tuple.TupleNameFunctions;
import java.util.List;

/** The one list of all families of scalar functions. */
public final class BuiltInFunctions {
    private static final FunctionRegistry REGISTRY = new FunctionRegistry(List.of(
            new AccurateCastFunctions(),
            new ArithmeticFunctions(),
            new ArrayFunctions(),
            new ArrayPartFunctions(),
            new ArraySetFunctions(),
            new ArraySplitFunctions(),
            new ArraySumFunctions(),
            new ComparisonFunctions(),
            new ConditionalFunctions(),
            new ConversionFunctions(),
            new DateTimeTextFunctions(),
            new DivisionFunctions(),
            new DynamicFunctions(),
            new EncodingFunctions(),
            new HashFunctions(),
            new IpNetworkFunctions(),
            new IpTextFunctions(),
            new JsonFunctions(),
            new JsonMergeFunctions(),
            new JsonObjectFunctions(),
            new KeyValueFunctions(),
            new LambdaFunctions(),
            new LogicFunctions(),
            new MakeTimeFunctions(),
            new MapArithmetic(),
            new MapFunctions(),
            new MapSearchFunctions(),
            new MathFunctions(),
            new ParseTimeFunctions(),
            new RegexpGroupFunctions(),
            new ReinterpretFunctions(),
            new SearchFunctions(),
            new ServerFunctions(),
            new SimpleJsonFunctions(),
            new SplitFunctions(),
            new StringFunctions(),
            new TextLayoutFunctions(),
            new TimeFunctions(),
            new TimeRoundFunctions(),
            new TimeShiftFunctions(),
            new TransformFunctions(),
            new TupleArithmetic(),
            new TupleFunctions(),
            new TupleNameFunctions(),
            new UrlFunctions()));

    private BuiltInFunctions() {}

    public static FunctionRegistry registry() {
        return REGISTRY;
    }
}
