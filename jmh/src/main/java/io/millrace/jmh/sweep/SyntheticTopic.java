package io.millrace.jmh.sweep;

import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.FirstSendFailure;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Fills a topic with rows of a chosen shape. */
final class SyntheticTopic {
    private SyntheticTopic() {}

    /** @return the sum of the messages' sizes */
    static long fill(String bootstrap, String topic, int partitions, SyntheticRows rows, long count)
            throws InterruptedException {
        Topics.ensure(bootstrap, topic, partitions);
        Map<String, Object> settings = Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap,
                ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true, ProducerConfig.ACKS_CONFIG, "all",
                ProducerConfig.LINGER_MS_CONFIG, 5, ProducerConfig.BATCH_SIZE_CONFIG, 256 << 10,
                ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 8 << 20, ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4");
        FirstSendFailure failure = new FirstSendFailure();
        long bytes = 0;
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(settings, new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (long i = 0; i < count && !failure.hasHappened(); i++) {
                byte[] body = rows.message(i);
                bytes += body.length;
                var _ = producer.send(new ProducerRecord<>(topic, (int) (i % partitions), null, body),
                        failure);
            }
            producer.flush();
        }
        failure.throwIfAny(bootstrap);
        return bytes;
    }
}
