package io.millrace.sql.aggregate.basic;

import static io.millrace.sql.aggregate.AggregateDefinition.Property.ANY_CASE;
import static io.millrace.sql.aggregate.AggregateDefinition.define;

import io.millrace.sql.aggregate.AggregateDefinition;
import io.millrace.sql.aggregate.AggregateSignature;
import io.millrace.values.type.number.NumberType;
import java.util.List;

/** Variance and deviation, covariance and correlation. */
public final class StatisticAggregates {
    private StatisticAggregates() {}

    public static List<AggregateDefinition> definitions() {
        return List.of(
                define("varPop", of(Moments.Kind.VARIANCE, (n, xy, xx, yy) -> xx / n), ANY_CASE).alias("VAR_POP"),
                define("varSamp", of(Moments.Kind.VARIANCE, (n, xy, xx, yy) -> ofSample(xx, n)), ANY_CASE)
                        .alias("VAR_SAMP"),
                define("stddevPop", of(Moments.Kind.VARIANCE, (n, xy, xx, yy) -> Math.sqrt(xx / n)), ANY_CASE)
                        .alias("STDDEV_POP", "STD"),
                define("stddevSamp", of(Moments.Kind.VARIANCE, (n, xy, xx, yy) -> Math.sqrt(ofSample(xx, n))), ANY_CASE)
                        .alias("STDDEV_SAMP", "STDDEV"),
                define("covarPop", of(Moments.Kind.COVARIANCE, (n, xy, xx, yy) -> xy / n)).alias("COVAR_POP",
                        "covar_pop"),
                define("covarSamp", of(Moments.Kind.COVARIANCE, (n, xy, xx, yy) -> ofSample(xy, n))).alias("COVAR_SAMP",
                        "covar_samp"),
                define("corr", of(Moments.Kind.CORRELATION, (n, xy, xx, yy) -> xy / Math.sqrt(xx * yy))));
    }

    private static double ofSample(double sum, double count) {
        return count < 2 ? Double.NaN : sum / (count - 1);
    }

    private static AggregateSignature of(Moments.Kind kind, Moments.Formula formula) {
        return use -> {
            use.requireNumbers(kind == Moments.Kind.VARIANCE ? 1 : 2);
            NumberType result = use.types().stream().allMatch(t -> t == NumberType.FLOAT32) ? NumberType.FLOAT32
                    : NumberType.FLOAT64;
            return use.function(result, () -> new Moments(kind, formula, use.types(), result));
        };
    }
}
