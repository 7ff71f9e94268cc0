package io.millrace.clustertests.oracle;

import io.millrace.clustertests.process.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Topics, as an administrator sees them. */
public final class Topics {
    private static final int TIMEOUT_S = 60;

    private Topics() {}

    /** Creates a topic with messages of up to 32 MB, and waits until a producer may begin. */
    public static void create(String bootstrap, String topic, int partitions)
            throws InterruptedException, ExecutionException, TimeoutException {
        create(bootstrap, topic, partitions, Map.of());
    }

    /** The same with more settings. */
    public static void create(String bootstrap, String topic, int partitions, Map<String, String> settings)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<String, String> all = new HashMap<>(settings);
        all.put("max.message.bytes", Integer.toString(32 << 20));
        try (Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap))) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)
                    .configs(all)))
                    .all()
                    .get(TIMEOUT_S, TimeUnit.SECONDS);
            // Metadata names leaders before they serve. A producer may then have its second batch taken as the partition's first,
            // after which the real first is refused as out of order until it expires.
            Await.until("the leaders of " + topic + " serve", Duration.ofSeconds(TIMEOUT_S),
                    () -> !endOffsets(admin, topic, partitions).isEmpty());
        }
    }

    /** Deletes the messages below these offsets, which are by partition. */
    public static void deleteBelow(String bootstrap, String topic, List<Long> offsets)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
        for (int partition = 0; partition < offsets.size(); partition++) {
            all.put(new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(offsets.get(partition)));
        }
        try (Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap))) {
            admin.deleteRecords(all).all().get(TIMEOUT_S, TimeUnit.SECONDS);
        }
    }

    /** By partition, the offset after the last message. */
    public static Map<Integer, Long> endOffsets(String bootstrap, String topic)
            throws InterruptedException, ExecutionException, TimeoutException {
        try (Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap))) {
            int count = admin.describeTopics(List.of(topic))
                    .allTopicNames()
                    .get(TIMEOUT_S, TimeUnit.SECONDS)
                    .get(topic)
                    .partitions()
                    .size();
            return endOffsets(admin, topic, count);
        }
    }

    private static Map<Integer, Long> endOffsets(Admin admin, String topic, int partitions)
            throws InterruptedException, ExecutionException, TimeoutException {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        for (int i = 0; i < partitions; i++) {
            asked.put(new TopicPartition(topic, i), OffsetSpec.latest());
        }
        Map<Integer, Long> ends = new TreeMap<>();
        admin.listOffsets(asked)
                .all()
                .get(TIMEOUT_S, TimeUnit.SECONDS)
                .forEach((partition, end) -> ends.put(partition.partition(), end.offset()));
        return ends;
    }

    /** The offsets of all messages of partition 0, as a consumer without a group sees them. */
    public static List<Long> offsets(String bootstrap, String topic) {
        List<Long> offsets = new ArrayList<>();
        read(Map.of(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap), topic, record -> offsets.add(record.offset()));
        return offsets;
    }

    /** Compares the committed messages of partition 0 with a record. Each is a TabSeparated row of partition, offset, sequence and body. */
    public static TableComparison compare(String bootstrap, String topic, ProducerRecordBook registry)
            throws IOException {
        ByteArrayOutputStream rows = new ByteArrayOutputStream();
        read(Map.of(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap, ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                "read_committed"), topic, record -> rows.writeBytes(record.value()));
        return TableComparison.of(new ByteArrayInputStream(rows.toByteArray()), true, registry);
    }

    /** The committed messages of a topic with one partition. */
    public static List<String> committedValues(String bootstrap, String topic) {
        List<String> values = new ArrayList<>();
        read(Map.of(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap, ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                "read_committed"), topic, record -> values.add(new String(record.value(), StandardCharsets.UTF_8)));
        return values;
    }

    private static void read(Map<String, Object> settings, String topic,
            Consumer<ConsumerRecord<byte[], byte[]>> reader) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(reader);
            }
        }
    }
}
