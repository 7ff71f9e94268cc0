package io.millrace.values.type.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.ValueText;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected texts are those of ClickHouse 26.7. */
class MapTypeTest {
    private static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Map(UInt8, UInt8)                    | {1:2}     | Array(Tuple(values Int8, keys String)) | [(1,'2')]
            Map(UInt8, UInt8)                    | { 1 : 2 } | Array(String)                          | ['(1,2)']
            Array(Tuple(values Int8, keys Int8)) | [(1,2)]   | Map(Int8, Int8)                        | {1:2}
            Array(Nothing)                       | []        | Map(Int8, Int8)                        | {}
            """)
    void isReadCastAndWritten(String fromType, String text, String toType, String expected) {
        DataType from = DataTypes.parse(fromType);
        DataType to = DataTypes.parse(toType);
        ColumnBuilder read = from.newBuilder(1);
        new ValueText(from, SETTINGS).parse(text.getBytes(StandardCharsets.UTF_8), 0, text.length(), read);
        ByteSink out = new ByteSink(16);
        new ValueText(to, SETTINGS).write(Casts.of(from, to, ZoneOffset.UTC).apply(read.build()), 0, out);
        assertThat(out.copyString()).isEqualTo(expected);
    }
}
