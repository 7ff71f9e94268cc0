package io.millrace.jmh.cluster;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.events.EventSource;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.FirstSendFailure;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.measure.Wait;
import io.millrace.jmh.workload.Workload;
import io.millrace.values.hash.IntHash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run repeats}. See {@code jmh/README.md}. Owned by one thread. */
public final class RepeatCost {
    private static final String TOPIC = "events";
    private static final int PARTITIONS = 8;
    private static final String DEDUPLICATING = "deduplicating";
    private static final String PLAIN = "plain";
    private static final String KEY_COLUMN = "event_id String";
    private static final int KEYS_IN_MESSAGE = 1000;
    private static final int REPEATED_ONE_IN = 100;
    /** A repeat comes at most so many messages after its first. */
    private static final int REPEAT_DISTANCE = 100_000;
    private static final int ROUNDS = 3;
    private static final Duration DEADLINE = Duration.ofMinutes(30);

    @Command(name = "./jmh/run repeats", description = """
            One node stores many keys with kafka_deduplicate_by. It is restarted, so it meets them as a new owner does.
            Then it reads backlogs of events, one in a hundred of them a repeat, with and without that setting.
            """)
    private static final class Options {
        @Option(names = "--keys", paramLabel = "N", description = "in the window before anything is measured")
        @Within(least = 1, most = 10_000_000_000L)
        long keyCount = 100_000_000;
        @Option(names = "--count", paramLabel = "N", description = "GitHub events in a backlog. One of small events has five times as many")
        @Within(least = 1000, most = 100_000_000)
        long count = 1_000_000;
        @Mixin
        final NodeOptions node = new NodeOptions(new HeapSize(512));
    }

    private final FreshNode node;
    private final NodeSql sql;
    private final String bootstrap;
    private final KafkaProducer<byte[], byte[]> producer;
    private final FirstSendFailure failure = new FirstSendFailure();
    private final SplittableRandom random = new SplittableRandom(1);
    private final Verdicts verdicts = new Verdicts();
    private long keyCount;
    private long messageCount;

