package io.millrace.values.type.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.Cells;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.ValueText;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Seeded properties of the text form. ClickHouse's own answers are in {@code statements/time_of_day.txt}. */
final class TimeOfDayTypeTest {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    @Test
    void everyValueIsReadAsItWasWritten() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            TimeOfDayType type = i % 11 == 10 ? TimeOfDayType.TIME : TimeOfDayType.time64(i % 11);
            long ticks = random.nextLong(-type.maxTicks(), type.maxTicks() + 1) >> random.nextInt(20);
            ByteSink text = new ByteSink(32);
            type.newWriter(SETTINGS).text(ColumnShapes.ofLongs(type, new long[] {ticks}, 1), 0, text);
            ColumnBuilder read = type.newBuilder(1);
            new ValueText(type, SETTINGS).parse(text.array(), 0, text.length(), read);
            assertThat(Cells.integer(read.build(), 0, true)).as(text.copyString()).isEqualTo(ticks);
        }
    }

    @Test
    void exactlyTheWellFormedTextsAreRead() {
        Random random = new Random(2);
        TimeOfDayType type = TimeOfDayType.time64(2);
        ValueText values = new ValueText(type, SETTINGS);
        List<String> pieces = List.of("0", "7", "59", ":05", ":59", ":60", ":", "-", ".", "x");
        for (int i = 0; i < 5000; i++) {
            String text = random.ints(random.nextInt(7), 0, pieces.size())
                    .mapToObj(pieces::get)
                    .collect(Collectors.joining());
            byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
            assertThat(values.tryParse(bytes, 0, bytes.length, type.newBuilder(1))).as(text)
                    .isEqualTo(text.matches("-?(\\d{1,3}:[0-5]\\d:[0-5]\\d|\\d{1,2}(:[0-5]\\d)?)(\\.\\d*)?"));
        }
    }
}
