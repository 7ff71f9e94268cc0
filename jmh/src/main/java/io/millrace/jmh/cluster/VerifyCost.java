package io.millrace.jmh.cluster;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.produce.Topics;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import io.millrace.jmh.measure.Wait;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run verify}. See {@code jmh/README.md}. Owned by one thread. */
public final class VerifyCost {

    private static final Path POSTGRESQL = Path.of("target/debezium/postgresql/bin").toAbsolutePath();
    private static final Duration DEADLINE = Duration.ofMinutes(30);
    private static final int PASSES = 5;
    private static final String TOPIC = "shop.public.orders";
    private static final String TABLE = """
            CREATE TABLE orders (id int PRIMARY KEY, customer text NOT NULL, qty int NOT NULL, total numeric(10,2) NOT NULL, note text,
                placed_at timestamptz NOT NULL, day date, paid bool NOT NULL)""";

    @Command(name = "./jmh/run verify", description = """
            One node verifies a mirror that equals its table in PostgreSQL, and psql reads the same rows.
            It needs cluster-tests/run install-debezium.
            """)
    private static final class Options {
        @Option(names = "--count", paramLabel = "N", description = "rows; memory is also measured with a tenth of them")
        @Within(least = 10_000, most = 1_000_000_000)
        long count = 10_000_000;
        @Mixin
        final NodeOptions node = new NodeOptions(new HeapSize(1024));
    }

    private final FreshNode node;
    private final NodeSql sql;
    private final int port;

