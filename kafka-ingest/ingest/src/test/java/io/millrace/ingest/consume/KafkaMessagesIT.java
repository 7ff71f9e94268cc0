package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.ledger.Counters;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.ingest.block.RecordDecoder;
import io.millrace.ingest.produce.KafkaInsert;
import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.ingest.source.Departure;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** What messages hold, in both directions. */
final class KafkaMessagesIT extends BrokerFixture {
    @Test
    void aBrokenMessageStopsItsTopicPartitionAndNoOther() throws Exception {
        broker.createTopic(topic, 2);
        produceRaw(0, "{\"id\":1}");
        produceRaw(0, "broken");
        produceRaw(0, "{\"id\":2}");
        produceRaw(1, "{\"id\":3}");
        KafkaTableConsumer table = node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of());
        table.start();
        await(() -> store.rowCount() >= 2);
        produceRaw(1, "{\"id\":4}");
        await(() -> store.rowCount() >= 3);
        assertThat(store.offsets().keySet()).containsExactlyInAnyOrder(topic + "-0@0", topic + "-1@0", topic + "-1@1");
        await(() -> exceptions(table)
                .contains("while parsing Kafka message (topic: " + topic + ", partition: 0, offset: 1)"));
        await(() -> assigned(table) == 2); // shown now and then only, and a seek needs it
        assertThat(table.status().getFirst().assignments().getFirst().phase()).isIn(PartitionPhase.BROKEN_MESSAGE,
                PartitionPhase.RUNNING);
        assertThat(node.ledger(group, topic, 0).nextOffset()).isEqualTo(1);
        // An operator moves on.
        table.seek(topic, 0, 2);
        await(() -> store.rowCount() >= 4);
        assertExactlyOnce();
        await(() -> node.ledger(group, topic, 0).counters().equals(new Counters(3, 2, 0, 0, 0, 1)));
        assertThat(node.ledger(group, topic, 0).gaps()).singleElement()
                .satisfies(gap -> assertThat(gap.reason()).isEqualTo("SEEK: moved from 1 to 2"));
    }

    @Test
    void brokenMessagesArePassedOverAndCountedUpToTheLimit() throws Exception {
        broker.createTopic(topic, 1);
        for (int i = 0; i < 4; i++) {
            produceRaw(0, "{\"id\":" + i + "}");
            produceRaw(0, i < 3 ? "broken" : null);
        }
        KafkaTableConsumer table = node.table("queue", broker.bootstrap(), topic, group,
                Map.of("kafka_flush_interval_ms", "300", "kafka_skip_broken_messages", "3"), Map.of());
        table.start();
        await(() -> store.rowCount() >= 4);
        await(() -> node.ledger(group, topic, 0).nextOffset() == 8);
        assertThat(node.ledger(group, topic, 0).counters()).isEqualTo(new Counters(8, 4, 1, 3, 0, 0));
    }

    @Test
    void streamModeStoresABrokenMessageWithItsError() throws Exception {
        broker.createTopic(topic, 1);
        node.sink().columns = Set.of("_topic", "_partition", "_offset", "_error", "_raw_message");
        produceRaw(0, "{\"id\":1}");
        produceRaw(0, "broken");
        KafkaTableConsumer table = node.table("queue", broker.bootstrap(), topic, group,
                Map.of("kafka_flush_interval_ms", "300", "kafka_handle_error_mode", "stream"), Map.of());
        table.start();
        await(() -> store.rowCount() >= 2);
        Block block = store.blocks().getFirst();
        assertThat(((StringColumn) block.column("_raw_message")).stringAt(0)).isEmpty();
        assertThat(((StringColumn) block.column("_raw_message")).stringAt(1)).isEqualTo("broken");
        assertThat(((StringColumn) block.column("_error")).stringAt(1)).startsWith("Cannot parse input");
        await(() -> table.status().getFirst().counts().errorRows() == 1);
    }

    @Test
    void aMessageOf16MebibytesIsStored() throws Exception {
        String big = "big" + topic;
        try (Admin admin = broker.admin()) {
            admin.createTopics(
                    List.of(new NewTopic(big, 1, (short) 1).configs(Map.of("max.message.bytes", "20000000"))))
                    .all()
                    .get();
        }
        byte[] value = ("{\"id\":1,\"name\":\"" + "x".repeat(16 << 20) + "\"}").getBytes(StandardCharsets.UTF_8);
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of("buffer.memory", 64L << 20))) {
            producer.send(new ProducerRecord<>(big, 0, "k", value)).get();
        }
        node.table("queue", broker.bootstrap(), big, group, FAST, Map.of()).start();
        await(() -> store.rowCount() >= 1);
        assertThat(((StringColumn) store.blocks().getFirst().column("name")).lengthAt(0)).isEqualTo(16 << 20);
    }

    @Test
    void whatIsInsertedIntoAKafkaTableCanBeConsumed() throws Exception {
        broker.createTopic(topic, 3);
        node.sink().columns = Set.of("_topic", "_partition", "_offset", "_key", "_timestamp_ms");
        Schema schema = new Schema(List.of(new Field("id", NumberType.UINT64), new Field("_key", StringType.STRING)));
        KafkaTableSettings settings = KafkaTableSettings.parse(
                List.of(SettingValue.string(broker.bootstrap()), SettingValue.string(topic), SettingValue.string(group),
                        SettingValue.string("JSONEachRow")),
                Map.of("kafka_compression_codec", SettingValue.string("zstd")),
                KafkaTableSettings.SessionDefaults.CLICKHOUSE);
        BlockBuilder rows = new BlockBuilder(schema, 100);
        for (int i = 0; i < 100; i++) {
            ((LongColumnBuilder) rows.column(0)).append(i);
            ((StringColumnBuilder) rows.column(1)).append("key" + i % 5);
        }
        try (KafkaTableProducer producer = new KafkaTableProducer(settings,
                new KafkaClientConfig(KafkaSection.EMPTY, settings), schema, FormatSettings.defaults(ZoneOffset.UTC),
                "test")) {
            KafkaInsert insert = producer.begin();
            insert.write(rows.build());
            assertThat(insert.finish()).isEqualTo(100);
        }
        node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of()).start();
        await(() -> store.rowCount() >= 100);
        Map<String, Set<Long>> partitionsOfKeys = new TreeMap<>();
        Set<Long> ids = new TreeSet<>();
        for (Block block : store.blocks()) {
            for (int i = 0; i < block.rowCount(); i++) {
                ids.add(((LongColumn) block.column("id")).valueAt(i));
                partitionsOfKeys
                        .computeIfAbsent(((StringColumn) block.column("_key")).stringAt(i), k -> new TreeSet<>())
                        .add(((LongColumn) block.column("_partition")).valueAt(i));
                assertThat(block.column("_timestamp_ms").isNull(i)).isFalse();
            }
        }
        assertThat(ids).hasSize(100);
        assertThat(partitionsOfKeys).hasSize(5).allSatisfy((key, in) -> assertThat(in).hasSize(1));
    }

    @Test
    void anInsertIntoAMissingTopicNamesIt() throws Exception {
        KafkaTableSettings settings = KafkaTableSettings.parse(
                List.of(SettingValue.string(broker.bootstrap()), SettingValue.string("nosuchtopic"),
                        SettingValue.string(group), SettingValue.string("JSONEachRow")),
                Map.of(), KafkaTableSettings.SessionDefaults.CLICKHOUSE);
        KafkaSection section = new KafkaSection(KafkaSection.Level.EMPTY, KafkaSection.Level.EMPTY,
                new KafkaSection.Level(Map.of("max_block_ms", "300"), List.of()));
        Schema schema = new Schema(List.of(new Field("id", NumberType.UINT64)));
        try (KafkaTableProducer producer = new KafkaTableProducer(settings, new KafkaClientConfig(section, settings),
                schema,
                FormatSettings.defaults(ZoneOffset.UTC), "test")) {
            assertThatThrownBy(producer::begin).isInstanceOfSatisfying(UserException.class,
                    e -> assertThat(e.code()).isEqualTo(ErrorCode.BAD_ARGUMENTS)).hasMessageContaining("nosuchtopic");
        }
    }

    @Test
    void aDirectSelectReadsFromWhereTheGroupStandsAndMovesNothing() throws Exception {
        broker.createTopic(topic, 3);
        assertThat(select(Map.of())).isEmpty();
        produce(3, 0, 20_000);
        assertThat(select(Map.of()).stream().sorted().toList()).isEqualTo(produced.stream().sorted().toList());
        assertThat(select(Map.of())).hasSize(20_000);
        KafkaTableConsumer table = node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of());
        table.start();
        await(() -> store.rowCount() >= 20_000);
        table.stop(WAIT, Departure.LEAVE);
        produce(3, 20_000, 5);
        assertThat(select(Map.of())).hasSize(5);
        produceRaw(0, "broken");
        assertThatThrownBy(() -> select(Map.of())).isInstanceOf(UserException.class)
                .hasMessageContaining("while parsing Kafka message (topic: " + topic);
        assertThat(select(Map.of("kafka_skip_broken_messages", SettingValue.number(1)))).hasSize(5);
        assertThat(select(Map.of("kafka_handle_error_mode", SettingValue.string("stream")))).hasSize(6);
    }

    @Test
    void aDirectSelectFailsInEveryErrorModeWhileItsDecoderIsUnavailable() throws Exception {
        broker.createTopic(topic, 1);
        produce(1, 0, 1);
        RegistryDecoder decoder = new RegistryDecoder();
        decoder.isAwayFor = _ -> true;
        for (KafkaTableSettings parsed : List.of(parsed(Map.of()),
                parsed(Map.of("kafka_skip_broken_messages", SettingValue.number(1))),
                parsed(Map.of("kafka_handle_error_mode", SettingValue.string("stream"))))) {
            try (KafkaTableReader reader = KafkaTableReader.open(parsed,
                    new KafkaClientConfig(KafkaSection.EMPTY, parsed), "queue", TestNode.SCHEMA, Set.of("id"),
                    new RecordDecoder(decoder, 0, List.of(), new ChangedTimes(), new UnknownFields()), node.ledgers(),
                    WAIT)) {
                assertThatThrownBy(reader::next)
                        .isInstanceOfSatisfying(UserException.class,
                                e -> assertThat(e.code()).isEqualTo(ErrorCode.NETWORK_ERROR))
                        .hasMessageContainingAll(topic, "offset: 0", RegistryDecoder.WHY);
            }
        }
    }

    private KafkaTableSettings parsed(Map<String, SettingValue> settings) {
        return KafkaTableSettings.parse(List.of(SettingValue.string(broker.bootstrap()), SettingValue.string(topic),
                SettingValue.string(group), SettingValue.string("JSONEachRow")), settings,
                KafkaTableSettings.SessionDefaults.CLICKHOUSE);
    }

    private List<String> select(Map<String, SettingValue> settings) {
        KafkaTableSettings parsed = parsed(settings);
        List<String> found = new ArrayList<>();
        try (KafkaTableReader reader = KafkaTableReader.open(parsed, new KafkaClientConfig(KafkaSection.EMPTY, parsed),
                "queue", TestNode.SCHEMA, Set.of("id", "_partition", "_offset"),
                FormatSettings.defaults(ZoneOffset.UTC),
                node.ledgers(), WAIT)) {
            for (Block block = reader.next(); block != null; block = reader.next()) {
                for (int i = 0; i < block.rowCount(); i++) {
                    found.add(topic + "-" + ((LongColumn) block.column("_partition")).valueAt(i) + "@"
                            + ((LongColumn) block.column("_offset")).valueAt(i));
                }
            }
        }
        return found;
    }
}
