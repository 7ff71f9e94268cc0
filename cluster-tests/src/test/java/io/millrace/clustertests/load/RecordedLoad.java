package io.millrace.clustertests.load;

import io.millrace.clustertests.history.Anomaly;
import io.millrace.clustertests.history.Call;
import io.millrace.clustertests.history.History;
import io.millrace.clustertests.history.HistoryChecker;
import io.millrace.clustertests.history.Read;
import io.millrace.clustertests.history.Row;
import io.millrace.clustertests.history.Verdict;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.sql.Answer;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A producer, an inserter and a reader that record their calls, each on a thread of its own. A topic and INSERTs fill {@code events}, and
 * views copy that into the table {@code copies} and into an output topic. Steered by the test's thread.
 */
public final class RecordedLoad implements AutoCloseable {
    public static final String DATABASE = "recorded";
    /** The caller creates both topics: this one with {@link #PARTITIONS} topic partitions, and the other with one. */
    public static final String INPUT = "recorded_in";
    public static final String OUTPUT = "recorded_out";
    public static final int PARTITIONS = 3;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> TABLES = List.of("events", "copies");
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
    private static final int UNKNOWN_STATUS_OF_INSERT = 319;

    private final History history = new History();

    private final String bootstrap;
    private final List<Member> members;
    /** Guarded by this. */
    private long producedCount;
    private final long originNs = System.nanoTime();
    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong acknowledgedCount = new AtomicLong();
    private final AtomicLong readCount = new AtomicLong();
    private final KafkaProducer<String, String> producer;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean isStopping;
    /** Guarded by this. */
    private boolean isProducing = true;
    /** A restore takes back the hashes of later blocks, so a repeat across it is a new INSERT. It counts up before and after each. */
    private final AtomicLong restoreEdges = new AtomicLong();

    /** A running node, whose macro {@code broker} names the brokers. */
    public record Member(String name, String shard, URI http) {
        SqlClient sql(String database) {
            return new SqlClient(http, database);
        }
    }

