package io.millrace.jmh.cluster;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.compare.ClickHouse;
import io.millrace.jmh.measure.FirstSendFailure;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.measure.Wait;
import io.millrace.jmh.workload.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run mirror}. See {@code jmh/README.md}. Owned by one thread. */
public final class MirrorCost {
    private static final int PARTITIONS = 4;
    private static final int LARGE_BYTES = 3000;
    private static final Duration DEADLINE = Duration.ofMinutes(30);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final String TOTALS = "SELECT count(), sum(qty), toInt64(sum(total) * 100), sum(length(note)) FROM ";

    @Command(name = "./jmh/run mirror", description = """
            One node mirrors Debezium's changes of a table of orders, and ClickHouse extracts the same messages with a view.
            Then the node reads updates with and without placeholders, and mirrors a database of many tables.
            """)
    private static final class Options {
        @Option(names = "--count", paramLabel = "N", description = "changes in each backlog")
        @Within(least = 1000, most = 100_000_000)
        long count = 3_000_000;
        @Option(names = "--tables", paramLabel = "N", description = "in the database; 0 leaves that out")
        @Within(least = 0, most = 10_000)
        int tableCount = 500;
        @Mixin
        final NodeOptions node = new NodeOptions(new HeapSize(1024));
    }

    private final FreshNode node;
    private final NodeSql sql;
    private final String bootstrap;
    private final KafkaProducer<byte[], byte[]> producer;
    private final FirstSendFailure failure = new FirstSendFailure();
    private final SplittableRandom random = new SplittableRandom(1);
    private final Verdicts verdicts = new Verdicts();
    private final Map<String, Long> sentByTopic = new HashMap<>();
    private long changeCount;

