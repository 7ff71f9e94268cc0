package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.produce.TopicTransactions;
import io.millrace.ingest.produce.TopicTransactions.Progress;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.values.column.LongColumn;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What an outbox relies on, with real brokers. */
final class TransactionsIT extends BrokerFixture {
    private static final Schema SCHEMA = new Schema(List.of(new Field("id", NumberType.UINT64)));

    private KafkaTableProducer producer(EmbeddedBroker on) throws Exception {
        on.createTopic(topic, 1);
        KafkaTableSettings settings = KafkaTableSettings.parse(
                Stream.of(on.bootstrap(), topic, group, "JSONEachRow").map(SettingValue::string).toList(),
                Map.of(), KafkaTableSettings.SessionDefaults.CLICKHOUSE);
        return new KafkaTableProducer(settings, new KafkaClientConfig(KafkaSection.EMPTY, settings), SCHEMA,
                FormatSettings.defaults(ZoneOffset.UTC), "test");
    }

    private static Block row(long id) {
        return new Block(SCHEMA, List.of(new LongColumn(new long[] {id}, 0, 1)), 1);
    }

    @Test
    void theNextWriterFencesTheLastOneAndFindsItsProgress() throws Exception {
        try (KafkaTableProducer producer = producer(broker)) {
            assertThat(producer.probeTransactions("probe")).isEmpty();
            try (TopicTransactions first = producer.openTransactions("id", 0)) {
                assertThat(first.readProgress()).isEmpty();
                first.send(producer.pack(row(1)));
                first.commit(new Progress(0, "first"));
                first.send(producer.pack(row(2)));
                try (TopicTransactions second = producer.openTransactions("id", 0)) {
                    assertThatThrownBy(() -> first.commit(new Progress(1, "late")))
                            .isInstanceOf(RetriableException.class);
                    assertThat(second.readProgress()).hasValue(new Progress(0, "first"));
                    second.send(producer.pack(row(3)));
                    second.commit(new Progress(1, "second"));
                }
            }
        }
        node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of()).start();
        await(() -> store.rowCount() >= 2);
        assertThat(store.blocks()
                .stream()
                .flatMapToLong(block -> LongStream.of(((LongColumn) block.column("id")).copyValues())))
                .containsExactly(1L, 3L);
    }

    @Test
    void aSingleBrokerWithKafkasDefaultsHasNoTransactions() throws Exception {
        try (EmbeddedBroker single = new EmbeddedBroker(Map.of("transaction.state.log.replication.factor", "3"));
                KafkaTableProducer producer = producer(single)) {
            assertThat(producer.probeTransactions("probe"))
                    .hasValue("transaction.state.log.replication.factor is 3, but the number of brokers is 1");
        }
    }
}
