package io.millrace.sql.function.array;

import io.millrace.sql.function.FunctionFamily;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.HigherOrderFunction;
import io.millrace.sql.function.Kernels;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.DoubleInput;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.wide.WideIntegerType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;

/** Sums over arrays: arraySum, arrayAvg and arrayProduct give one number, arrayCumSum and arrayDifference one per element. */
public final class ArraySumFunctions implements FunctionFamily {

    @Override
    public void register(FunctionRegistry.Registration r) {
        for (Total total : Total.values()) {
            r.addHigherOrder(total.function, total);
        }
        for (Running running : Running.values()) {
            r.addHigherOrder(running.function, running);
        }
    }

    private static DecimalType widest(DecimalType type) {
        return new DecimalType(type.precision() > 38 ? 76 : 38, type.scale());
    }

    private static void append(DataType type, ColumnBuilder out, BigInteger value) {
        if (type.isWholeNumber()) {
            WideIntegers.appendWrapped(out, value);
        } else if (!WideIntegers.append(out, value)) {
            throw new UserException(ErrorCode.DECIMAL_OVERFLOW, "Decimal math overflow");
        }
    }

    private enum Total implements HigherOrderFunction {
        SUM("arraySum"), AVERAGE("arrayAvg"), PRODUCT("arrayProduct");

        private final String function;

        Total(String function) {
            this.function = function;
        }

