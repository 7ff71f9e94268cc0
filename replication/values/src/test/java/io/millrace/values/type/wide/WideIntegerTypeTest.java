package io.millrace.values.type.wide;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ValueText;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.BinaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Text and arithmetic of random values, compared with BigInteger. */
final class WideIntegerTypeTest {
    private final Random random = new Random(128);

    /** Often next to a power of two, where carries and limits are. */
    private BigInteger draw(WideIntegerType type) {
        int bits = random.nextInt(type.widthBytes() / 8 + 1) * 64 + random.nextInt(4) - 1;
        BigInteger value = random.nextBoolean() ? new BigInteger(Math.abs(bits), random)
                : BigInteger.ONE.shiftLeft(bits).add(BigInteger.valueOf(random.nextInt(3) - 1L));
        return random.nextBoolean() ? value : value.negate();
    }

    @ParameterizedTest
    @EnumSource
    void readsExactlyItsRangeAndWritesItBack(WideIntegerType type) {
        ValueText text = new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC), true);
        for (int i = 0; i < 2000; i++) {
            BigInteger value = draw(type);
            byte[] digits = value.toString().getBytes(StandardCharsets.UTF_8);
            ColumnBuilder to = type.newBuilder(1);
            boolean fits = WideIntegers.fits(value, type.shape());
            assertThat(text.tryParse(digits, 0, digits.length, to)).as("%s", value).isEqualTo(fits);
            if (fits) {
                Column column = to.build();
                ByteSink out = new ByteSink(16);
                text.write(column, 0, out);
                assertThat(WideIntegers.at(column, 0, type.isSigned())).isEqualTo(value);
                assertThat(out.copyString()).isEqualTo(value.toString());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void arithmeticWrapsAround(WideIntegerType type) {
        for (int i = 0; i < 1000; i++) {
            check(type, WideValue::add, BigInteger::add);
            check(type, WideValue::subtract, BigInteger::subtract);
            check(type, WideValue::multiply, BigInteger::multiply);
        }
    }

    private void check(WideIntegerType type, BiConsumer<WideValue, WideValue> operation,
            BinaryOperator<BigInteger> model) {
        List<BigInteger> operands = List.of(draw(type), draw(type));
        Column column = WideIntegers.column(type.shape(), 2, operands::get);
        WideValue x = new WideValue(type.widthBytes());
        WideValue y = new WideValue(type.widthBytes());
        x.load(column, 0, type.isSigned());
        y.load(column, 1, type.isSigned());
        operation.accept(x, y);
        ColumnBuilder out = type.newBuilder(1);
        x.appendTo(out);
        assertThat(WideIntegers.at(out.build(), 0, false)).as("%s", operands)
                .isEqualTo(
                        model.apply(operands.get(0), operands.get(1)).mod(BigInteger.TWO.pow(type.widthBytes() * 8)));
    }
}
