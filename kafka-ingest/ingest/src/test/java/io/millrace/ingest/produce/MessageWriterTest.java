package io.millrace.ingest.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.column.IntColumnBuilder;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTimeType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

final class MessageWriterTest {
    private static final Schema SCHEMA = new Schema(List.of(new Field("id", NumberType.UINT64),
            new Field("_key", StringType.STRING), new Field("_timestamp", new DateTimeType(ZoneOffset.UTC))));

    private static List<OutgoingMessage> write(String format, int maxRows, int rows) {
        BlockBuilder block = new BlockBuilder(SCHEMA, rows);
        for (int i = 0; i < rows; i++) {
            ((LongColumnBuilder) block.column(0)).append(i);
            ((StringColumnBuilder) block.column(1)).append("k" + i);
            ((IntColumnBuilder) block.column(2)).append(1000 + i);
        }
        List<OutgoingMessage> messages = new ArrayList<>();
        FormatSettings settings = FormatSettings.defaults(ZoneOffset.UTC);
        new MessageWriter(new MessageColumns(SCHEMA, false), format, OutputFormats.encoder(format, SCHEMA, settings),
                maxRows).write(block.build(),
                        messages::add);
        return messages;
    }

    private static String text(OutgoingMessage message) {
        return new String(message.value(), StandardCharsets.UTF_8);
    }

    @Test
    void eachRowIsAMessageUnlessMoreAreAllowed() {
        assertThat(write("CSV", 1, 3)).extracting(MessageWriterTest::text)
                .containsExactly(
                        "0,\"k0\",\"1970-01-01 00:16:40\"\n", "1,\"k1\",\"1970-01-01 00:16:41\"\n",
                        "2,\"k2\",\"1970-01-01 00:16:42\"\n");
        assertThat(write("CSV", 2, 3)).hasSize(2);
    }

    @Test
    void theHeaderIsRepeatedInEveryMessage() {
        assertThat(write("CSVWithNames", 2, 3)).hasSize(2)
                .allSatisfy(m -> assertThat(text(m)).startsWith("\"id\",\"_key\",\"_timestamp\"\n"));
    }

    @Test
    void keyAndTimestampAreThoseOfTheLastRow() {
        OutgoingMessage message = write("CSV", 3, 3).getFirst();
        assertThat(message.key()).isEqualTo("k2".getBytes(StandardCharsets.UTF_8));
        assertThat(message.timestampMs()).isEqualTo(1_002_000L);
    }

    @Test
    void noRowsNoMessage() {
        assertThat(write("CSV", 1, 0)).isEmpty();
    }

    @Test
    void aKeyGoesWhereLibrdkafkaSendsIt() {
        byte[] key = "123456789".getBytes(StandardCharsets.UTF_8);
        // 0xCBF43926 is the check value of CRC-32
        assertThat(partition("consistent_random", key)).isEqualTo((int) (0xCBF43926L % 7));
        assertThat(partition("consistent", key)).isEqualTo((int) (0xCBF43926L % 7));
        assertThat(partition("murmur2_random", key)).isEqualTo(Utils.toPositive(Utils.murmur2(key)) % 7);
        // 0xBB86B11C is that of FNV-1a, of which librdkafka takes the absolute value as a signed number
        assertThat(partition("fnv1a_random", key)).isEqualTo(Math.abs(0xBB86B11C) % 7);
    }

    @Test
    void anEmptyKeyGoesAnywhere() {
        Set<Integer> seen = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            seen.add(partition("consistent_random", new byte[0]));
        }
        assertThat(seen).hasSize(7);
        assertThat(partition("consistent_random", null)).isNull();
    }

    private final Random random = new Random(1);

    private Integer partition(String partitioner, byte[] key) {
        return KeyPartitioner.byName(partitioner).partition(key, () -> 7, random);
    }
}