        @Override
        public DataType resultType(String name, DataType lambdaType, DataType elementType) {
            if (lambdaType instanceof WideIntegerType) {
                return this == SUM ? lambdaType : NumberType.FLOAT64;
            }
            NumberType number = NumberRules.number(lambdaType);
            if (number == null && !(lambdaType instanceof DecimalType)) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                        "array aggregation function cannot be performed on type " + lambdaType.text());
            }
            if (this != SUM || number != null && number.isFloating()) {
                return NumberType.FLOAT64;
            }
            return lambdaType instanceof DecimalType d ? widest(d)
                    : number != null && number.isSigned() ? NumberType.INT64 : NumberType.UINT64;
        }

        @Override
        public Column apply(Column results, DataType lambdaType, ArrayColumn array, DataType elementType) {
            if (lambdaType instanceof DecimalType d) {
                return this == PRODUCT ? products(results, d, array) : exactly(results, widest(d), array);
            }
            if (lambdaType instanceof WideIntegerType && this == SUM) {
                return exactly(results, lambdaType, array);
            }
            int n = array.rowCount();
            if (this == SUM && !NumberRules.isFloating(lambdaType)) {
                LongInput in = LongInput.of(results, lambdaType);
                return Kernels.longs(NumberType.INT64, n, row -> {
                    long sum = 0;
                    for (int e = array.startAt(row); e < array.endAt(row); e++) {
                        sum += in.at(e);
                    }
                    return sum;
                });
            }
            DoubleInput in = DoubleInput.of(results, lambdaType);
            double[] out = new double[n];
            for (int row = 0; row < n; row++) {
                // The product of nothing is 0, as in ClickHouse.
                double value = this == PRODUCT && array.lengthAt(row) > 0 ? 1 : 0;
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    value = this == PRODUCT ? value * in.at(e) : value + in.at(e);
                }
                out[row] = this == AVERAGE && array.lengthAt(row) > 0 ? value / array.lengthAt(row) : value;
            }
            return ColumnShapes.ofDoubles(NumberType.FLOAT64, out, n);
        }

        /** In decimal digits, so that 1.5 times 0.2 is 0.3. */
        private static Column products(Column results, DecimalType type, ArrayColumn array) {
            return Kernels.doubles(NumberType.FLOAT64, array.rowCount(), row -> {
                BigDecimal product = array.lengthAt(row) > 0 ? BigDecimal.ONE : BigDecimal.ZERO;
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    product = product.multiply(new BigDecimal(WideIntegers.at(results, e), type.scale()),
                            MathContext.DECIMAL128);
                }
                return product.doubleValue();
            });
        }

        /** An average keeps the scale: what is beyond it is cut. */
        private Column exactly(Column results, DataType type, ArrayColumn array) {
            int n = array.rowCount();
            ColumnBuilder sums = type.newBuilder(n);
            double[] averages = new double[n];
            for (int row = 0; row < n; row++) {
                BigInteger sum = BigInteger.ZERO;
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    sum = sum.add(WideIntegers.at(results, e, TypeTraits.isSigned(type)));
                }
                if (this == SUM) {
                    append(type, sums, sum);
                } else if (array.lengthAt(row) > 0) {
                    averages[row] = new BigDecimal(sum.divide(BigInteger.valueOf(array.lengthAt(row))), type.scale())
                            .doubleValue();
                }
            }
            return this == SUM ? sums.build() : ColumnShapes.ofDoubles(NumberType.FLOAT64, averages, n);
        }
    }

    private enum Running implements HigherOrderFunction {
        SUM("arrayCumSum"), SUM_NON_NEGATIVE("arrayCumSumNonNegative"), DIFFERENCE("arrayDifference");

        private final String function;

        Running(String function) {
            this.function = function;
        }

        @Override
        public DataType resultType(String name, DataType lambdaType, DataType elementType) {
            if (lambdaType instanceof WideIntegerType wide) {
                return new ArrayType(this == DIFFERENCE ? WideIntegerType.integer(true, wide.widthBytes()) : wide);
            }
            if (lambdaType instanceof DecimalType d) {
                return new ArrayType(this == DIFFERENCE ? d : widest(d));
            }
            if (this == DIFFERENCE && TimeType.isTime(lambdaType)) {
                // In days or seconds.
                return new ArrayType(lambdaType instanceof DateTime64Type t ? new DecimalType(18, t.precision())
                        : lambdaType == DateType.DATE ? NumberType.INT32 : NumberType.INT64);
            }
            NumberType number = NumberRules.number(lambdaType);
            if (number == null) {
                throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                        name + " cannot add values of type " + lambdaType.text());
            }
            if (number.isFloating()) {
                return new ArrayType(NumberType.FLOAT64);
            }
            return new ArrayType(switch (this) {
                case SUM, SUM_NON_NEGATIVE -> number.isSigned() ? NumberType.INT64 : NumberType.UINT64;
                case DIFFERENCE -> NumberRules.integer(true, Math.min(8, number.widthBytes() * 2));
            });
        }

        @Override
        public Column apply(Column results, DataType lambdaType, ArrayColumn array, DataType elementType) {
            int total = results.rowCount();
            DataType type = ((ArrayType) resultType(function, lambdaType, elementType)).element();
            if (lambdaType instanceof DecimalType || lambdaType instanceof WideIntegerType) {
                return ColumnShapes.withElements(array, exactly(results, type, array));
            }
            if (NumberRules.isFloating(type)) {
                DoubleInput in = DoubleInput.of(results, lambdaType);
                double[] out = new double[total];
                for (int row = 0; row < array.rowCount(); row++) {
                    for (int e = array.startAt(row); e < array.endAt(row); e++) {
                        boolean first = e == array.startAt(row);
                        out[e] = switch (this) {
                            case SUM -> (first ? 0 : out[e - 1]) + in.at(e);
                            case SUM_NON_NEGATIVE -> Math.max(0, (first ? 0 : out[e - 1]) + in.at(e));
                            case DIFFERENCE -> first ? 0 : in.at(e) - in.at(e - 1);
                        };
                    }
                }
                return ColumnShapes.withElements(array, ColumnShapes.ofDoubles(NumberType.FLOAT64, out, total));
            }
            LongInput in = LongInput.of(results, lambdaType);
            long[] out = new long[total];
            long least = type == NumberType.UINT64 ? Long.MIN_VALUE : 0;
            for (int row = 0; row < array.rowCount(); row++) {
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    boolean first = e == array.startAt(row);
                    out[e] = switch (this) {
                        case SUM -> (first ? 0 : out[e - 1]) + in.at(e);
                        case SUM_NON_NEGATIVE -> Math.max(least, (first ? 0 : out[e - 1]) + in.at(e));
                        case DIFFERENCE -> first ? 0 : in.at(e) - in.at(e - 1);
                    };
                }
            }
            return ColumnShapes.withElements(array, ColumnShapes.ofLongs(type, out, total));
        }

        private Column exactly(Column results, DataType type, ArrayColumn array) {
            ColumnBuilder out = type.newBuilder(results.rowCount());
            for (int row = 0; row < array.rowCount(); row++) {
                BigInteger before = BigInteger.ZERO;
                for (int e = array.startAt(row); e < array.endAt(row); e++) {
                    BigInteger value = WideIntegers.at(results, e, TypeTraits.isSigned(type));
                    if (this == DIFFERENCE) {
                        append(type, out, e == array.startAt(row) ? BigInteger.ZERO : value.subtract(before));
                        before = value;
                    } else {
                        before = before.add(value);
                        before = this == SUM_NON_NEGATIVE ? before.max(BigInteger.ZERO) : before;
                        append(type, out, before);
                    }
                }
            }
            return out.build();
        }
    }
}
