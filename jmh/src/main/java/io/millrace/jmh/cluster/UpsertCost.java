package io.millrace.jmh.cluster;

import io.millrace.api.terminal.Within;
import io.millrace.deploy.cli.CommandException;
import io.millrace.deploy.cli.Tool;
import io.millrace.jmh.measure.FreshNode;
import io.millrace.jmh.measure.HeapSize;
import io.millrace.jmh.measure.MeasuredProcess;
import io.millrace.jmh.measure.NodeOptions;
import io.millrace.jmh.measure.NodeSql;
import io.millrace.jmh.measure.Numbers;
import io.millrace.jmh.measure.ProcessUsage;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Spread;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.measure.Verdicts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code ./jmh/run upserts}. See {@code jmh/README.md}. Owned by one thread. */
public final class UpsertCost {
    private static final int ROUNDS = 10;
    private static final int READS = 5;
    private static final Duration DEADLINE = Duration.ofMinutes(10);
    private static final String COLUMNS = "id Int64, customer Int64, status String, total Decimal(12, 2), placed DateTime64(6), address String";
    /** The values of an order, from its {@code id} and from the round that has last changed it. */
    private static final String VALUES = """
            id, toInt64(cityHash64(id) % 1000000) AS customer, ['new', 'paid', 'packed', 'shipped'][1 + cityHash64(id, version) % 4] AS status,
            toDecimal64(cityHash64(version, id) % 100000, 2) / 100 AS total, toDateTime64(1700000000 + id, 6, 'UTC') AS placed,
            concat(toString(cityHash64(id, 1) % 200), ' Street ', hex(cityHash64(id, 2) % 100000)) AS address, version""";
    /** Each of the engines gives the same text for it, and reads every column. */
    private static final String DIGEST = "SELECT count(*), sum(id), sum(customer), sum(length(status)), CAST(sum(total) * 100 AS BIGINT),"
            + " year(max(placed)), max(address) FROM ";

    /** Which orders a round changes. */
    private enum Keys {
        RECENT, ANY;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Command(name = "./jmh/run upserts", description = """
            One node keeps an Iceberg table equal to a table of orders, through ten rounds of updates: once of recent orders, and once of any.
            It compares the CPU time with that of Spark's MERGE for the same files of changes, the time in which DuckDB and Spark read the result
            with that for a fresh copy, and the node's heap with that for a tenth of the orders. It installs Spark and DuckDB with micromamba.
            """)
    private static final class Options {
        @Option(names = "--orders", paramLabel = "N", description = "in the table; a round changes a hundredth of them")
        @Within(least = 10_000, most = 1_000_000_000)
        long orderCount = 10_000_000;

        @Option(names = "--copy-on-write", description = "Spark rewrites data files, as by default, and does not write position deletes")
        boolean copiesOnWrite;

        @Mixin
        final NodeOptions node = new NodeOptions(new HeapSize(1024));
    }

    private final Options options;
    private final Path lakes;
    private final FreshNode node;
    private final NodeSql sql;
    private final MeasuredProcess engines;
    private final Verdicts verdicts = new Verdicts();

    private UpsertCost(Options options, Path lakes, FreshNode node, NodeSql sql, MeasuredProcess engines) {
        this.options = options;
        this.lakes = lakes;
        this.node = node;
        this.sql = sql;
        this.engines = engines;
    }

    public static void main(String[] args) {
        Tool.exit(new Options(), args, UpsertCost::run);
    }

    private static int run(Options options) throws IOException, InterruptedException {
        try (Teardown teardown = new Teardown()) {
            Scratch scratch = teardown.add(Scratch.of(options.node.keep));
            Path lakes = scratch.sub("lakes");
            MeasuredProcess engines = startEngines(lakes, scratch.sub("spark"), teardown);
            FreshNode node = FreshNode.start(options.node.fresh(), "user_files_path: '" + lakes + "'\n",
                    scratch.sub("node"), teardown);
            try (NodeSql sql = new NodeSql(node.http())) {
                UpsertCost cost = new UpsertCost(options, lakes, node, sql, engines);
                cost.warmUp();
                for (Keys keys : Keys.values()) {
                    cost.measure(keys);
                }
                cost.measureHeap();
                return cost.verdicts.print();
            }
        }
    }

