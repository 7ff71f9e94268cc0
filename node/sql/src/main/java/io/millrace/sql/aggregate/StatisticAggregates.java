package io.millrace.sql.aggregate;

import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

/** Variance and deviation, covariance and correlation. */
final class StatisticAggregates {
    private StatisticAggregates() {}

    static void register(AggregateRegistry r) {
        moment(r, "varPop", (m2, n) -> m2 / n, "VAR_POP");
        moment(r, "varSamp", (m2, n) -> n < 2 ? Double.NaN : m2 / (n - 1), "VAR_SAMP");
        moment(r, "stddevPop", (m2, n) -> Math.sqrt(m2 / n), "STDDEV_POP", "STD");
        moment(r, "stddevSamp", (m2, n) -> n < 2 ? Double.NaN : Math.sqrt(m2 / (n - 1)), "STDDEV_SAMP");
        for (String name : List.of("covarPop", "covarSamp", "corr")) {
            r.add(name, (spelled, parameters, types) -> {
                BasicAggregates.count(spelled, types, 2);
                numeric(spelled, types);
                return new AggregateFunction(NumberType.FLOAT64, () -> new Covariance(name, types));
            });
        }
    }

    private static void numeric(String name, List<DataType> types) {
        for (DataType type : types) {
            if (!NumberRules.isNumber(type) && !(type instanceof DecimalType)) {
                throw BasicAggregates.illegal(name, type);
            }
        }
    }

    private static void moment(AggregateRegistry r, String name, DoubleBinaryOperator finish, String... aliases) {
        r.addAnyCase(name, (spelled, parameters, types) -> {
            BasicAggregates.count(spelled, types, 1);
            numeric(spelled, types);
            return new AggregateFunction(NumberType.FLOAT64, () -> new Variance(types.getFirst(), finish));
        }, aliases);
    }

    /** Welford's running mean and squared distance. */
    private static final class Variance implements Accumulator {
        private final DataType type;
        private final DoubleBinaryOperator finish;
        private double[] counts = new double[16];
        private double[] means = new double[16];
        private double[] squares = new double[16];

        Variance(DataType type, DoubleBinaryOperator finish) {
            this.type = type;
            this.finish = finish;
        }

        @Override
        public void add(Column[] arguments, int[] groups, int rowCount, int groupCount) {
            if (groupCount > counts.length) {
                int length = Math.max(groupCount, counts.length * 2);
                counts = Arrays.copyOf(counts, length);
                means = Arrays.copyOf(means, length);
                squares = Arrays.copyOf(squares, length);
            }
            DoubleInput in = DoubleInput.of(arguments[0], type);
            for (int i = 0; i < rowCount; i++) {
                int g = groups[i];
                double v = in.at(i);
                counts[g]++;
                double delta = v - means[g];
                means[g] += delta / counts[g];
                squares[g] += delta * (v - means[g]);
            }
        }

        @Override
        public Column result(int groupCount) {
            double[] out = new double[groupCount];
            for (int g = 0; g < groupCount; g++) {
                out[g] = finish.applyAsDouble(squares[g], counts[g]);
            }
            return ColumnShapes.ofDoubles(NumberType.FLOAT64, out, groupCount);
        }
    }

    private static final class Covariance implements Accumulator {
        private final String name;
        private final List<DataType> types;
        private double[][] state = new double[16][6]; // count, mean x, mean y, xy, xx, yy

        Covariance(String name, List<DataType> types) {
            this.name = name;
            this.types = types;
        }

        private void ensure(int groupCount) {
            if (groupCount > state.length) {
                int from = state.length;
                state = Arrays.copyOf(state, Math.max(groupCount, from * 2));
                for (int g = from; g < state.length; g++) {
                    state[g] = new double[6];
                }
            }
        }

        @Override
        public void add(Column[] arguments, int[] groups, int rowCount, int groupCount) {
            ensure(groupCount);
            DoubleInput x = DoubleInput.of(arguments[0], types.get(0));
            DoubleInput y = DoubleInput.of(arguments[1], types.get(1));
            for (int i = 0; i < rowCount; i++) {
                double[] s = state[groups[i]];
                s[0]++;
                double dx = x.at(i) - s[1];
                double dy = y.at(i) - s[2];
                s[1] += dx / s[0];
                s[2] += dy / s[0];
                s[3] += dx * (y.at(i) - s[2]);
                s[4] += dx * (x.at(i) - s[1]);
                s[5] += dy * (y.at(i) - s[2]);
            }
        }

        @Override
        public Column result(int groupCount) {
            ensure(groupCount);
            double[] out = new double[groupCount];
            for (int g = 0; g < groupCount; g++) {
                double[] s = state[g];
                out[g] = switch (name) {
                    case "covarPop" -> s[3] / s[0];
                    case "covarSamp" -> s[0] < 2 ? Double.NaN : s[3] / (s[0] - 1);
                    default -> s[3] / Math.sqrt(s[4] * s[5]);
                };
            }
            return ColumnShapes.ofDoubles(NumberType.FLOAT64, out, groupCount);
        }
    }
}
