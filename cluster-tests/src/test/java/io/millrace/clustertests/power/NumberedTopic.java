package io.millrace.clustertests.power;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.clustertests.oracle.RecordingProducer;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** A topic with the numbers from 1 on, and the pipeline that stores them. Used by one thread at a time. */
final class NumberedTopic implements AutoCloseable {
    private static final String TOPIC = "numbers";

    private final SqlClient sql;
    private final KafkaProducer<String, String> producer;
    private long lastNumber;

    NumberedTopic(String bootstrap, SqlClient sql) {
        this.sql = sql;
        producer = new KafkaProducer<>(RecordingProducer.settings(bootstrap), new StringSerializer(),
                new StringSerializer());
    }

    void create(String bootstrap) throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Topics.create(bootstrap, TOPIC, 2);
        sql.run("CREATE DATABASE stream");
        sql.run("CREATE TABLE stream.queue (n UInt64) ENGINE = Kafka('{broker}', '" + TOPIC + "', 'power', 'CSV')"
                + " SETTINGS kafka_flush_interval_ms = 100");
        sql.run("CREATE TABLE stream.numbers (n UInt64) ENGINE = MergeTree ORDER BY n");
        sql.run("CREATE MATERIALIZED VIEW stream.to_numbers TO stream.numbers AS SELECT n FROM stream.queue");
    }

    /** Returns when the broker has acknowledged the next number. */
    void produce() throws InterruptedException {
        String number = Long.toString(++lastNumber);
        try {
            producer.send(new ProducerRecord<>(TOPIC, number, number)).get();
        } catch (ExecutionException refused) {
            throw new AssertionError("the broker has not taken message " + number, refused);
        }
    }

    /** Waits until the node consumes again and has every number, and checks that it has none twice. */
    void check() throws IOException, InterruptedException {
        produce();
        Await.untilRight("the node has all " + lastNumber + " messages", Cluster.START_TIMEOUT,
                () -> sql.number("SELECT uniqExact(n) FROM stream.numbers") == lastNumber);
        assertEquals(List.of(), sql.rows("SELECT n FROM stream.numbers GROUP BY n HAVING count() > 1"),
                "messages that are stored twice");
    }

    @Override
    public void close() {
        producer.close();
    }
}
