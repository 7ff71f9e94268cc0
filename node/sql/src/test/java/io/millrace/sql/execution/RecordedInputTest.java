package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.input.TypedInput;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.ip.IpType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.DateType;
import io.millrace.values.type.time.TimeType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Every kind of value into every type, against what ClickHouse 26.7 read from a Parquet file with that value. In the file a line
 * has the source's type and value. Each indented line below it has a target type and ClickHouse's answer. A known difference
 * has three more cells: what we answer, its entry in docs/reference/differences.md, and why.
 */
final class RecordedInputTest {
    private record Case(DataType from, String value, DataType to, String expected) {}

    private static List<Case> cases() throws IOException {
        List<Case> cases = new ArrayList<>();
        try (InputStream in = RecordedInputTest.class.getResourceAsStream("typed_input.tsv")) {
            String[] source = {};
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                String[] cells = line.split("\t", -1);
                if (cells[0].isEmpty()) {
                    cases.add(new Case(DataTypes.parse(source[0]), source[1], DataTypes.parse(cells[1]),
                            cells[cells.length > 3 ? 3 : 2]));
                } else {
                    source = cells;
                }
            }
        }
        assertThat(cases).hasSizeGreaterThan(1000);
        return cases;
    }

    /** ClickHouse has five codes for "no such conversion". */
    private static String normalized(String answer) {
        return answer.matches("!! (43|44|48|53|70)") ? "!! 70" : answer;
    }

    @Test
    void convertsAsClickHouseDoes() throws IOException {
        List<String> wrong = new ArrayList<>();
        for (Case c : cases()) {
            Column value = Feed.parse(c.from(), c.value());
            String answer = Feed.answer(c.to(), Feed.WRAPPING, input -> Feed.put(c.from(), value, 0, input));
            if (!normalized(answer).equals(normalized(c.expected()))) {
                wrong.add(String.join(" | ", c.from().text(), c.value(), c.to().text(), c.expected(), answer));
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void nullIsTheDefaultOfEveryTypeOrAnError() throws IOException {
        FormatSettings off = Feed.STRICT.with(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT, "0");
        for (DataType type : cases().stream().map(Case::to).distinct().toList()) {
            assertThat(Feed.answer(type, Feed.STRICT, TypedInput::putNull))
                    .isEqualTo(Feed.answer(type, Columns.defaults(type, 1)::single));
            assertThat(Feed.answer(type, off, TypedInput::putNull)).isEqualTo(type.isNullable() ? "\\N" : "!! 349");
        }
    }

    @Test
    void theFastWaysAgreeWithCast() throws IOException {
        Random random = new Random(1);
        for (Case c : cases()) {
            boolean isRandomizable = c.from().shape() instanceof Shape.OfInteger shape && shape.widthBytes() >= 4;
            boolean isNarrowerThanCast = c.to() == DateType.DATE32 && c.from() instanceof TimeType;
            if (!isRandomizable || isNarrowerThanCast || c.from().equals(c.to())
                    || c.to().valueCastFrom(c.from(), ZoneOffset.UTC) == null
                    || c.to() == IpType.IPV4 && c.from() == NumberType.INT64) {
                continue;
            }
            for (int i = 0; i < 64; i++) {
                long bits = random.nextLong() >> i;
                Column value = ColumnShapes.ofLongs(c.from(), new long[] {bits}, 1);
                assertThat(Feed.answer(c.to(), Feed.WRAPPING, input -> Feed.put(c.from(), value, 0, input)))
                        .as("%s of %s to %s", bits, c.from(), c.to())
                        .isEqualTo(Feed.answer(c.to(), () -> Casts.of(c.from(), c.to(), ZoneOffset.UTC).apply(value)));
            }
        }
    }
}
