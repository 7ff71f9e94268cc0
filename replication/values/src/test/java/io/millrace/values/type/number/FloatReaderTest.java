package io.millrace.values.type.number;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FloatReaderTest {
    private static final ReadContext CONTEXT = new ReadContext(FormatSettings.defaults(ZoneOffset.UTC));

    /** Numbers of all sizes, and those that lie next to the middle between two doubles or two floats, where rounding is hardest. */
    private static List<String> texts(Random random) {
        List<String> texts = new ArrayList<>(List.of("0e99", "-0.0", "9007199254740993", "9999999999999999999",
                "18446744073709551616", "3.4028235677973366e38", "7.006492321624085e-46", "1e64", "1e-65"));
        for (int i = 0; i < 15_000; i++) {
            double value = Math.scalb(random.nextDouble(), random.nextInt(-200, 270));
            float single = Math.scalb(random.nextFloat(), random.nextInt(-150, 127));
            MathContext digits = new MathContext(random.nextInt(15, 21),
                    random.nextBoolean() ? RoundingMode.UP : RoundingMode.DOWN);
            texts.add(Double.toString(-value));
            texts.add(middle(value, Math.nextUp(value)).round(digits).toString());
            texts.add(middle(single, Math.nextUp(single)).round(digits).toString());
            texts.add(Long.toUnsignedString(random.nextLong() >>> random.nextInt(14)));
        }
        return texts;
    }

    private static BigDecimal middle(double a, double b) {
        return new BigDecimal(a).add(new BigDecimal(b)).multiply(new BigDecimal("0.5"));
    }

    private static ColumnBuilder read(NumberType type, List<String> texts) {
        ColumnBuilder values = type.newBuilder(texts.size());
        ValueReader reader = type.newReader(CONTEXT, values);
        texts.forEach(text -> reader.whole(text.getBytes(StandardCharsets.US_ASCII), 0, text.length()));
        return values;
    }

    @Test
    void roundsAsTheJdkDoes() {
        List<String> texts = texts(new Random(90));
        DoubleColumn doubles = (DoubleColumn) read(NumberType.FLOAT64, texts).build();
        FloatColumn floats = (FloatColumn) read(NumberType.FLOAT32, texts).build();
        List<String> wrong = new ArrayList<>();
        for (int row = 0; row < texts.size(); row++) {
            String text = texts.get(row);
            if (Double.compare(doubles.valueAt(row), Double.parseDouble(text)) != 0
                    || Float.compare(floats.valueAt(row), Float.parseFloat(text)) != 0) {
                wrong.add(text);
            }
        }
        assertThat(wrong).isEmpty();
    }
}