    private static MeasuredProcess startEngines(Path lakes, Path scratch, Teardown teardown)
            throws IOException, InterruptedException {
        MeasuredProcess install = teardown.add(
                MeasuredProcess.startSilent("the installation of Spark", List.of("cluster-tests/run", "install-spark"),
                        Map.of(), scratch.resolve("install.log")));
        if (install.awaitExit() != 0) {
            throw new CommandException("Spark could not be installed:\n" + install.explain());
        }
        Path home = Path.of("target/lake").toAbsolutePath();
        return teardown.add(MeasuredProcess.start("Spark",
                List.of(home.resolve("spark/bin/python").toString(), "jmh/spark/engines.py", lakes.toString(),
                        home.resolve("spark-jars").toString()),
                Map.of("JAVA_HOME", home.resolve("spark/lib/jvm").toString(), "SPARK_LOCAL_IP", "127.0.0.1",
                        "SPARK_LOCAL_DIRS", scratch.toString(),
                        "TZ", "UTC"),
                scratch.resolve("spark.log")));
    }

    private void warmUp() throws IOException, InterruptedException {
        Shop shop = new Shop("warm", options.orderCount / 10, options.orderCount / 1000, Keys.ANY);
        shop.open();
        var _ = shop.updateInMillrace();
        var _ = shop.updateInSpark();
        shop.close();
    }

    private void measure(Keys keys) throws IOException, InterruptedException {
        Shop shop = new Shop("of_" + keys, options.orderCount, options.orderCount / 100, keys);
        shop.open();
        double own = shop.updateInMillrace();
        double spark = shop.updateInSpark();
        verdicts.add("CPU seconds of the node, updates of " + keys + " orders", own);
        verdicts.add("the same of Spark", spark);
        verdicts.atMost("the one by the other", own / spark, 0.2);
        shop.createLake("fresh");
        String digest = engines.ask("spark " + DIGEST + "lake." + shop.name + ".merged");
        Reads updated = read(shop.name, "lake", digest);
        Reads fresh = read(shop.name, "fresh", digest);
        verdicts.atMost("time in which DuckDB reads the table, by that for a fresh copy",
                updated.duckDbSeconds() / fresh.duckDbSeconds(), 1.5);
        verdicts.add("the same for Spark", updated.sparkSeconds() / fresh.sparkSeconds());
        shop.close();
    }

    /** The medians of some reads. */
    private record Reads(double duckDbSeconds, double sparkSeconds) {}

    private Reads read(String shop, String table, String digest) throws IOException {
        List<Double> duckDb = new ArrayList<>();
        List<Double> spark = new ArrayList<>();
        for (int read = 0; read < READS; read++) {
            List<String> timed = List
                    .of(engines.ask("duckdb " + shop + "/" + table + " " + DIGEST + "stored").split("\t", 2));
            duckDb.add(Double.valueOf(timed.getFirst()));
            long startNs = System.nanoTime();
            String ofSpark = engines.ask("spark " + DIGEST + "lake." + shop + "." + table);
            spark.add((System.nanoTime() - startNs) / 1e9);
            if (!timed.getLast().equals(digest) || !ofSpark.equals(digest)) {
                throw new CommandException("Spark's MERGE gives " + digest + ", but in " + shop + "." + table
                        + " DuckDB reads " + timed.getLast()
                        + ", and Spark " + ofSpark);
            }
        }
        Reads reads = new Reads(Spread.of(duckDb).median(), Spread.of(spark).median());
        System.err.println(shop + "." + table + ": " + reads);
        return reads;
    }

    /** Both tables get rounds of the same size. The larger one comes first, so that what the node has kept cannot count against it. */
    private void measureHeap() throws IOException, InterruptedException {
        long largeBytes = peakHeapBytes(new Shop("large", options.orderCount, options.orderCount / 100, Keys.ANY));
        long smallBytes = peakHeapBytes(new Shop("small", options.orderCount / 10, options.orderCount / 100, Keys.ANY));
        verdicts.add("MB of heap in use with a tenth of the orders", smallBytes >> 20);
        verdicts.add("the same with all orders", largeBytes >> 20);
        verdicts.atMost("the second by the first", (double) largeBytes / smallBytes, 1.25);
    }

