package io.millrace.clustertests.manual;

import io.millrace.clustertests.oracle.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** What the pages about moving to Millrace begin with: a topic that another consumer has read in part. */
record FormerConsumer(String topic, String group) {
    private static final int PARTITIONS = 3;
    private static final int END_OFFSET = 1000;
    private static final int COMMITTED_OFFSET = 600;
    private static final String MESSAGE = "{\"UserID\":1,\"Action\":\"view\",\"EventDate\":\"2025-08-18 09:00:00\"}";
    private static final Map<String, FormerConsumer> BY_PAGE = Map.of(
            "from-clickhouse.md", new FormerConsumer("visits", "clickhouse-visits"),
            "from-another-consumer.md", new FormerConsumer("actions", "old-loader"));

    /** A query for the rows that it has made of the messages before its offsets. */
    static final String STORED_ROWS = "SELECT toUInt64(1) AS UserID, toLowCardinality('view') AS Action,"
            + " toDateTime('2025-08-18 09:00:00') AS EventDate, toUInt64(number % " + PARTITIONS + ") AS partition,"
            + " intDiv(number, " + PARTITIONS + ") AS offset FROM numbers(" + PARTITIONS * COMMITTED_OFFSET + ")";

    /** Does nothing for a page that has no former consumer. */
    static void leaveTopicFor(String page, String bootstrap)
            throws ExecutionException, InterruptedException, TimeoutException {
        FormerConsumer consumer = BY_PAGE.get(page);
        if (consumer != null) {
            consumer.leaveTopic(bootstrap);
        }
    }

    private void leaveTopic(String bootstrap) throws ExecutionException, InterruptedException, TimeoutException {
        Topics.create(bootstrap, topic, PARTITIONS);
        Map<String, Object> connection = Map.of(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        try (Admin admin = Admin.create(connection);
                KafkaProducer<String, String> producer = new KafkaProducer<>(connection, new StringSerializer(),
                        new StringSerializer())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                for (int offset = 0; offset < END_OFFSET; offset++) {
                    sent.add(producer.send(new ProducerRecord<>(topic, partition, "", MESSAGE)));
                }
                offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(COMMITTED_OFFSET));
            }
            for (Future<RecordMetadata> message : sent) {
                message.get();
            }
            admin.alterConsumerGroupOffsets(group, offsets).all().get();
        }
    }
}
