package io.millrace.server.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.ingest.consume.OldBroker;
import io.millrace.server.main.DoctorRun;
import io.millrace.server.main.TestNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node cannot tell a topic from an earlier one of its name if the brokers give no ids, so the doctor must say that. */
final class TopicWithoutIdIT {

    @Test
    void theDoctorNamesTheTopic(@TempDir Path dir) throws Exception {
        try (OldBroker old = new OldBroker();
                EmbeddedBroker broker = new EmbeddedBroker(
                        Map.of("advertised.listeners", "PLAINTEXT://localhost:" + old.port()));
                TestNode node = TestNode.alone(dir.resolve("data"), "")) {
            old.startBefore(broker);
            broker.createTopic("events", 1);
            try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
                var _ = producer.send(new ProducerRecord<>("events", "7".getBytes(StandardCharsets.UTF_8))).get();
            }
            old.become(OldBroker.BEFORE_2_8);
            node.run(
                    "CREATE TABLE queue (n UInt8) ENGINE = Kafka('localhost:" + old.port() + "', 'events', 'g', 'CSV')",
                    "CREATE MATERIALIZED VIEW v ORDER BY n AS SELECT n FROM queue");
            node.await("SELECT sum(consumed) FROM system.kafka_ledger", "1");

            assertThat(DoctorRun.report(node, "default").replaceAll("\\s+", " "))
                    .contains("The brokers give no id for the topics events.");
        }
    }
}
