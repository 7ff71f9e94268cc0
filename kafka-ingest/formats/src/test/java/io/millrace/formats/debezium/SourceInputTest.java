package io.millrace.formats.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SourceInputTest {

    private static final FormatSettings FORMATS = FormatSettings.defaults(ZoneOffset.UTC);

    @Test
    void aDecimalGetsTheValueThatAMessageWouldGiveIt() {
        Random random = new Random(1);
        for (int round = 0; round < 20_000; round++) {
            int precision = random.nextInt(1, 22);
            ConnectType encoding = ConnectType.decimal(precision, random.nextInt(Math.min(4, precision + 1)));
            Field column = new Field("n", encoding.columnType());
            String text = BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(4))
                    .toPlainString();

            assertThat(stored(encoding, column, text)).as("%s as %s", text, column.type().text())
                    .isEqualTo(ValueInput.textOf(encoding, column, text, DebeziumDecoder.strict(FORMATS)));
        }
    }

    private static Optional<String> stored(ConnectType encoding, Field column, String text) {
        ColumnBuilder values = column.type().newBuilder(1);
        try {
            new SourceInput(encoding, column, false, FORMATS, values)
                    .putBytes(("x" + text).getBytes(StandardCharsets.US_ASCII), 1, text.length());
        } catch (UserException _) {
            return Optional.empty();
        }
        return Optional.of(ChangeColumns.textOf(column.type(), values.build(), 0, FORMATS));
    }
}
