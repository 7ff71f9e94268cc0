package io.millrace.sql.aggregate.statistic;

import static io.millrace.sql.aggregate.AggregateDefinition.Property.TAKES_PARAMETERS;
import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateSignature;
import io.millrace.sql.aggregate.AggregateUse;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** histogram, skewness, kurtosis, stable variances, regression, t-tests and downsampling. */
public final class DistributionAggregates {
    private static final int MAX_BINS = 250;

    private DistributionAggregates() {}

    public static List<AggregateDefinition> definitions() {
        List<AggregateDefinition> all = new ArrayList<>(List.of(
                define("histogram", DistributionAggregates::histogram, TAKES_PARAMETERS),
                define("corrStable", single(2, CenteredSums.CORRELATION, CenteredSums::correlation)),
                define("boundingRatio", DistributionAggregates::boundingRatio),
                define("simpleLinearRegression",
                        use -> pair(use, new RegressionSums(), List.of("k", "b"),
                                List.of(RegressionSums::slope, RegressionSums::intercept))),
                define("studentTTest", use -> test(use, new TwoSamples(true)), TAKES_PARAMETERS),
                define("welchTTest", use -> test(use, new TwoSamples(false)), TAKES_PARAMETERS),
                define("largestTriangleThreeBuckets", LargestTriangles::bind, TAKES_PARAMETERS).alias("lttb"),
                define("rankCorr", use -> {
                    use.requireNumbers(2);
                    return use.function(NumberType.FLOAT64, () -> new RankCorrelation(use.types()));
                })));
        for (boolean isOfSample : List.of(false, true)) {
            String of = isOfSample ? "Samp" : "Pop";
            all.add(define("skew" + of, use -> moment(use, 3, isOfSample)));
            all.add(define("kurt" + of, use -> moment(use, 4, isOfSample)));
            all.add(define("var" + of + "Stable",
                    single(1, CenteredSums.VARIANCE, s -> CenteredSums.variance(s, isOfSample))));
            all.add(define("stddev" + of + "Stable",
                    single(1, CenteredSums.VARIANCE, s -> Math.sqrt(CenteredSums.variance(s, isOfSample)))));
            all.add(define("covar" + of + "Stable",
                    single(2, CenteredSums.COVARIANCE, s -> CenteredSums.covariance(s, isOfSample))));
        }
        return all;
    }

    private static AggregateFunction summarized(AggregateUse use, DoublesAccumulator.Summary summary, DataType result,
            List<ToDoubleFunction<double[]>> formulas) {
        return use.function(result, () -> new DoublesAccumulator(summary, use.types(), result, formulas));
    }

    private static AggregateSignature single(int argumentCount, DoublesAccumulator.Summary summary,
            ToDoubleFunction<double[]> formula) {
        return use -> {
            use.requireNumbers(argumentCount);
            return summarized(use, summary, NumberType.FLOAT64, List.of(formula));
        };
    }

    private static AggregateFunction pair(AggregateUse use, DoublesAccumulator.Summary summary, List<String> names,
            List<ToDoubleFunction<double[]>> formulas) {
        use.requireNumbers(2);
        return summarized(use, summary, new TupleType(List.of(NumberType.FLOAT64, NumberType.FLOAT64), names),
                formulas);
    }

    private static AggregateFunction test(AggregateUse use, TwoSamples test) {
        if (!use.parameters().isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Not supported: the confidence level of " + use.name());
        }
        return pair(use, test, List.of("t_statistic", "p_value"), List.of(test::statistic, test::probability));
    }

    private static AggregateFunction moment(AggregateUse use, int power, boolean isOfSample) {
        use.requireNumbers(1);
        NumberType result = use.onlyType() == NumberType.FLOAT32 ? NumberType.FLOAT32 : NumberType.FLOAT64;
        return summarized(use, new PowerSums(power + 1, result.widthBytes()), result,
                List.of(sums -> PowerSums.standardMoment(sums, isOfSample)));
    }

    private static AggregateFunction boundingRatio(AggregateUse use) {
        List<DataType> asNumbers = use.types()
                .stream()
                .map(t -> TimeType.isTime(t) && !(t instanceof DateTime64Type) ? NumberType.FLOAT64 : t)
                .toList();
        use.withTypes(asNumbers).requireNumbers(2);
        return summarized(use, new OuterPoints(), NumberType.FLOAT64, List.of(OuterPoints::slope));
    }

    private static AggregateFunction histogram(AggregateUse use) {
        use.requireParameters(1, 1);
        long binCount = use.positiveParameter(0, 1);
        if (binCount > MAX_BINS) {
            throw new UserException(ErrorCode.PARAMETER_OUT_OF_BOUND,
                    "A histogram has at most " + MAX_BINS + " bins, not " + binCount);
        }
        use.requireNumbers(1);
        return use.function(new ArrayType(AdaptiveHistogram.BIN),
                () -> new AdaptiveHistogram(use.onlyType(), (int) binCount));
    }
}