    private RepeatCost(FreshNode node, NodeSql sql, String bootstrap, KafkaProducer<byte[], byte[]> producer) {
        this.node = node;
        this.sql = sql;
        this.bootstrap = bootstrap;
        this.producer = producer;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, RepeatCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            Topics.ensure(services.bootstrap(), TOPIC, PARTITIONS);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            try (NodeSql sql = new NodeSql(node.http());
                    KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                            Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, services.bootstrap(),
                                    ProducerConfig.BATCH_SIZE_CONFIG,
                                    256 << 10, ProducerConfig.COMPRESSION_TYPE_CONFIG, "lz4"),
                            new ByteArraySerializer(), new ByteArraySerializer())) {
                RepeatCost cost = new RepeatCost(node, sql, services.bootstrap(), producer);
                cost.storeKeys(options.keyCount);
                cost.measureNewOwner();
                cost.compare(Workload.USER, 5 * options.count);
                cost.compare(Workload.GITHUB, options.count);
                cost.verdicts.add("megabytes of heap in use at the end", node.liveHeapBytes() >> 20);
                return cost.verdicts.print();
            }
        }
    }

    /** As random as a UUID, and the same for the same number. */
    private static String keyField(long number) {
        return "{\"event_id\":\"" + new UUID(IntHash.mix64(number), IntHash.mix64(~number)) + "\"";
    }

    private void send(long partition, byte[] value) {
        var _ = producer.send(new ProducerRecord<>(TOPIC, (int) (partition % PARTITIONS), null, value), failure);
        messageCount++;
    }

    private void flush() {
        producer.flush();
        failure.throwIfAny(bootstrap);
    }

    /** Messages of many rows, since sending one for each key would take longer than all the rest. */
    private void storeKeys(long count) throws IOException, InterruptedException {
        System.err.println("sending " + Numbers.whole(count) + " keys");
        while (keyCount < count) {
            StringBuilder rows = new StringBuilder();
            for (int i = 0; i < KEYS_IN_MESSAGE; i++) {
                rows.append(keyField(keyCount++)).append("}\n");
            }
            send(messageCount, rows.toString().getBytes(StandardCharsets.US_ASCII));
        }
        flush();
        createPipeline(DEDUPLICATING, List.of(KEY_COLUMN), "CREATE TABLE $ (" + KEY_COLUMN + ") ENGINE = Null");
        double seconds = read(DEDUPLICATING).seconds();
        System.err.println(Numbers.whole(keyCount / seconds) + " keys/s");
        verdicts.add("bytes on disk for each key", (double) sql
                .numbers("SELECT sum(bytes_on_disk) FROM system.parts WHERE active AND table LIKE '.inner_keys.%'")
                .getFirst() / keyCount);
    }

    /** It is paused. A Kafka table that is created again has the keys and the position of the one before. */
    private void createPipeline(String name, List<String> columns, String createTarget)
            throws IOException, InterruptedException {
        sql.run("DROP TABLE IF EXISTS " + name + "_view, " + name + "_rows, " + name + " SYNC");
        sql.run(createTarget.replace("$", name + "_rows"));
        sql.run(Workload.createQueue(name, columns, bootstrap, TOPIC, name, "JSONEachRow", name.equals(PLAIN)
                ? List.of("kafka_paused = 1")
                : List.of("kafka_paused = 1", "kafka_deduplicate_by = 'event_id'",
                        "kafka_deduplicate_window_seconds = 86400")));
        sql.run(Workload.createView(name + "_view", name + "_rows", name));
    }

    /** @param steadySeconds without the wait for the flush of the last block, scaled to all messages */
    private record Reading(double seconds, double steadySeconds) {}

    /** Until all that was sent is committed. */
    private Reading read(String name) throws IOException, InterruptedException {
        String position = "SELECT sum(next_offset) FROM system.kafka_ledger WHERE table = '" + name + "'";
        long first = sql.numbers(position).getFirst();
        NavigableMap<Long, Double> secondsByCount = new TreeMap<>();
        long startNs = System.nanoTime();
        sql.run("SYSTEM START " + name);
        Wait.until(name + " reads its backlog", DEADLINE, Duration.ofMillis(100), () -> {
            node.demandAlive();
            secondsByCount.putIfAbsent(sql.numbers(position).getFirst() - first, (System.nanoTime() - startNs) / 1e9);
            return secondsByCount.containsKey(messageCount - first);
        });
        sql.run("SYSTEM PAUSE " + name);
        Map.Entry<Long, Double> last = secondsByCount.lastEntry();
        Map.Entry<Long, Double> before = Optional.ofNullable(secondsByCount.lowerEntry(last.getKey()))
                .filter(each -> each.getKey() > 0)
                .orElse(last);
        return new Reading(last.getValue(), before.getValue() * last.getKey() / before.getKey());
    }

    /** The first round warms up. */
    private void compare(Workload workload, long count) throws IOException, InterruptedException {
        List<String> columns = Stream.concat(Stream.of(KEY_COLUMN), workload.columns().stream()).toList();
        for (String name : List.of(DEDUPLICATING, PLAIN)) {
            createPipeline(name, columns, workload.createTarget("$").replaceFirst("\\(", "(" + KEY_COLUMN + ", "));
        }
        sql.run("SYSTEM SEEK " + PLAIN + " TO LATEST");
        long keysBefore = keyCount;
        Map<String, Double> seconds = new HashMap<>();
        Map<String, Double> cpuSeconds = new HashMap<>();
        for (int round = 0; round <= ROUNDS; round++) {
            sendEvents(workload, count);
            for (String name : round % 2 == 0 ? List.of(DEDUPLICATING, PLAIN) : List.of(PLAIN, DEDUPLICATING)) {
                sql.run("TRUNCATE " + name + "_rows"); // or the targets' merges would fall into either's time
                double cpuBefore = node.usage().cpuSeconds();
                double taken = read(name).steadySeconds();
                System.err.println(
                        workload.eventName() + ", " + name + ": " + Numbers.whole(count / taken) + " messages/s");
                requireRows(name, name.equals(PLAIN) ? count : keyCount - keysBefore);
                sql.run("TRUNCATE " + name + "_rows");
                Wait.until("merges end", DEADLINE, Duration.ofMillis(200),
                        () -> sql.numbers("SELECT count() FROM system.merges").getFirst() == 0);
                if (round > 0) {
                    seconds.merge(name, taken, Double::sum);
                    cpuSeconds.merge(name, node.usage().cpuSeconds() - cpuBefore, Double::sum);
                }
            }
            keysBefore = keyCount;
        }
        verdicts.atLeast(workload.eventName() + ": rate with deduplication, by that without", ratio(seconds), 0.7);
        verdicts.add(workload.eventName() + ": the same for each CPU second", ratio(cpuSeconds));
    }

    private static double ratio(Map<String, Double> times) {
        return times.getOrDefault(PLAIN, Double.NaN) / times.getOrDefault(DEDUPLICATING, Double.NaN);
    }

    private void requireRows(String name, long expected) throws IOException, InterruptedException {
        long found = sql.numbers("SELECT count() FROM " + name + "_rows").getFirst();
        if (found != expected) {
            throw new CommandException(name + "_rows has " + found + " rows, and should have " + expected);
        }
    }

    private void sendEvents(Workload workload, long count) {
        EventSource events = workload.events();
        byte[] buffer = new byte[events.maxBytes()];
        long firstKey = keyCount;
        for (long i = 0; i < count; i++) {
            long number = keyCount > firstKey && random.nextInt(REPEATED_ONE_IN) == 0
                    ? random.nextLong(Math.max(firstKey, keyCount - REPEAT_DISTANCE), keyCount)
                    : keyCount++;
            byte[] key = keyField(number).getBytes(StandardCharsets.US_ASCII);
            int length = events.write(number - firstKey, buffer, 0);
            byte[] message = Arrays.copyOf(key, key.length + length);
            System.arraycopy(buffer, 0, message, key.length, length);
            message[key.length] = ','; // in place of the event's own brace
            send(number, message);
        }
        flush();
    }

    private void measureNewOwner() throws IOException, InterruptedException {
        sql.run("SYSTEM PAUSE " + DEDUPLICATING + " PERMANENTLY");
        var _ = node.restart();
        Wait.until("the topic partitions are assigned", DEADLINE, Duration.ofMillis(100),
                () -> sql.numbers(NodeSql.ASSIGNED + " WHERE table = '" + DEDUPLICATING + "'")
                        .getFirst() == PARTITIONS);
        node.awaitIdle(DEADLINE);
        long keysBefore = keyCount;
        sendEvents(Workload.USER, 1000);
        verdicts.atMost(
                "seconds until a new owner has committed on all topic partitions, with " + Numbers.whole(keysBefore)
                        + " keys",
                read(DEDUPLICATING).seconds(), 5);
    }
}