    /** Returns the most heap that is in use after a collection, which is forced again and again while all rows are written, and in three rounds. */
    private long peakHeapBytes(Shop shop) throws IOException, InterruptedException {
        shop.writeFiles();
        shop.createOrders();
        var _ = node.restart();
        node.awaitIdle(DEADLINE);
        long peakBytes = 0;
        try (ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<?> work = threads.submit(() -> {
                shop.createLake("lake");
                for (int round = 1; round <= 3; round++) {
                    shop.runRound(round);
                }
                return null;
            });
            do {
                peakBytes = Math.max(peakBytes, node.liveHeapBytes());
            } while (!work.isDone());
            var _ = work.get();
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
        shop.close();
        return peakBytes;
    }

    /** A database, and a folder of the same name with its files of changes and its Iceberg tables. Round 0 has all orders. */
    private final class Shop {
        private final String name;
        private final long orderCount;
        private final long updateCount;
        private final Keys keys;

        Shop(String name, long orderCount, long updateCount, Keys keys) {
            this.name = name;
            this.orderCount = orderCount;
            this.updateCount = updateCount;
            this.keys = keys;
        }

        void open() throws IOException, InterruptedException {
            writeFiles();
            createOrders();
            createLake("lake");
        }

        private String fileOf(int round) {
            return name + "/round-" + round + ".parquet";
        }

        /** Recent orders are the newest twentieth. A round has no key twice, because MERGE refuses that. */
        void writeFiles() throws IOException, InterruptedException {
            long range = keys == Keys.RECENT ? orderCount / 20 : orderCount;
            for (int round = 0; round <= ROUNDS; round++) {
                String ids = round == 0 ? "SELECT toInt64(number) AS id FROM numbers(" + orderCount + ")"
                        : "SELECT DISTINCT toInt64(%d - cityHash64(%d, number) %% %d) AS id FROM numbers(%d) LIMIT %d"
                                .formatted(orderCount - 1, round, range, 2 * updateCount, updateCount);
                sql.run("INSERT INTO FUNCTION file('" + fileOf(round) + "', Parquet) WITH toInt32(" + round
                        + ") AS version SELECT " + VALUES
                        + " FROM (" + ids + ")");
            }
        }

        void createOrders() throws IOException, InterruptedException {
            sql.run("CREATE DATABASE " + name);
            sql.run("CREATE TABLE " + name + ".orders (" + COLUMNS
                    + ", version UInt32) ENGINE = ReplacingMergeTree(version) ORDER BY id");
            insert(0);
        }

        private void insert(int round) throws IOException, InterruptedException {
            sql.run("INSERT INTO " + name + ".orders SELECT * FROM file('" + fileOf(round) + "', Parquet)");
        }

        /** Returns when the Iceberg table has all rows. */
        void createLake(String table) throws IOException, InterruptedException {
            sql.run("CREATE TABLE %1$s.%2$s (%3$s) ENGINE = IcebergLocal('%1$s/%2$s') ORDER BY id".formatted(name,
                    table, COLUMNS));
            sql.run("CREATE MATERIALIZED VIEW %1$s.to_%2$s REFRESH EVERY 1 YEAR INCREMENTAL TO %1$s.%2$s AS SELECT * EXCEPT (version) FROM %1$s.orders"
                    .formatted(name, table));
            sql.run("SYSTEM WAIT VIEW " + name + ".to_" + table);
        }

        void runRound(int round) throws IOException, InterruptedException {
            insert(round);
            sql.run("SYSTEM REFRESH VIEW " + name + ".to_lake");
            sql.run("SYSTEM WAIT VIEW " + name + ".to_lake");
        }

        /** Returns the CPU seconds of the whole node: for the INSERTs, the rounds, the commits, and the merges that follow. */
        double updateInMillrace() throws IOException, InterruptedException {
            node.awaitIdle(DEADLINE);
            double before = node.usage().cpuSeconds();
            for (int round = 1; round <= ROUNDS; round++) {
                runRound(round);
            }
            node.awaitIdle(DEADLINE);
            return reported("the node", node.usage().cpuSeconds() - before);
        }

        /** Returns the CPU seconds of Spark's JVM for the MERGEs alone. */
        double updateInSpark() throws IOException {
            String table = "lake." + name + ".merged";
            var _ = engines.ask("spark CREATE TABLE " + table + " USING iceberg TBLPROPERTIES ('write.merge.mode' = '"
                    + (options.copiesOnWrite ? "copy-on-write" : "merge-on-read") + "') AS " + sparkRows(0));
            long pid = Long.parseLong(engines.ask("pid"));
            double before = ProcessUsage.of(pid).cpuSeconds();
            for (int round = 1; round <= ROUNDS; round++) {
                var _ = engines.ask("spark MERGE INTO " + table + " AS t USING (" + sparkRows(round)
                        + ") AS c ON t.id = c.id WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT *");
            }
            return reported("Spark", ProcessUsage.of(pid).cpuSeconds() - before);
        }

        private String sparkRows(int round) {
            return "SELECT id, customer, status, total, placed, address FROM parquet.`" + lakes.resolve(fileOf(round))
                    + "`";
        }

        private double reported(String who, double cpuSeconds) {
            System.err.println(name + ": " + Numbers.decimal(cpuSeconds) + " CPU seconds in " + who);
            return cpuSeconds;
        }

        void close() throws IOException, InterruptedException {
            sql.run("DROP DATABASE " + name + " SYNC");
        }
    }
}
