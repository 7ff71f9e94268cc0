package io.millrace.ingest.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

final class KafkaInsertTest {
    private static final Schema SCHEMA = new Schema(List.of(new Field("text", StringType.STRING)));

    /** What each client was asked for, in order. */
    private final List<String> asked = new ArrayList<>();
    private int largeClientCount;

    /** Acknowledges nothing before it is flushed. */
    private final class Client extends MockProducer<byte[], byte[]> {
        private final String name;

        Client(String name) {
            super(false, null, new ByteArraySerializer(), new ByteArraySerializer());
            this.name = name;
        }

        @Override
        public synchronized Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> message, Callback answers) {
            asked.add(name + " " + (char) message.value()[0]);
            return super.send(message, answers);
        }

        @Override
        public synchronized void flush() {
            asked.add(name + " flush");
            super.flush();
        }
    }

    private long insert(String... texts) {
        Client large = new Client("large");
        MessageWriter writer = new MessageWriter(new MessageColumns(SCHEMA, false), "TSV",
                OutputFormats.encoder("TSV", SCHEMA, FormatSettings.defaults(ZoneOffset.UTC)), 1);
        KafkaInsert insert = new KafkaInsert(new Client("usual"), () -> {
            largeClientCount++;
            return large;
        }, "t", writer, KeyPartitioner.CONSISTENT_RANDOM,
                new TopicTimestamps("t", Optional::empty, InstantSource.system()), _ -> {});
        BlockBuilder rows = new BlockBuilder(SCHEMA, texts.length);
        for (String text : texts) {
            ((StringColumnBuilder) rows.column(0)).append(text);
        }
        insert.write(rows.build());
        return insert.finish();
    }

    @Test
    void largeMessagesHaveAClientOfTheirOwnAndKeepTheirPlace() {
        String large = "x".repeat(5_000_000);
        assertThat(insert("a", "b", "c" + large, "d" + large, "e")).isEqualTo(5);
        assertThat(asked).containsExactly("usual a", "usual b", "usual flush", "large c", "large d", "large flush",
                "usual e", "usual flush");
    }

    @Test
    void withoutAnyThereIsOneClient() {
        assertThat(insert("a", "b" + "x".repeat(900_000))).isEqualTo(2);
        assertThat(asked).containsExactly("usual a", "usual b", "usual flush");
        assertThat(largeClientCount).isZero();
    }
}