    private VerifyCost(FreshNode node, NodeSql sql, int port) {
        this.node = node;
        this.sql = sql;
        this.port = port;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, VerifyCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        if (!Files.exists(POSTGRESQL)) {
            throw new CommandException("PostgreSQL is missing. Run cluster-tests/run install-debezium");
        }
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            LocalCluster services = options.node.services(scratch, teardown);
            services.startServices(System.err::println);
            FreshNode node = FreshNode.start(options.node.fresh(), scratch.sub("node"), teardown);
            VerifyCost cost = new VerifyCost(node, teardown.add(new NodeSql(node.http())), KafkaConnect.freePort());
            cost.startSource(scratch.sub("postgresql"), teardown);
            cost.createMirror(services.bootstrap());
            return cost.measure(options.count).print();
        }
    }

    private void startSource(Path directory, Teardown teardown) throws IOException, InterruptedException {
        String data = directory.resolve("data").toString();
        if (!succeeds(unprivileged("initdb", "--auth=trust", "--username=postgres", "--encoding=UTF8", "--locale=C",
                "--no-sync", data))) {
            throw new CommandException("initdb has failed");
        }
        var _ = teardown.add(MeasuredProcess.start("PostgreSQL",
                unprivileged("postgres", "-D", data, "-p", Integer.toString(port), "-h", "127.0.0.1", "-k", "",
                        "-c", "fsync=off", "-c", "wal_level=logical"),
                Map.of(), directory.resolve("log")));
        Wait.until("PostgreSQL has the table", Duration.ofMinutes(1), Duration.ofMillis(500),
                () -> succeeds(psql(TABLE)));
    }

    /** PostgreSQL refuses to run as root. The capability lets the other user reach the directory. */
    private static List<String> unprivileged(String program, String... arguments) {
        return Stream.of(System.getProperty("user.name").equals("root")
                ? List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--inh-caps=+dac_override",
                        "--ambient-caps=+dac_override")
                : List.<String> of(),
                List.of(POSTGRESQL.resolve(program).toString()), List.of(arguments)).flatMap(List::stream).toList();
    }

    private List<String> psql(String statement) {
        return List.of(POSTGRESQL.resolve("psql").toString(), "--no-psqlrc", "--host=127.0.0.1", "--port=" + port,
                "--username=postgres", "--command=" + statement);
    }

    private static boolean succeeds(List<String> command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor() == 0;
    }

    private void runInSource(String statement) throws IOException, InterruptedException {
        if (!succeeds(psql(statement))) {
            throw new CommandException("PostgreSQL has refused " + statement);
        }
    }

    /** One message gives the mirror its columns. Its rows are inserted, since the way through Kafka is not measured. */
    private void createMirror(String bootstrap) throws IOException, InterruptedException {
        Topics.ensure(bootstrap, TOPIC, 1);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap), new ByteArraySerializer(),
                new ByteArraySerializer())) {
            var _ = producer
                    .send(new ProducerRecord<>(TOPIC, OrderChanges.key(-1), OrderChanges.value(0, 'c', -1, "")));
        }
        sql.run("CREATE NAMED COLLECTION source AS host = '127.0.0.1', port = " + port
                + ", database = 'postgres', user = 'postgres'");
        for (String statement : sql.run("SELECT hex(value) FROM proposePipeline('" + bootstrap + "', '" + TOPIC
                + "', table = 'orders') WHERE kind = 'statement'").lines().toList()) {
            sql.run(new String(HexFormat.of().parseHex(statement), StandardCharsets.UTF_8));
        }
        Wait.until("the message is read", DEADLINE, Duration.ofMillis(200),
                () -> sql.numbers("SELECT count() FROM orders").getFirst() == 1);
        sql.run("TRUNCATE TABLE orders");
    }

    private Verdicts measure(long count) throws IOException, InterruptedException {
        fill(0, count / 10);
        sql.run("ALTER TABLE orders_queue MODIFY SETTING kafka_mirror_source = 'source', kafka_mirror_verify_interval_seconds = 0");
        var _ = verify(count / 10);
        long smallIdleBytes = node.liveHeapBytes();
        long smallBytes = peakHeapBytes(count / 10);
        fill(count / 10, count);
        long largeIdleBytes = node.liveHeapBytes();
        long largeBytes = peakHeapBytes(count);
        var _ = verify(count);
        List<Double> verifySeconds = new ArrayList<>();
        List<Double> readSeconds = new ArrayList<>();
        for (int pass = 0; pass < PASSES; pass++) {
            long startNs = System.nanoTime();
            runInSource("COPY orders TO STDOUT");
            readSeconds.add((System.nanoTime() - startNs) / 1e9);
            verifySeconds.add(verify(count));
        }
        Verdicts verdicts = new Verdicts();
        verdicts.add("seconds to verify", Spread.of(verifySeconds).median());
        verdicts.add("seconds for psql to read the rows", Spread.of(readSeconds).median());
        verdicts.atMost("the one by the other", Spread.of(verifySeconds).median() / Spread.of(readSeconds).median(), 2);
        verdicts.add("MB of heap in use while it verifies a tenth of the rows", smallBytes >> 20);
        verdicts.add("the same for all rows", largeBytes >> 20);
        verdicts.atMost("the second by the first", (double) largeBytes / smallBytes, 1.25);
        verdicts.add("MB of heap in use before it verifies a tenth of the rows", smallIdleBytes >> 20);
        verdicts.add("the same for all rows", largeIdleBytes >> 20);
        return verdicts;
    }

    /** Inserts the same rows on both sides. */
    private void fill(long from, long endExclusive) throws IOException, InterruptedException {
        runInSource("""
            INSERT INTO orders SELECT n, 'customer ' || n * 7919 %% 100003, n %% 19, n * 31 %% 999983 / 100.0, CASE WHEN n %% 3 > 0 THEN 'note ' || n %% 1000 END,
                to_timestamp(1790000000 + n) + n %% 1000 * interval '1 microsecond', date '2026-01-01' + (n %% 365)::int, n %% 7 > 0
            FROM generate_series(%d::int8, %d - 1) n""".formatted(from, endExclusive));
        runInSource("VACUUM ANALYZE orders");
        sql.run("""
            INSERT INTO orders SELECT number, 'customer ' || toString(number * 7919 %% 100003), number %% 19, toDecimal64(number * 31 %% 999983, 2) / 100,
                if(number %% 3 > 0, 'note ' || toString(number %% 1000), NULL), fromUnixTimestamp64Micro(toInt64((1790000000 + number) * 1000000 + number %% 1000), 'UTC'),
                toDate32('2026-01-01') + number %% 365, number %% 7 > 0, 1, 0 FROM numbers(%1$d, %2$d - %1$d)"""
                .formatted(from, endExclusive));
        node.awaitIdle(DEADLINE);
    }

    /** Returns the seconds that it has taken. */
    private double verify(long count) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        String report = sql.run("SYSTEM VERIFY MIRROR orders");
        double seconds = (System.nanoTime() - startNs) / 1e9;
        if (!report.startsWith("orders\tequal\t" + count + "\t")) {
            throw new CommandException("the verification says: " + report);
        }
        System.err.println(count + " rows are equal after " + Math.round(seconds * 1000) + " ms");
        return seconds;
    }

    /** Returns the most heap that is in use after a collection, which is forced again and again during a verification. */
    private long peakHeapBytes(long count) throws IOException, InterruptedException {
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<Double> verification = threads.submit(() -> verify(count));
            long peakBytes = 0;
            while (!verification.isDone()) {
                peakBytes = Math.max(peakBytes, node.liveHeapBytes());
            }
            var _ = verification.get();
            return peakBytes;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }
}
