package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.parquet.ParquetWriter;
import io.millrace.values.column.Append;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DictionaryColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ParquetPagesTest {
    /** Blocks bring dictionaries of their own. In the last case the chunk's dictionary fills up, and PLAIN pages follow. */
    @ParameterizedTest
    @CsvSource({"1,1", "300,5", "5000,700"})
    void dictionariesOfSeveralBlocksReadBack(int distinct, int length) {
        Schema schema = Golden.schema("s LowCardinality(Nullable(String))");
        ParquetWriter writer = new ParquetWriter(schema,
                Golden.DEFAULTS.with("output_format_parquet_data_page_size", "3000"));
        Random random = new Random(distinct);
        ByteSink out = new ByteSink(16);
        List<Block> blocks = new ArrayList<>();
        writer.begin(out);
        for (int i = 0; i < 6; i++) {
            DictionaryColumnBuilder builder = (DictionaryColumnBuilder) schema.field(0).type().newBuilder(16);
            for (int row = 0; row < 500; row++) {
                byte[] value = ("x".repeat(length) + random.nextInt(distinct)).getBytes(StandardCharsets.UTF_8);
                if (i == 0 || random.nextInt(10) == 0) {
                    builder.appendNull();
                } else {
                    Append.bytes(builder, value, 0, value.length);
                }
            }
            DictionaryColumn column = builder.build();
            blocks.add(new Block(schema, List.of(column), column.rowCount()));
            writer.write(List.of(column), column.rowCount(), out);
        }
        writer.end(out);
        assertThat(new Golden("Parquet", schema, Golden.DEFAULTS, out.copyBytes(), "", "").actual())
                .isEqualTo(Golden.tsv(Columns.concat(blocks)));
    }
}
