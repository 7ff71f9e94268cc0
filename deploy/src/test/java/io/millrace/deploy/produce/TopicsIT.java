package io.millrace.deploy.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.deploy.local.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class TopicsIT {
    @TempDir
    private Path directory;

    @Test
    void aTopicIsTakenAsItIsAndMadeByWhoFirstWritesToIt() throws Exception {
        try (LocalCluster cluster = LocalCluster.in(directory)
                .nodes(0)
                .brokerSettings(List.of("auto.create.topics.enable=true"))
                .build()) {
            cluster.startServices(step -> {
            });
            assertThat(Topics.find(cluster.bootstrap(), "t", 3)).isEqualTo(new Topics.Found(3, true));
            assertThat(Topics.find(cluster.bootstrap(), "t", 5)).isEqualTo(new Topics.Found(3, false));
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", cluster.bootstrap()), new StringSerializer(), new StringSerializer())) {
                assertThat(
                        producer.send(new ProducerRecord<>("nobody-made-it", "x")).get(60, TimeUnit.SECONDS).offset())
                        .isZero();
            }
        }
    }
}