    private MirrorCost(FreshNode node, NodeSql sql, String bootstrap, KafkaProducer<byte[], byte[]> producer) {
        this.node = node;
        this.sql = sql;
        this.bootstrap = bootstrap;
        this.producer = producer;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, MirrorCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            ClickHouse clickHouse = ClickHouse.installed(System.err::println, teardown);
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            try (NodeSql sql = new NodeSql(node.http());
                    KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                            Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, services.bootstrap(),
                                    ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1, // as Connect's producers
                                    ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4"),
                            new ByteArraySerializer(), new ByteArraySerializer())) {
                MirrorCost cost = new MirrorCost(node, sql, services.bootstrap(), producer);
                MeasuredProcess other = teardown.add(clickHouse.startAnswering(scratch.sub("clickhouse")));
                cost.compare(options.count, other);
                teardown.close(other);
                cost.measureLargeValues(options.count / 30);
                if (options.tableCount > 0) {
                    cost.mirrorDatabase(options.tableCount);
                }
                return cost.verdicts.print();
            }
        }
    }

    /** Another table, and the first backlog of this one, warm the node up. */
    private void compare(long count, MeasuredProcess clickHouse) throws IOException, InterruptedException {
        createMirror("warm");
        send("warm", count, 'c', number -> number, () -> "note " + random.nextInt(1000));
        verdicts.add("rows for each CPU second in the node's first backlog", (long) read("warm", count));
        send("warm", count / 2, 'u', _ -> random.nextLong(count), () -> OrderChanges.PLACEHOLDER);
        var _ = read("warm", count / 2);
        sql.run("DROP TABLE warm_mv, warm_queue, warm SYNC");

        createMirror("orders");
        send("orders", count / 2, 'c', number -> number, () -> "note " + random.nextInt(1000));
        var _ = read("orders", count / 2);
        send("orders", count, 'c', number -> count / 2 + number, () -> "note " + random.nextInt(1000));
        // A pass takes seconds and ClickHouse takes minutes, in which the speed of a virtual machine drifts.
        List<Double> rates = new ArrayList<>(List.of(read("orders", count), readAgain("orders")));
        double otherRate = readWithClickHouse(clickHouse, 1 + count / 2 + count);
        rates.addAll(List.of(readAgain("orders"), readAgain("orders")));
        double rate = Spread.of(rates).median();
        verdicts.add("rows for each CPU second", (long) rate);
        verdicts.add("the same of ClickHouse", (long) otherRate);
        verdicts.atLeast("the one by the other", rate / otherRate, 10);
        send("orders", count, 'u', _ -> random.nextLong(count), () -> OrderChanges.PLACEHOLDER);
        verdicts.atLeast("rate of random updates with a look-up, by that rate", read("orders", count) / rate, 1 / 3.0);
    }

    private void measureLargeValues(long count) throws IOException, InterruptedException {
        Supplier<String> large = () -> {
            byte[] bytes = new byte[LARGE_BYTES / 2];
            random.nextBytes(bytes);
            return HexFormat.of().formatHex(bytes);
        };
        createMirror("documents");
        send("documents", count, 'c', number -> number, large);
        double rate = read("documents", count);
        send("documents", count, 'u', _ -> random.nextLong(count), () -> OrderChanges.PLACEHOLDER);
        verdicts.atLeast("values of 3 KB: rate with a look-up, by that of changes that have them",
                read("documents", count) / rate, 1 / 3.0);
    }

    /** With one row, whose key no later change has. It is paused. */
    private void createMirror(String topic) throws IOException, InterruptedException {
        Topics.ensure(bootstrap, topic, PARTITIONS);
        send(topic, 1, 'c', _ -> -1, () -> "");
        for (String statement : sql.run("SELECT hex(value) FROM proposePipeline('" + bootstrap + "', '" + topic
                + "', kafka_paused = 1) WHERE kind = 'statement'").lines().toList()) {
            sql.run(new String(HexFormat.of().parseHex(statement), StandardCharsets.UTF_8));
        }
    }

    private void send(String topic, long count, char operation, LongUnaryOperator ids, Supplier<String> notes) {
        for (long i = 0; i < count; i++) {
            long id = ids.applyAsLong(i);
            var _ = producer.send(new ProducerRecord<>(topic, OrderChanges.key(id),
                    OrderChanges.value(changeCount++, operation, id, notes.get())), failure);
        }
        sentByTopic.merge(topic, count, Long::sum);
        producer.flush();
        failure.throwIfAny(bootstrap);
    }

    /** From the start of the topic, into an empty table. */
    private double readAgain(String topic) throws IOException, InterruptedException {
        sql.run("TRUNCATE TABLE " + topic);
        sql.run("SYSTEM SEEK " + topic + "_queue TO EARLIEST");
        long count = Objects.requireNonNull(sentByTopic.get(topic));
        double rate = read(topic, count);
        if (sql.numbers("SELECT count() FROM " + topic).getFirst() != count) {
            throw new CommandException(topic + " does not have its " + count + " rows again");
        }
        return rate;
    }

    /** Rows for each CPU second, until all that was sent is stored. */
    private double read(String topic, long count) throws IOException, InterruptedException {
        node.awaitIdle(DEADLINE);
        double before = node.usage().cpuSeconds();
        sql.run("SYSTEM START " + topic + "_queue");
        Wait.until(topic + " is read", DEADLINE, PAUSE, () -> {
            node.demandAlive();
            return sql.numbers("SELECT sum(next_offset) FROM system.kafka_ledger WHERE table = '" + topic + "_queue'")
                    .getFirst()
                    .equals(sentByTopic.get(topic));
        });
        double rate = count / (node.usage().cpuSeconds() - before);
        sql.run("SYSTEM PAUSE " + topic + "_queue");
        if (sql.numbers("SELECT count() FROM " + topic + " WHERE id >= 0 AND (empty(note) OR note IS NULL OR note = '"
                + OrderChanges.PLACEHOLDER + "')").getFirst()
                + sql.numbers("SELECT count() FROM system.dead_letter_queue").getFirst() > 0) {
            throw new CommandException(topic + " has lost values");
        }
        System.err.println(topic + ": " + Numbers.whole(rate) + " rows for each CPU second");
        return rate;
    }

    /** One JSONExtract of a tuple reads each message once. */
    private double readWithClickHouse(MeasuredProcess process, long count) throws IOException, InterruptedException {
        process.ask(
                "CREATE TABLE orders (id Int64, customer String, qty Int32, total Decimal(10, 2), note Nullable(String),"
                        + " placed_at DateTime64(6, 'UTC'), day Nullable(Date32), paid Bool, version UInt64, deleted UInt8)"
                        + " ENGINE = ReplacingMergeTree(version, deleted) ORDER BY id");
        process.ask(Workload.createQueue("queue", List.of("message String"), bootstrap, "orders", "clickhouse",
                "JSONAsString",
                List.of("kafka_flush_interval_ms = 1000")));
        double before = process.usage().cpuSeconds();
        process.ask(
                """
                CREATE MATERIALIZED VIEW view TO orders AS WITH JSONExtract(message, 'payload', 'Tuple(before Tuple(id Int64), \
                after Tuple(id Int64, customer String, qty Int32, total String, note Nullable(String), placed_at String, \
                day Nullable(Int32), paid Bool), source Tuple(lsn UInt64), op String)') AS change, base64Decode(change.after.total) AS digits \
                SELECT if(change.op = 'd', change.before.id, change.after.id) AS id, change.after.customer AS customer, change.after.qty AS qty, \
                toDecimal64(reinterpretAsInt64(concat(reverse(digits), repeat(if(digits >= unhex('80'), unhex('FF'), unhex('00')), 8))), 2) / 100 AS total, \
                change.after.note AS note, parseDateTime64BestEffort(change.after.placed_at, 6, 'UTC') AS placed_at, \
                toDate32(change.after.day) AS day, change.after.paid AS paid, change.source.lsn AS version, change.op = 'd' AS deleted FROM queue""");
        Wait.until("ClickHouse has all rows", DEADLINE, PAUSE,
                () -> Long.parseLong(process.ask("SELECT count() FROM orders")) >= count);
        double rate = count / (process.usage().cpuSeconds() - before);
        System.err.println("ClickHouse: " + Numbers.whole(rate) + " rows for each CPU second");
        String theirs = process.ask(TOTALS + "orders");
        if (!theirs.equals(sql.run(TOTALS + "orders").strip())) {
            throw new CommandException("ClickHouse has the totals " + theirs + ", and the node has others");
        }
        return rate;
    }

    private void mirrorDatabase(int tableCount) throws IOException, InterruptedException {
        System.err.println("creating " + tableCount + " topics");
        List<String> topics = IntStream.range(0, tableCount).mapToObj(i -> "shop.public.t" + i).toList();
        try (Admin admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap))) {
            var _ = admin.createTopics(topics.stream().map(topic -> new NewTopic(topic, 1, (short) 1)).toList())
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        }
        for (String topic : topics) {
            for (int id = 0; id < 100; id++) {
                var _ = producer.send(
                        new ProducerRecord<>(topic, OrderChanges.key(id), OrderChanges.snapshotRow(changeCount++, id,
                                id == 0 ? "first_in_data_collection" : id == 99 ? "last_in_data_collection" : "true")),
                        failure);
            }
        }
        producer.flush();
        failure.throwIfAny(bootstrap);
        long startNs = System.nanoTime();
        sql.run("CREATE DATABASE shop ENGINE = Debezium('" + bootstrap + "', 'shop.public.*')");
        awaitDatabase(100L * tableCount);
        verdicts.add("seconds until " + tableCount + " tables have their rows",
                (System.nanoTime() - startNs) / 1_000_000_000);
        topics.forEach(topic -> send(topic, 100, 'u', number -> number, () -> OrderChanges.PLACEHOLDER));
        awaitDatabase(200L * tableCount);
        verdicts.atMost("megabytes of heap in use after updates of all", (double) (node.liveHeapBytes() >> 20), 1024);
    }

    private void awaitDatabase(long messageCount) throws IOException, InterruptedException {
        Wait.until("the database is mirrored", DEADLINE, Duration.ofSeconds(2), () -> {
            node.demandAlive();
            return sql.numbers("SELECT ifNull(sum(inserted), 0) FROM system.kafka_pipelines WHERE database = 'shop'")
                    .getFirst() == messageCount;
        });
    }
}
