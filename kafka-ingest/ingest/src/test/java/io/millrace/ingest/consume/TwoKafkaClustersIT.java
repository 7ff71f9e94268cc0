package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.LedgerKey;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/** Two tables with equal group and topic names, of two Kafka clusters. */
@SuppressWarnings("FutureReturnValueIgnored") // sends are awaited by closing the producer
final class TwoKafkaClustersIT extends BrokerFixture {
    private final StoreSink.Store otherStore = new StoreSink.Store();

    private void produceTo(EmbeddedBroker to, int count) {
        try (KafkaProducer<String, byte[]> producer = to.producer(Map.of())) {
            for (int i = 0; i < count; i++) {
                producer.send(
                        new ProducerRecord<>(topic, 0, "k", LoopFixture.json(i).getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    @Test
    void equalNamesNeitherLoseNorRepeatAnything() throws Exception {
        try (EmbeddedBroker other = new EmbeddedBroker(Map.of());
                TestNode second = new TestNode("node2", zooKeeper, otherStore)) {
            broker.createTopic(topic, 1);
            other.createTopic(topic, 1);
            produceTo(broker, 150);
            produceTo(other, 80);
            node.table("queue", broker.bootstrap(), topic, group, FAST, Map.of()).start();
            second.table("queue2", other.bootstrap(), topic, group, FAST, Map.of()).start();
            await(() -> store.rowCount() >= 150 && otherStore.rowCount() >= 80);
            produceTo(broker, 10);
            produceTo(other, 10);
            await(() -> store.rowCount() >= 160 && otherStore.rowCount() >= 90);
            store.assertOnce(160);
            otherStore.assertOnce(90);
            LedgerKey first = new LedgerKey(group, topic, 0);
            assertThat(node.ledgers().read(first).orElseThrow().value().nextOffset()).isIn(160L, 90L);
        }
    }
}
