package io.millrace.sql.function;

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
            new EncodingFunctions(),
            new HashFunctions(),
            new JsonFunctions(),
            new JsonMergeFunctions(),
            new LambdaFunctions(),
            new LogicFunctions(),
            new MakeTimeFunctions(),
            new MathFunctions(),
            new ParseTimeFunctions(),
            new RegexpGroupFunctions(),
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
            new TupleFunctions(),
            new UrlFunctions()));

    private BuiltInFunctions() {}

    public static FunctionRegistry registry() {
        return REGISTRY;
    }
}
