package io.millrace.jmh.cluster;

import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Wait;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Flink keeps the result of {@link ShopChanges#QUERY} current in a topic, and this class reads it from there. Owned by one thread. */
final class FlinkRevenue implements AutoCloseable {
    private static final Pattern ORDERS = Pattern.compile("\"orders\":(\\d+)");

    private final MeasuredProcess process;
    private final KafkaConsumer<String, String> result;
    /** By the message's key, which has the country and the day. */
    private final Map<String, Long> ordersOfGroups = new HashMap<>();
    private long orderCount;
    private long probeCount;

    private FlinkRevenue(MeasuredProcess process, KafkaConsumer<String, String> result) {
        this.process = process;
        this.result = result;
    }

    /** Starts one process with the heap that the node has, and the memory for RocksDB that Flink's own configuration gives. */
    static FlinkRevenue start(ShopChanges shop, String bootstrap, Path scratch, Teardown teardown)
            throws IOException, InterruptedException {
        String classPath = PeerLibraries.fetch("jmh/flink/pom.xml", scratch, teardown) + File.pathSeparator
                + System.getProperty("java.class.path");
        var _ = Topics.ensure(bootstrap, shop.topic("revenue"), 1);
        List<String> command = new ArrayList<>(
                List.of(MeasuredProcess.java(), "-Xmx1g", "-XX:+UseG1GC", "-Djava.io.tmpdir=" + scratch,
                        "--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-opens=java.base/java.util=ALL-UNNAMED",
                        "-cp", classPath, FlinkMain.class.getName(),
                        "--parallelism.default=1", "--rest.bind-address=127.0.0.1", "--rest.bind-port=0",
                        "--restart-strategy.type=none",
                        "--state.backend.type=rocksdb", "--taskmanager.memory.managed.size=512m",
                        "--execution.checkpointing.interval=1min", "--execution.checkpointing.incremental=true",
                        "--execution.checkpointing.dir=" + scratch.resolve("checkpoints").toUri(),
                        "--table.exec.mini-batch.enabled=true", "--table.exec.mini-batch.allow-latency=1s",
                        "--table.exec.mini-batch.size=10000"));
        command.addAll(statements(shop, bootstrap));
        MeasuredProcess process = teardown
                .add(MeasuredProcess.startSilent("Flink", command, Map.of(), scratch.resolve("flink.log")));
        KafkaConsumer<String, String> result = new KafkaConsumer<>(
                Map.of(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap, ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                        "earliest"),
                new StringDeserializer(), new StringDeserializer());
        result.assign(List.of(new TopicPartition(shop.topic("revenue"), 0)));
        return new FlinkRevenue(process, result);
    }

    private static List<String> statements(ShopChanges shop, String bootstrap) {
        UnaryOperator<String> topic = table -> "'topic' = '" + shop.topic(table)
                + "', 'properties.bootstrap.servers' = '" + bootstrap + "'";
        BinaryOperator<String> log = (table, columns) -> "CREATE TABLE " + table + "_log (id BIGINT, " + columns
                + ", deleted INT, seen AS PROCTIME()) WITH ('connector' = 'kafka', "
                + topic.apply(table) + ", 'scan.startup.mode' = 'earliest-offset', 'format' = 'json')";
        UnaryOperator<String> latest = table -> "CREATE VIEW " + table
                + " AS SELECT * FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY id ORDER BY seen DESC) AS age FROM "
                + table + "_log) WHERE age = 1";
        return List.of(log.apply("orders", "customer_id BIGINT, created BIGINT, status STRING, total DECIMAL(12, 2)"),
                log.apply("customers", "country STRING"),
                latest.apply("orders"), latest.apply("customers"),
                "CREATE TABLE revenue (country STRING, `day` BIGINT, orders BIGINT, total DECIMAL(38, 2), largest DECIMAL(12, 2), PRIMARY KEY (country, `day`) NOT ENFORCED)"
                        + " WITH ('connector' = 'upsert-kafka', " + topic.apply("revenue")
                        + ", 'key.format' = 'json', 'value.format' = 'json')",
                "INSERT INTO revenue SELECT COALESCE(c.country, ''), COALESCE(o.created / 86400, 0), count(*), sum(o.total), max(o.total)"
                        + " FROM orders AS o LEFT JOIN customers AS c ON c.id = o.customer_id WHERE o.status <> 'cancelled' AND COALESCE(o.deleted, 0) = 0"
                        + " GROUP BY COALESCE(c.country, ''), COALESCE(o.created / 86400, 0)");
    }

    /** Waits until the result counts so many orders in their customers' countries. */
    void awaitOrders(long count) throws IOException, InterruptedException {
        Wait.until("Flink has read the history", Duration.ofHours(3), Duration.ofSeconds(5), () -> {
            read(Duration.ofSeconds(1));
            System.err.println("Flink counts " + Numbers.whole(orderCount) + " of " + Numbers.whole(count) + " orders");
            return orderCount == count;
        });
    }

    /** Returns how many orders the result counts in {@link ShopChanges#PROBE}. */
    long probeCount() throws IOException {
        read(Duration.ofMillis(5));
        return probeCount;
    }

    private void read(Duration firstWait) throws IOException {
        if (!process.isAlive()) {
            throw new CommandException("Flink has ended; the end of its log:\n" + process.explain());
        }
        for (var changes = result.poll(firstWait); !changes.isEmpty(); changes = result
                .poll(Duration.ofMillis(5))) {
            for (ConsumerRecord<String, String> change : changes) {
                Matcher orders = ORDERS.matcher(Objects.requireNonNullElse(change.value(), ""));
                long now = orders.find() ? Long.parseLong(orders.group(1)) : 0;
                long added = now - Objects.requireNonNullElse(ordersOfGroups.put(change.key(), now), 0L);
                orderCount += change.key().contains("\"country\":\"\"") ? 0 : added;
                probeCount += change.key().contains(ShopChanges.PROBE) ? added : 0;
            }
        }
    }

    ProcessUsage usage() throws IOException {
        return process.usage();
    }

    @Override
    public void close() {
        process.kill();
        result.close();
    }
}
