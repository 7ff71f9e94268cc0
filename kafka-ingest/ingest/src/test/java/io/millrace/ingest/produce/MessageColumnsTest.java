package io.millrace.ingest.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ByteColumnBuilder;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.IntColumnBuilder;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MessageColumnsTest {
    private static final DataType STRINGS = new ArrayType(StringType.STRING);
    private static final Schema SCHEMA = new Schema(
            List.of(new Field("_key", StringType.STRING), new Field("id", NumberType.UINT64),
                    new Field("_timestamp", new DateTimeType(ZoneOffset.UTC)), new Field("_headers.name", STRINGS),
                    new Field("_headers.value", STRINGS), new Field("_tombstone", NumberType.UINT8)));

    private final BlockBuilder rows = new BlockBuilder(SCHEMA, 4);

    /** @param headers names and values by turns */
    private void add(int id, boolean isTombstone, String... headers) {
        ((StringColumnBuilder) rows.column(0)).append("k" + id);
        ((LongColumnBuilder) rows.column(1)).append(id);
        ((IntColumnBuilder) rows.column(2)).append(id);
        for (int i = 0; i < headers.length; i++) {
            ((StringColumnBuilder) ((ArrayColumnBuilder) rows.column(3 + i % 2)).elements()).append(headers[i]);
        }
        ((ArrayColumnBuilder) rows.column(3)).endRow();
        ((ArrayColumnBuilder) rows.column(4)).endRow();
        ((ByteColumnBuilder) rows.column(5)).append((byte) (isTombstone ? 1 : 0));
    }

    private static List<String> write(Block block, boolean isMapped, int maxRows) {
        MessageColumns columns = new MessageColumns(SCHEMA, isMapped);
        List<String> messages = new ArrayList<>();
        new MessageWriter(columns, "TSV",
                OutputFormats.encoder("TSV", columns.payloadSchema(), FormatSettings.defaults(ZoneOffset.UTC)),
                maxRows).write(block, message -> messages.add(describe(message)));
        return messages;
    }

    static String describe(OutgoingMessage message) {
        return text(message.key()) + " " + message.timestampMs() + " "
                + message.headers().stream().map(header -> header.key() + "=" + text(header.value())).toList() + " "
                + text(message.value());
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "null" : new String(bytes, UTF_8);
    }

    @Test
    void mappedColumnsLeaveTheValue() {
        add(0, false);
        add(1, false, "a", "x", "a", "");
        assertThat(write(rows.build(), true, 1)).containsExactly("k0 null [] 0\n", "k1 1000 [a=x, a=] 1\n");
    }

    @Test
    void withoutTheSettingAllColumnsStayInTheValue() {
        add(1, true, "a", "x");
        assertThat(write(rows.build(), false, 1))
                .containsExactly("k1 1000 [] k1\t1\t1970-01-01 00:00:01\t['a']\t['x']\t1\n");
    }

    @Test
    void aTombstoneIsAMessageOfItsOwn() {
        IntStream.rangeClosed(1, 4).forEach(id -> add(id, id == 3));
        assertThat(write(rows.build(), true, 10)).containsExactly("k2 2000 [] 1\n2\n", "k3 3000 [] null",
                "k4 4000 [] 4\n");
    }

    @Test
    void constantsAreMappedToo() {
        add(1, false, "a", "x");
        Block twice = new Block(SCHEMA,
                rows.build().columns().stream().<Column> map(one -> new ConstColumn(one, 2)).toList(), 2);
        assertThat(write(twice, true, 1)).containsExactly("k1 1000 [a=x] 1\n", "k1 1000 [a=x] 1\n");
    }

    @Test
    void columnsOfOtherTypesStayInTheValue() {
        Schema other = new Schema(List.of(new Field("_key", NumberType.UINT64), new Field("_headers.name", STRINGS)));
        assertThat(new MessageColumns(other, true).payloadSchema().fields()).isEqualTo(other.fields());
    }

    @Test
    void aHeaderNeedsAValue() {
        add(1, false, "a");
        assertThatThrownBy(() -> write(rows.build(), true, 1))
                .hasMessageContaining("1 elements in _headers.name and 0");
    }
}