    /** @param kafkaSettings the SETTINGS clause of the Kafka table, or nothing */
    public RecordedLoad(String bootstrap, List<Member> members, String kafkaSettings) throws Exception {
        this.bootstrap = bootstrap;
        this.members = List.copyOf(members);
        members.forEach(member -> history.addShard(member.shard()));
        createPipeline(kafkaSettings);
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "request.timeout.ms", 5_000, "delivery.timeout.ms", 600_000),
                new StringSerializer(),
                new StringSerializer());
        repeat(100, this::produce);
        repeat(300, this::insert);
        repeat(300, this::read);
    }

    private void createPipeline(String kafkaSettings) throws IOException, InterruptedException {
        Member first = members.getFirst();
        first.sql("default").run("CREATE DATABASE " + DATABASE);
        SqlClient sql = first.sql(DATABASE);
        sql.run("CREATE TABLE queue (id UInt64) ENGINE = Kafka('{broker}', '" + INPUT + "', 'recorded-"
                + UUID.randomUUID() + "', 'CSV')"
                + kafkaSettings);
        sql.run("CREATE TABLE " + OUTPUT + " (id UInt64, n UInt64) ENGINE = Kafka('{broker}', '" + OUTPUT
                + "', 'unused', 'CSV') SETTINGS kafka_view_delivery = 'exactly_once'");
        for (String table : TABLES) {
            sql.run("CREATE TABLE " + table + " (id UInt64, n UInt64) ENGINE = MergeTree ORDER BY id");
            sql.run("CREATE TABLE " + table + "_all AS " + table + " ENGINE = Distributed(default, " + DATABASE + ", "
                    + table + ", id)");
        }
        String query = " AS SELECT id, toUInt64(1) AS n FROM ";
        sql.run("CREATE MATERIALIZED VIEW copies_mv TO copies" + query + "events");
        sql.run("CREATE MATERIALIZED VIEW out_mv TO " + OUTPUT + query + "events");
        sql.run("CREATE MATERIALIZED VIEW events_mv TO events_all" + query + "queue");
        Call created = Call.ok(0, nowNs());
        history.addKafkaTable("queue", created);
        history.addOutputTopic(OUTPUT);
        var _ = history.addView("queue", "events", created);
        var _ = history.addView("events", "copies", created);
        var _ = history.addView("events", OUTPUT, created);
    }

    private interface Step {
        void run() throws Exception;
    }

    private void repeat(int pauseMs, Step step) {
        clients.add(threads.submit(() -> {
            while (!isStopping) {
                step.run();
                Thread.sleep(pauseMs);
            }
            return true;
        }));
    }

    private long nowNs() {
        return System.nanoTime() - originNs;
    }

    private Member anyNode() {
        return members.get(ThreadLocalRandom.current().nextInt(members.size()));
    }

    /** It does not wait for the answer, so a topic partition without a leader holds up no other. */
    private synchronized void produce() {
        if (!isProducing) {
            return;
        }
        long id = ids.incrementAndGet();
        int partition = (int) (id % PARTITIONS);
        long startNs = nowNs();
        producedCount++;
        var _ = producer.send(new ProducerRecord<>(INPUT, partition, null, Long.toString(id)),
                (sent, failure) -> history.produced(id, partition, sent.offset(),
                        failure == null ? Call.ok(startNs, nowNs()) : Call.unknown(startNs, Call.NEVER)));
    }

    /** The table {@code events} is to get so many rows with {@code n = 1}, whose ids are at most {@code lastId}. */
    public record Produced(long count, long lastId) {}

    public synchronized Produced produced() {
        return new Produced(producedCount, ids.get());
    }

    /** Stops or resumes the messages. INSERTs and queries go on. */
    public synchronized void setProducing(boolean producing) {
        isProducing = producing;
    }

    /** After an error it sends the block once more, with its token. */
    private void insert() throws InterruptedException {
        List<Row> rows = List.of(new Row(ids.incrementAndGet(), 0), new Row(ids.incrementAndGet(), 0));
        long edges = restoreEdges.get();
        if (!tryInsert(rows) && edges % 2 == 0 && edges == restoreEdges.get()) {
            var _ = tryInsert(rows);
        }
    }

    private boolean tryInsert(List<Row> rows) throws InterruptedException {
        Member node = anyNode();
        long startNs = nowNs();
        Call call;
        try {
            node.sql(DATABASE)
                    .within(REQUEST_TIMEOUT)
                    .run("INSERT INTO events_all SETTINGS insert_deduplication_token = 'block-" + rows.getFirst().id()
                            + "' VALUES (" + rows.getFirst().id() + ", 0), (" + rows.getLast().id() + ", 0)");
            call = Call.ok(startNs, nowNs());
            acknowledgedCount.incrementAndGet();
        } catch (IOException failed) {
            requireNoBug(failed);
            call = failed instanceof SqlException refused && refused.code() != UNKNOWN_STATUS_OF_INSERT ? Call.FAILED
                    : Call.unknown(startNs, Call.NEVER);
        }
        history.inserted("events", rows, node.name(), call);
        return call.isOk();
    }

    private void read() throws InterruptedException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        try {
            history.read(read(anyNode(), random.nextBoolean() ? Read.Scope.OWN_SHARD : Read.Scope.ALL_SHARDS,
                    random.nextInt(4) == 0));
            readCount.incrementAndGet();
        } catch (IOException failed) {
            requireNoBug(failed); // A query may fail during a fault. awaitWork() requires that some succeed afterwards.
        }
    }

    private static void requireNoBug(IOException failure) {
        if (failure instanceof SqlException refused && refused.isBug()) {
            throw new AssertionError(refused);
        }
    }

    /** Both tables in one query. */
    private Read read(Member node, Read.Scope scope, boolean isStrict) throws IOException, InterruptedException {
        String union = TABLES.stream()
                .map(table -> "SELECT '" + table + "' AS target, id, n FROM " + table
                        + (scope == Read.Scope.ALL_SHARDS ? "_all" : ""))
                .collect(Collectors.joining(" UNION ALL "));
        long startNs = nowNs();
        Answer answer = node.sql(DATABASE)
                .within(REQUEST_TIMEOUT)
                .answer("SELECT * FROM (" + union + ")" + (isStrict ? " SETTINGS exactly_once = 'strict'" : ""));
        long endNs = nowNs();
        Map<String, List<Row>> rows = new HashMap<>();
        TABLES.forEach(table -> rows.put(table, new ArrayList<>()));
        answer.rows()
                .forEach(row -> rows.get(row.get(0))
                        .add(new Row(Long.parseLong(row.get(1)), Long.parseLong(row.get(2)))));
        return new Read(scope, isStrict, node.name(), node.shard(), startNs,
                endNs, rows, answer.notices());
    }

    /** Waits until ten more INSERTs and ten more queries have succeeded. */
    public void awaitWork() throws InterruptedException {
        long inserts = acknowledgedCount.get();
        long reads = readCount.get();
        Await.until("INSERTs and queries succeed", TIMEOUT, () -> {
            for (Future<?> client : clients) {
                if (client.state() == Future.State.FAILED) {
                    throw new AssertionError("a client has ended", client.exceptionNow());
                }
            }
            return acknowledgedCount.get() >= inserts + 10 && readCount.get() >= reads + 10;
        });
    }

    /** Runs a statement that must succeed. */
    public Call run(String statement) throws IOException, InterruptedException {
        long startNs = nowNs();
        members.getFirst().sql("default").within(TIMEOUT).run(statement);
        return Call.ok(startNs, nowNs());
    }

    public void restore(Call backup, String statement) throws IOException, InterruptedException {
        restoreEdges.incrementAndGet();
        history.restored(backup, run(statement));
        restoreEdges.incrementAndGet();
    }

    /** Stops the clients, and throws what has ended one. Then fails unless the history comes to have no anomaly while the cluster catches up. */
    public void stopAndJudge() throws InterruptedException, ExecutionException {
        isStopping = true;
        for (Future<?> client : clients) {
            client.get();
        }
        producer.flush();
        Await.nothingWrong("the history has no anomaly", TIMEOUT, () -> {
            Verdict verdict = judge();
            System.out.println("history: " + verdict.rowCount() + " rows read, " + verdict.partlyShownCount()
                    + " of them in only some targets of a query, " + verdict.anomalies().size() + " anomalies");
            if (!verdict.anomalies().isEmpty()) {
                Thread.sleep(3_000);
            }
            return verdict.anomalies().stream().map(Anomaly::toString).limit(10).reduce((a, b) -> a + "\n" + b);
        });
    }

    /** Reads both tables on every node, and the output topic, and judges the whole history. */
    private Verdict judge() throws IOException, InterruptedException {
        List<Read> reads = new ArrayList<>();
        for (Member node : members) {
            reads.add(read(node, Read.Scope.OWN_SHARD, true));
            reads.add(read(node, Read.Scope.ALL_SHARDS, true));
        }
        long startNs = nowNs();
        List<Row> messages = Topics.committedValues(bootstrap, OUTPUT)
                .stream()
                .map(line -> line.strip().split(",", -1))
                .map(fields -> new Row(Long.parseLong(fields[0]), Long.parseLong(fields[1])))
                .toList();
        reads.add(Read.ofTopic(OUTPUT, startNs, nowNs(), messages));
        return HistoryChecker.judge(history, reads);
    }

    @Override
    public void close() {
        isStopping = true;
        threads.close();
        producer.close(Duration.ZERO);
    }
}
