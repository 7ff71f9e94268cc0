package io.millrace.sql.function;

import java.util.List;

/** Functions that belong together. */
interface FunctionFamily {
    List<FunctionFamily> ALL = List.of(new ArithmeticFunctions(), new DivisionFunctions(), new ComparisonFunctions(),
            new LogicFunctions(),
            new ConditionalFunctions(), new ConversionFunctions(), new AccurateCastFunctions(), new StringFunctions(),
            new SearchFunctions(),
            new SplitFunctions(), new ArrayFunctions(), new ArraySetFunctions(), new ArrayPartFunctions(),
            new LambdaFunctions(), new ArraySumFunctions(), new ArraySplitFunctions(), new TupleFunctions(),
            new MathFunctions(), new ServerFunctions(),
            new TimeFunctions(), new TimeShiftFunctions(), new TimeRoundFunctions(), new DateTimeTextFunctions(),
            new ParseTimeFunctions(), new MakeTimeFunctions(),
            new JsonFunctions(), new SimpleJsonFunctions(), new JsonMergeFunctions(),
            new TextLayoutFunctions(), new RegexpGroupFunctions(), new HashFunctions(), new EncodingFunctions(),
            new UrlFunctions(),
            new TransformFunctions());

    void register(FunctionRegistry.Registration registration);
}
