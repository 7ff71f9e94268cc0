package io.millrace.jmh.many;

import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.deploy.cli.CommandException;
import io.millrace.jmh.measure.FirstSendFailure;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Pipelines on one node. Each has a topic, a group, a Kafka table, a view and a MergeTree table. Owned by one thread. */
final class Pipelines implements AutoCloseable {
    private static final List<String> COLUMNS = List.of("id UInt64", "payload String");
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final String bootstrap;
    private final FreshNode node;
    private final NodeSql sql;
    private final KafkaProducer<byte[], byte[]> producer;
    private final FirstSendFailure failure = new FirstSendFailure();
    private final Map<String, Long> sent = new HashMap<>();
    private final int payloadBytes;
    private final Random random = new Random(1);

    Pipelines(String bootstrap, FreshNode node, int payloadBytes) {
        this.bootstrap = bootstrap;
        this.node = node;
        this.payloadBytes = payloadBytes;
        this.sql = new NodeSql(node.http());
        this.producer = new KafkaProducer<>(
                Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap, ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
                        payloadBytes + (1 << 20), ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1),
                new ByteArraySerializer(), new ByteArraySerializer());
    }

    void createTopics(List<String> names, int partitions) throws InterruptedException {
        try (Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap))) {
            for (List<String> some : names.stream().gather(Gatherers.windowFixed(100)).toList()) {
                admin.createTopics(some.stream().map(name -> new NewTopic(name, partitions, (short) 1)).toList())
                        .all()
                        .get();
                var _ = producer.partitionsFor(some.getLast()); // waits for the broker
            }
        } catch (ExecutionException e) {
            throw new CommandException("the topics cannot be created: " + e.getMessage(), e);
        }
    }

    void createTables(String name) throws IOException, InterruptedException {
        sql.run("CREATE TABLE " + name + " (" + String.join(", ", COLUMNS) + ") ENGINE = MergeTree ORDER BY id");
        sql.run(Workload.createQueue(name + "_queue", COLUMNS, bootstrap, name, name, "JSONEachRow",
                List.of()));
        sql.run(Workload.createView(name + "_mv", name, name + "_queue"));
    }

    /** Sends messages with the next ids and random text, to the partitions in turn. */
    void send(String name, int count, int partitions) {
        byte[] noise = new byte[payloadBytes];
        for (int i = 0; i < count; i++) {
            long id = sent.merge(name, 1L, Long::sum);
            random.nextBytes(noise);
            String message = "{\"id\":" + id + ",\"payload\":\""
                    + Base64.getEncoder().encodeToString(noise).substring(0, payloadBytes) + "\"}";
            var _ = producer.send(
                    new ProducerRecord<>(name, i % partitions, null, message.getBytes(StandardCharsets.UTF_8)),
                    failure);
        }
    }

    void flush() {
        producer.flush();
        failure.throwIfAny(bootstrap);
    }

    void awaitRows(String name, Duration pause) throws IOException, InterruptedException {
        flush();
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        while (sql.numbers("SELECT count() FROM " + name).getFirst() < sent.getOrDefault(name, 0L)) {
            if (!Retry.every(pause).pauseInterruptibly(deadline)) {
                throw new CommandException("rows of " + name + " are missing; the end of the log:\n" + node.explain());
            }
        }
    }

    /** One query for all. */
    List<Long> rowCounts(List<String> names) throws IOException, InterruptedException {
        return sql.numbers(names.stream()
                .map(name -> "(SELECT count() FROM " + name + ")")
                .collect(Collectors.joining(", ", "SELECT ", "")));
    }

    long partCount() throws IOException, InterruptedException {
        return sql.numbers("SELECT count() FROM system.parts WHERE active").getFirst();
    }

    long insertedPartCount() throws IOException, InterruptedException {
        return sql.numbers(NodeSql.INSERTED_PARTS).getFirst();
    }

    /** Returns the number of rows. @throws CommandException unless each message is there once and whole */
    long checkRows(String name) throws IOException, InterruptedException {
        long count = sent.getOrDefault(name, 0L);
        List<Long> expected = List.of(count, count, count, count * payloadBytes);
        List<Long> found = sql.numbers("SELECT count(), uniqExact(id), max(id), sum(length(payload)) FROM " + name);
        if (!found.equals(expected)) {
            throw new CommandException(
                    "rows, ids, last id and bytes of " + name + " are " + found + ", expected " + expected);
        }
        return count;
    }

    @Override
    public void close() {
        sql.close();
        producer.close(Duration.ZERO);
    }
}
