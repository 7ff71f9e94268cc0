package io.millrace.sql.table;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What SAMPLE keeps: a range of the values of the table's sampling key.
 *
 * @param factor how many rows each sampled row stands for
 */
public record Sampling(Expression condition, double factor) {

    /** Exact, so that samples with adjacent offsets share no row and miss none. */
    private record Ratio(BigDecimal dividend, BigDecimal divisor) {
        private static final String NUMBER = "(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d{1,2})?";

        static Ratio of(String text) {
            String[] numbers = (text + "/1").split("/", -1);
            if (!numbers[0].matches(NUMBER) || !numbers[1].matches(NUMBER)
                    || new BigDecimal(numbers[1]).signum() == 0) {
                throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        "SAMPLE needs a decimal number or a fraction, not " + text);
            }
            return new Ratio(new BigDecimal(numbers[0]), new BigDecimal(numbers[1]));
        }

        /** A number above 1 counts rows. */
        Ratio asShareOf(long rowCount) {
            return dividend.compareTo(divisor) > 0
                    ? new Ratio(dividend, divisor.multiply(BigDecimal.valueOf(Math.max(1, rowCount))))
                    : this;
        }

        Ratio plus(Ratio other) {
            return new Ratio(dividend.multiply(other.divisor).add(other.dividend.multiply(divisor)),
                    divisor.multiply(other.divisor));
        }

        BigInteger times(BigInteger count) {
            return dividend.multiply(new BigDecimal(count))
                    .divide(divisor, 0, RoundingMode.FLOOR)
                    .toBigInteger()
                    .min(count);
        }
    }

    /** Whether the sample depends on how many rows the table has. */
    public static boolean countsRows(FromItem.Sample sample) {
        return Stream.of(sample.ratio(), Objects.requireNonNullElse(sample.offset(), "0"))
                .map(Ratio::of)
                .anyMatch(ratio -> ratio.dividend().compareTo(ratio.divisor()) > 0);
    }

    /** Empty if the sample is the whole table. */
    public static Optional<Sampling> of(FromItem.Sample sample, Expression key, DataType keyType, long rowCount) {
        Ratio size = Ratio.of(sample.ratio()).asShareOf(rowCount);
        Ratio offset = Ratio.of(Objects.requireNonNullElse(sample.offset(), "0")).asShareOf(rowCount);
        if (size.dividend().signum() == 0 || size.dividend().compareTo(size.divisor()) >= 0) {
            if (offset.dividend().signum() != 0) {
                throw new UserException(ErrorCode.ARGUMENT_OUT_OF_BOUND,
                        "SAMPLE " + sample.ratio() + " is the whole table, so it cannot have an OFFSET");
            }
            return Optional.empty();
        }
        BigInteger keyCount = BigInteger.ONE.shiftLeft(Byte.SIZE * TypeTraits.widthBytes(keyType));
        BigInteger first = offset.times(keyCount);
        BigInteger last = offset.plus(size).times(keyCount).subtract(BigInteger.ONE);
        Expression condition = first.compareTo(last) > 0 ? new Literal.IntegerLiteral(BigInteger.ZERO)
                : Expression.FunctionCall.of("and",
                        Expression.FunctionCall.of("greaterOrEquals", key, new Literal.IntegerLiteral(first)),
                        Expression.FunctionCall.of("lessOrEquals", key, new Literal.IntegerLiteral(last)));
        return Optional.of(
                new Sampling(condition, size.divisor().divide(size.dividend(), MathContext.DECIMAL128).doubleValue()));
    }
}
