package io.millrace.server.it.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.pipe.PipeCommand;
import io.millrace.folders.statement.FolderFailpoints;
import io.millrace.ingest.consume.EmbeddedBroker;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import io.millrace.sql.syntax.SqlText;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace pull}, {@code plan} and {@code apply} against a node and a broker. */
final class FoldersIT {
    private static final String NODE = "s1r1";
    private static final String WAIT = " SETTINGS wait_for_kafka = 1";
    private static final String EVENTS = "CREATE TABLE events (id UInt32, amount UInt32) ENGINE = MergeTree ORDER BY id;\n";
    private static final String QUEUE = TestFolder.queue("queue", "id UInt32, amount UInt32", "JSONEachRow");
    private static final String LOADER = "CREATE MATERIALIZED VIEW loader TO events AS SELECT id, amount FROM queue;\n";

    @TempDir
    private static Path dir;
    private static EmbeddedBroker broker;
    private static ShardedCluster cluster;
    private static TestNode node;

    private TestFolder folder;
    /** The ids of the messages so far are those below it. */
    private int messageCount;

    @BeforeAll
    static void start() throws Exception {
        broker = new EmbeddedBroker(Map.of());
        cluster = ShardedCluster.of(dir, "test: {failpoints: true}\n", 1);
        node = cluster.node(NODE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        broker.close();
    }

    @BeforeEach
    void makeFolder() throws Exception {
        folder = new TestFolder(dir, node, broker.bootstrap());
        broker.createTopic(folder.database, 1);
    }

    @AfterEach
    void dropDatabase() throws Exception {
        folder.sql("DROP DATABASE IF EXISTS " + folder.database);
    }

    private void send(String... messages) throws Exception {
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            for (String message : messages) {
                producer.send(new ProducerRecord<>(folder.database, message.getBytes(StandardCharsets.UTF_8))).get();
            }
        }
    }

    /** Sends a message whose amount is 10, under both of the names that tests give that field. */
    private void sendOne() throws Exception {
        send("{\"id\":" + messageCount++ + ",\"amount\":10,\"total\":10}");
    }

    private interface Work {
        void run() throws Exception;
    }

    /**
     * Applies a schema with a failure after each step, and does some work in each state in between. The plan after a failure must be the
     * rest of the first one. Returns the statements of that.
     */
    private List<String> applyStepByStep(String schema, Work between, String... options) throws Exception {
        List<String> steps = TestFolder.stepsOf(folder.plan(schema, options));
        String[] approved = Stream.concat(Stream.of("--yes"), Stream.of(options)).toArray(String[]::new);
        for (int done = 1; done < steps.size(); done++) {
            cluster.admin(NODE, "failpoint", "arm", FolderFailpoints.BEFORE_STEP + "=error@2").expect(0);
            TestFolder.Outcome interrupted = folder.run("apply", approved);
            cluster.admin(NODE, "failpoint", "disarm", FolderFailpoints.BEFORE_STEP).expect(0);
            assertThat(interrupted.expect(1)).contains("Run the same command again");
            String rest = folder.plan(schema, options);
            assertThat(TestFolder.stepsOf(rest)).as(rest).isEqualTo(steps.subList(done, steps.size()));
            assertThat(rest).doesNotContain("Drift", "Stop");
            between.run();
        }
        folder.apply(schema, options);
        return steps;
    }

    private static List<String> headsOf(List<String> steps) {
        return steps.stream()
                .map(step -> step.replaceFirst("^(.*?\\$\\.\\w+(?: \\(?[A-Z]+ [A-Z]+| COMMIT| ORDER BY)?).*", "$1")
                        .replace("(", "")
                        .replace("$.", ""))
                .toList();
    }

    @Test
    void allViewsOfANewKafkaTableGetItsFirstMessage() throws Exception {
        sendOne();
        String second = "CREATE MATERIALIZED VIEW copies ENGINE = MergeTree ORDER BY id AS SELECT id FROM queue;\n";

        List<String> steps = applyStepByStep(LOADER + second + QUEUE + EVENTS, this::sendOne);

        assertThat(steps).anyMatch(step -> step.contains("kafka_paused = 1"))
                .noneMatch(step -> step.contains("POPULATE"));
        assertThat(folder.ask("SELECT (SELECT count() FROM $.events), (SELECT count() FROM $.copies)" + WAIT))
                .isEqualTo(messageCount + "\t" + messageCount);
        folder.requirePulledAlike();
    }

    @Test
    void aPlanChangesNothingAndApplyAsksFirst() throws Exception {
        folder.write("schema.sql", EVENTS);

        assertThat(folder.run("plan", "--check").expect(3)).contains("CREATE TABLE $.events", "2 steps");
        assertThat(folder.runIn(folder.directory, "n\n", "apply").expect(1)).contains("[y/N]", "Nothing was changed");
        assertThat(folder.runIn(folder.directory, "", "apply").expect(1)).contains("add --yes");
        assertThat(folder.ask("EXISTS DATABASE " + folder.database)).isEqualTo("0");
        assertThat(folder.runIn(folder.directory, "y\n", "apply").expect(0)).contains("[2/2] CREATE TABLE $.events");
    }

    @Test
    void spellingAndDefaultsAreNoDifference() throws Exception {
        folder.apply("""
                CREATE TABLE events (id UInt32 CODEC(ZSTD), amount Nullable(Int32), at DateTime DEFAULT now(), n Nested(a Int8), INDEX i amount TYPE minmax)
                ENGINE = MergeTree() ORDER BY (id) TTL at + INTERVAL 1 YEAR;
                CREATE VIEW totals AS SELECT COUNT(*) AS n FROM events;
                """ + TestFolder.queue("queue", "id UInt32, at DateTime", "CSV"));

        assertThat(folder.plan("""
                create or replace view ${db}.totals as select count() n from ${db}.`events`;
                create table if not exists "events" on cluster default (id UInt32 codec(ZSTD(1)), amount INT NULL, at DateTime default NOW(), `n.a` Array(Int8),
                  index i amount type minmax granularity 1) primary key id order by id ttl at + toIntervalYear(1) settings index_granularity = 8192;
                create table queue (id UInt32, at DateTime) engine = Kafka settings kafka_format = 'CSV', kafka_group_name = '${db}', kafka_num_consumers = 1,
                  kafka_topic_list = '${db}', kafka_broker_list = '${brokers}'
                """, "--check")).contains("no steps");
    }

    @Test
    void allKindsOfObjectAreCheckedBeforeAnyExistsAndComeInOrder() throws Exception {
        String schema = """
                CREATE VIEW named AS SELECT id, dictGet('names', 'name', id) AS name, joinGet('labels', 'label', id) AS label, ${db}_twice(amount) AS amount FROM orders FINAL;
                CREATE MATERIALIZED VIEW revenue REFRESH EVERY 1 SECOND INCREMENTAL AS SELECT id % 2 AS odd, sum(amount) AS total FROM orders_all GROUP BY odd;
                CREATE MATERIALIZED VIEW top REFRESH EVERY 1 HOUR ENGINE = MergeTree ORDER BY odd AS SELECT * FROM revenue;
                CREATE MATERIALIZED VIEW to_lake TO lake AS SELECT toInt64(id) AS id FROM queue;
                CREATE VIEW by_id AS SELECT * FROM cluster(default, orders) WHERE id = {id:UInt64};
                CREATE MATERIALIZED VIEW letters ENGINE = MergeTree ORDER BY error AS SELECT error FROM system.dead_letter_queue;
                CREATE TABLE lake (id Int64) ENGINE = IcebergLocal('${db}');
                CREATE TABLE queue (id UInt64) ENGINE = Kafka(${db}_kafka) SETTINGS kafka_handle_error_mode = 'dead_letter_queue';
                CREATE NAMED COLLECTION ${db}_kafka AS kafka_broker_list = '${brokers}', kafka_topic_list = '${db}', kafka_group_name = '${db}', kafka_format = 'CSV';
                CREATE TABLE orders_all AS orders ENGINE = Distributed(default, currentDatabase(), orders, id);
                CREATE TABLE orders (id UInt64, amount UInt32, name String DEFAULT dictGet('names', 'name', id)) ENGINE = ReplacingMergeTree ORDER BY id;
                CREATE DICTIONARY names (id UInt64, name String) PRIMARY KEY id SOURCE(CLICKHOUSE(TABLE 'people')) LIFETIME(0) LAYOUT(FLAT());
                CREATE TABLE people (id UInt64, name String) ENGINE = Log;
                CREATE TABLE labels (id UInt64, label String) ENGINE = Join(ANY, LEFT, id);
                CREATE TABLE state (k String, v String) ENGINE = KeeperMap('/${db}') PRIMARY KEY k;
                CREATE FUNCTION ${db}_twice AS x -> x * 2;
                """;
        folder.apply(schema);
        folder.sql("INSERT INTO $.people VALUES (1, 'Ann')", "INSERT INTO $.orders (id, amount) VALUES (1, 4)");
        assertThat(folder.ask("SELECT * FROM $.named")).isEqualTo("1\tAnn\t\t8");
        folder.requirePulledAlike();

        String changed = schema.replace("x * 2", "x * 3")
                .replace("1 HOUR", "2 HOUR")
                .replace("FROM orders_all", "FROM orders_all WHERE amount > 0")
                .replace("FLAT", "HASHED")
                .replace("'CSV'", "'TSV'")
                .replace("lake (id Int64)", "lake (id Int64, more String)");
        assertThat(headsOf(applyStepByStep(changed, () -> {}))).hasSize(7)
                .contains("ALTER TABLE revenue MODIFY QUERY", "ALTER TABLE top MODIFY REFRESH",
                        "CREATE OR REPLACE VIEW named AS SELECT", "CREATE OR REPLACE DICTIONARY names",
                        "ALTER TABLE lake ADD COLUMN");
        assertThat(folder.ask("SELECT amount FROM $.named")).isEqualTo("12");

        Files.delete(folder.directory.resolve("database.sql"));
        folder.apply("", "--allow-drop");
        assertThat(folder.ask("EXISTS DATABASE " + folder.database)).isEqualTo("0");
        assertThat(folder.ask("SELECT count() FROM _folders.applied WHERE folder = '" + folder.database + "'"))
                .isEqualTo("0");
    }

    @Test
    void allMistakesAreReportedAtOnceWithTheirPlaces() throws Exception {
        folder.write("sub/more.sql",
                "-- Größe\r\nCREATE TABLE wide (\r\n  name String COMMENT 'Größe', size Int8 NOT,\r\n) ORDER BY name;\r\nCREATE VIEW of_wide AS SELECT * FROM wide");

        String mistakes = folder.mistakesOf(EVENTS + """
                CREATE TABLE typed (
                    id UInt32,
                    name Strng
                ) ORDER BY id;
                CREATE VIEW sums AS
                SELECT sum(amuont) FROM events;
                CREATE TABLE queue (id UInt8) ENGINE = Kafka('${brokers}', '${topic}', 'g', 'CSV');
                INSERT INTO events VALUES (1, 2);
                -- history: kep
                CREATE MATERIALIZED VIEW wrong TO events AS SELECT id, 1 AS extra FROM of_typed;
                CREATE VIEW of_typed AS SELECT * FROM typed;
                CREATE TABLE events (id UInt8) ORDER BY id;
                CREATE TABLE tuned (id UInt8) ENGINE = Kafka('b:1', 't', 'g', 'CSV')
                  SETTINGS kafka_num_consumer = 2;
                """);

        assertThat(mistakes.lines().map(line -> line.replaceFirst(": Code.*\\((\\w+)\\)$", " $1"))).as(mistakes)
                .containsExactly("schema.sql:4:10 UNKNOWN_TYPE",
                        "schema.sql:7:12 UNKNOWN_IDENTIFIER", "schema.sql:8:61 BAD_ARGUMENTS",
                        "schema.sql:9:1 QUERY_NOT_ALLOWED", "schema.sql:10:1 SYNTAX_ERROR",
                        "schema.sql:13:1 TABLE_ALREADY_EXISTS", "schema.sql:15:12 UNKNOWN_SETTING",
                        "sub/more.sql:3:45 SYNTAX_ERROR", "8 mistakes in the files.");
        assertThat(folder.run("apply", "--yes").expect(1)).contains("8 mistakes");
        assertThat(folder.ask("EXISTS DATABASE " + folder.database)).isEqualTo("0");
    }

    @Test
    void aVariableStaysText() throws Exception {
        String value = "it's\\ a ${x}\n'); DROP TABLE t; --";
        String schema = "CREATE TABLE `t ${v}` (x UInt8) ORDER BY x COMMENT '${v} $${v}'; -- ${unset}";
        folder.write("schema.sql", schema);
        folder.run("apply", "--yes", "--var", "v=" + value).expect(0);

        assertThat(folder
                .ask("SELECT name = 't ' || " + SqlText.string(value) + ", comment = " + SqlText.string(value + " ${v}")
                        + " FROM system.tables WHERE database = '" + folder.database + "'"))
                .isEqualTo("1\t1");
        folder.requirePulledAlike();
        assertThat(folder.mistakesOf("CREATE TABLE t (x UInt8) ORDER BY ${v}", "--var", "v=x; DROP"))
                .contains("must stand in quotes");
    }

    @Test
    void aNewKeyAndANewColumnLoseNoRow() throws Exception {
        folder.apply(EVENTS + QUEUE + LOADER);
        sendOne();
        String schema = "CREATE TABLE events (id UInt64, total UInt32, amount UInt32) ENGINE = ReplacingMergeTree PARTITION BY id % 2 ORDER BY (amount, id);\n"
                + TestFolder.queue("queue", "id UInt64, amount UInt32, total UInt32", "JSONEachRow")
                + "-- history: reprocess\n" + LOADER.replace("amount", "amount, total");
        assertThat(folder.ask("SELECT count() FROM $.events" + WAIT)).isEqualTo("1");
        assertThat(folder.plan(schema)).contains("Goes through 1 row");

        List<String> steps = applyStepByStep(schema, this::sendOne);

        assertThat(headsOf(steps)).containsExactly("ALTER TABLE events ADD COLUMN",
                "REBUILD TABLE events MODIFY COLUMN", "ALTER TABLE queue ADD COLUMN",
                "ALTER TABLE queue MODIFY COLUMN", "ALTER TABLE loader MODIFY QUERY", "REBUILD TABLE events COMMIT",
                "REPROCESS VIEW loader PARTITION ALL");
        assertThat(folder.ask("SELECT count(), uniqExact(id), min(total) FROM $.events" + WAIT))
                .isEqualTo(messageCount + "\t" + messageCount + "\t10");
    }

    @Test
    void aChangedQueryMustSayWhatBecomesOfItsRows() throws Exception {
        folder.apply(EVENTS + QUEUE + LOADER);
        sendOne();
        assertThat(folder.ask("SELECT count() FROM $.events" + WAIT)).isEqualTo("1");
        String doubling = LOADER.replace("amount", "amount * 2 AS amount");

        assertThat(folder.mistakesOf(EVENTS + QUEUE + doubling)).contains("schema.sql:3:1", "history: keep");
        folder.apply(EVENTS + QUEUE + "-- history: keep\n" + doubling);
        sendOne();
        assertThat(folder.ask("SELECT groupArray(amount) FROM (SELECT amount FROM $.events ORDER BY id)" + WAIT))
                .isEqualTo("[10,20]");

        String filtering = "-- history: reprocess\n" + LOADER.replace(";", " WHERE id > 0;");
        folder.write("schema.sql", EVENTS + QUEUE + filtering);
        assertThat(folder.run("apply", "--yes").expect(1)).contains("This step has failed: REPROCESS VIEW",
                "-- compare: no");
        assertThat(folder.run("plan", "--check").expect(3)).contains("1 step");
        folder.apply(EVENTS + QUEUE + "-- compare: no\n" + filtering);
        assertThat(folder.ask("SELECT * FROM $.events")).isEqualTo("1\t10");
    }

    @Test
    void newAndChangedViewsGetTheHistory() throws Exception {
        folder.apply(EVENTS + QUEUE + LOADER);
        sendOne();
        String views = """
                CREATE MATERIALIZED VIEW totals ENGINE = SummingMergeTree ORDER BY k AS SELECT 0 AS k, sum(amount) AS total FROM events;
                CREATE TABLE seen (id UInt32) ORDER BY id;
                CREATE MATERIALIZED VIEW of_queue TO seen AS SELECT id FROM queue;
                CREATE MATERIALIZED VIEW of_events TO seen AS SELECT id FROM events;
                """;
        applyStepByStep(EVENTS + QUEUE + LOADER + views, this::sendOne);
        assertThat(folder.ask("SELECT (SELECT sum(total) FROM $.totals), (SELECT count() FROM $.seen)" + WAIT))
                .isEqualTo(10 * messageCount + "\t" + 2 * messageCount);

        folder.apply(EVENTS + QUEUE + LOADER + views.replace("sum(amount)", "sum(amount + 1)"));
        assertThat(folder.ask("SELECT sum(total) FROM $.totals")).isEqualTo(Integer.toString(11 * messageCount));
        assertThat(folder.mistakesOf(
                EVENTS + QUEUE + LOADER + views + "CREATE MATERIALIZED VIEW third TO seen AS SELECT id FROM events"))
                .contains("history: add");
    }

    @Test
    void aViewIsComputedAgainFromKafkaOnlyIfRowsMayBeDropped() throws Exception {
        String view = "CREATE MATERIALIZED VIEW totals ENGINE = SummingMergeTree ORDER BY k AS SELECT 0 AS k, sum(amount) AS total FROM queue;";
        folder.apply(QUEUE + view);
        assertThat(folder.plan(QUEUE + view.replace("(amount)", "(amount + 1)"))).contains("Kafka no longer has",
                "add --allow-drop");
    }

    @Test
    void aNewStageDoesNotRunBesideTheViewThatItReplaces() throws Exception {
        folder.apply(EVENTS + QUEUE + LOADER);
        String staged = EVENTS + QUEUE + """
                CREATE TABLE raw (id UInt32, amount UInt32) ORDER BY id;
                -- history: none
                CREATE MATERIALIZED VIEW to_raw TO raw AS SELECT id, amount FROM queue;
                -- history: keep
                CREATE MATERIALIZED VIEW from_raw TO events AS SELECT id, amount FROM raw;
                """;
        assertThat(folder.mistakesOf(staged, "--allow-drop")).contains("both ways", "-- renamed from $.loader");
        applyStepByStep(staged.replace("-- history: keep", "-- renamed from loader\n-- history: keep"), this::sendOne);
        assertThat(folder.ask("SELECT count() FROM $.events" + WAIT)).isEqualTo(Integer.toString(messageCount));
    }

    @Test
    void aViewThatWasDroppedByHandDoesNotAddItsHistoryAgain() throws Exception {
        String schema = EVENTS + "CREATE TABLE seen (id UInt32) ORDER BY id;\n";
        folder.apply(schema);
        folder.sql("INSERT INTO $.events VALUES (1, 1)", "INSERT INTO $.seen VALUES (7)");
        String adding = schema + "-- history: add\nCREATE MATERIALIZED VIEW copy TO seen AS SELECT id FROM events;";
        folder.apply(adding);
        folder.sql("DROP VIEW $.copy");
        assertThat(folder.mistakesOf(adding)).contains("has been there before");
        folder.apply(adding.replace("add", "keep"));
        assertThat(folder.ask("SELECT count() FROM $.seen")).isEqualTo("2");
    }

    @Test
    void theColumnsThatALakeGetsFromItsViewAreNoDifference() throws Exception {
        folder.apply("");
        folder.sql("CREATE TABLE $.orders (id Int64, old Int32, n Int32) ENGINE = ReplacingMergeTree ORDER BY id");
        String schema = """
                CREATE TABLE lake (id Int64, old Int32, n Int32) ENGINE = IcebergLocal('${db}') ORDER BY id;
                CREATE MATERIALIZED VIEW to_lake REFRESH EVERY 1 HOUR INCREMENTAL TO lake AS SELECT * FROM orders;
                """;
        folder.apply(schema);
        folder.sql("ALTER TABLE $.orders DROP COLUMN old, MODIFY COLUMN n Int64, ADD COLUMN note String",
                "SYSTEM REFRESH VIEW $.to_lake", "SYSTEM WAIT VIEW $.to_lake");
        assertThat(folder.plan(schema, "--check")).contains("no steps").doesNotContain("Stop");
    }

    @Test
    void aColumnIsRenamedWhileViewsWriteAndReadIt() throws Exception {
        String schema = """
                CREATE TABLE intake (id UInt32, x UInt32) ENGINE = Null;
                -- history: keep
                CREATE MATERIALIZED VIEW loader TO events AS SELECT id, x AS amount FROM intake;
                CREATE TABLE sums (k UInt8, s UInt64) ENGINE = SummingMergeTree ORDER BY k;
                -- history: keep
                CREATE MATERIALIZED VIEW summing TO sums AS SELECT 0 AS k, sum(amount) AS s FROM events;
                CREATE VIEW shown AS SELECT sum(amount) AS s FROM events;
                """;
        folder.apply(EVENTS + schema);
        Work insert = () -> {
            folder.sql("INSERT INTO $.intake VALUES (" + messageCount++ + ", 10)");
            assertThat(folder.ask("SELECT (SELECT s FROM $.shown), (SELECT sum(s) FROM $.sums)"))
                    .isEqualTo(10 * messageCount + "\t" + 10 * messageCount);
        };
        insert.run();
        String renamed = schema.replace("amount", "total");
        assertThat(folder.plan(EVENTS.replace("amount", "total") + renamed)).contains("Stop:",
                "write '-- renamed from amount'");

        applyStepByStep(
                "CREATE TABLE events (\n id UInt32,\n total UInt64 -- renamed from amount\n) ORDER BY id;\n" + renamed,
                insert);

        insert.run();
    }

    @Test
    void aFieldIsRenamedThroughAViewThatTakesAllColumns() throws Exception {
        String schema = EVENTS + QUEUE.replace("JSONEachRow", "CSV")
                + "CREATE MATERIALIZED VIEW loader TO events AS SELECT * FROM queue;\n"
                + "CREATE TABLE everywhere AS events ENGINE = Distributed(default, ${db}, events, id);";
        folder.apply(schema);
        Work sendLine = () -> send(messageCount++ + ",10");
        sendLine.run();

        applyStepByStep(schema.replace("amount UInt32", "\n-- renamed from amount\ntotal UInt32"), sendLine);

        assertThat(folder.ask("SELECT count(), min(total) FROM $.everywhere" + WAIT)).isEqualTo(messageCount + "\t10");
    }

    @Test
    void aDistributedTableFollowsTheConstraintsThatItCopies() throws Exception {
        String plain = EVENTS + "CREATE TABLE everywhere AS events ENGINE = Distributed(default, ${db}, events, id);";
        folder.apply(plain);
        applyStepByStep(plain.replace("amount UInt32", "amount UInt32, CONSTRAINT small CHECK amount < 9"), () -> {});
        assertThat(folder.ask("SHOW CREATE $.everywhere")).contains("CONSTRAINT small");
        applyStepByStep(plain, () -> {});
        assertThat(folder.ask("SHOW CREATE $.everywhere")).doesNotContain("CONSTRAINT");
    }

    @Test
    void aViewIsRenamedOnlyIfItsFileSaysSo() throws Exception {
        folder.apply(EVENTS + QUEUE + LOADER);
        String renamed = LOADER.replace("loader", "feeder");

        assertThat(folder.mistakesOf(EVENTS + QUEUE + renamed, "--allow-drop")).contains("-- renamed from $.loader");
        assertThat(applyStepByStep(EVENTS + QUEUE + "-- renamed from loader\n" + renamed, () -> {}))
                .containsExactly("RENAME TABLE $.loader TO $.feeder");
    }

    @Test
    void viewsMoveToAnotherKafkaTableOfTheSameGroup() throws Exception {
        String views = "-- history: keep\n" + LOADER
                + "CREATE TABLE seen (id UInt32) ORDER BY id;\n-- history: keep\nCREATE MATERIALIZED VIEW second TO seen AS SELECT id FROM queue;\n";
        folder.apply(EVENTS + QUEUE + views);
        sendOne();
        String moved = (EVENTS + QUEUE + views).replace("queue", "inbox");
        assertThat(folder.mistakesOf(moved.replace("'${db}', 'JSON", "'other', 'JSON"), "--allow-drop"))
                .contains("read all messages again");

        applyStepByStep(moved, this::sendOne, "--allow-drop");

        assertThat(folder.ask("SELECT (SELECT count() FROM $.events), (SELECT count() FROM $.seen)" + WAIT))
                .isEqualTo(messageCount + "\t" + messageCount);
    }

    @Test
    void theArgumentsOfAKafkaTableChangeButNotItsGroup() throws Exception {
        folder.apply(EVENTS + QUEUE + LOADER);
        sendOne();
        assertThat(folder.ask("SELECT count() FROM $.events" + WAIT)).isEqualTo("1");
        assertThat(folder.mistakesOf(EVENTS + QUEUE.replace("'${db}', 'JSON", "'other', 'JSON") + LOADER))
                .contains("kafka_group_name", "docs/kafka/positions.md");

        assertThat(folder.apply(EVENTS + QUEUE.replace("JSONEachRow", "CSV") + LOADER))
                .contains("CREATE OR REPLACE TABLE $.queue");

        send("7,8");
        assertThat(folder.ask("SELECT count(), sum(amount) FROM $.events" + WAIT)).isEqualTo("2\t18");
    }

    @Test
    void itDropsOnlyWhatItHasMadeAndOnlyIfAllowed() throws Exception {
        folder.apply(EVENTS + "CREATE TABLE old (x UInt8) ORDER BY x;");
        folder.sql("CREATE TABLE $.by_hand (x UInt8) ORDER BY x", "ALTER TABLE $.events ADD COLUMN note String",
                "INSERT INTO $.events VALUES (1, 2, 'n')");
        String schema = EVENTS.replace(", amount UInt32", "") + "CREATE TABLE fresh (x UInt8) ORDER BY x;";
        folder.write("schema.sql", schema);

        assertThat(folder.run("apply", "--yes").expect(1)).contains("Lost: The values of amount.",
                "Lost: All its rows.", "--allow-drop", "Nothing was changed");
        assertThat(folder.ask("SHOW TABLES FROM " + folder.database)).isEqualTo("by_hand\nevents\nold");
        assertThat(folder.apply(schema, "--allow-drop", "--overwrite"))
                .contains("Drift: In $.events, column note is not of this folder");
        assertThat(folder.ask("SHOW TABLES FROM " + folder.database)).isEqualTo("by_hand\nevents\nfresh");
        assertThat(folder.ask("SELECT * FROM $.events")).isEqualTo("1\tn");

        folder.sql("CREATE MATERIALIZED VIEW $.foreign TO $.fresh AS SELECT x FROM $.by_hand");
        assertThat(folder.mistakesOf(EVENTS, "--allow-drop")).contains("but $.foreign uses it");
        folder.sql("DELETE FROM _folders.applied WHERE folder = '" + folder.database + "'");
        assertThat(folder.plan("", "--allow-drop", "--check")).contains("no steps");
    }

    @Test
    void aTypeThatWouldChangeValuesCountsAsADrop() throws Exception {
        folder.apply(EVENTS);
        folder.sql("INSERT INTO $.events VALUES (1, 300), (2, 3)");

        assertThat(folder.plan(EVENTS.replace("amount UInt32", "amount UInt8")))
                .contains("Lost: 1 values, which UInt8 cannot hold", "Stop:");
        assertThat(folder.apply(EVENTS.replace("amount UInt32", "amount UInt16"))).doesNotContain("Lost");
    }

    @Test
    void whatWasChangedByHandStopsApplyUntilItIsOverwritten() throws Exception {
        String schema = EVENTS.replace(";", " SETTINGS merge_with_ttl_timeout = 60;");
        folder.apply(schema + QUEUE);
        folder.sql("ALTER TABLE $.events MODIFY SETTING merge_with_ttl_timeout = 5",
                "SYSTEM PAUSE $.queue PERMANENTLY");

        assertThat(folder.run("apply", "--yes").expect(1)).contains(
                "Stop: In $.events, setting merge_with_ttl_timeout was changed by hand to: 5",
                "Drift: $.queue was paused by hand");
        assertThat(TestFolder.stepsOf(folder.plan(schema + QUEUE, "--overwrite")))
                .containsExactly("ALTER TABLE $.events (MODIFY SETTING merge_with_ttl_timeout = 60)");
        assertThat(folder.apply(schema.replace("60", "5") + QUEUE)).contains("Nothing to do");
    }

    @Test
    void theColumnsOfNewFieldsAreNoDifference() throws Exception {
        String schema = EVENTS + QUEUE.replace(";", " SETTINGS kafka_new_fields = 'add', kafka_flush_interval_ms = 50;")
                + "CREATE MATERIALIZED VIEW loader TO events AS SELECT * FROM queue;\nCREATE TABLE everywhere AS events ENGINE = Distributed(default, ${db}, events);";
        folder.apply(schema);
        sendOne();
        node.await("SELECT total FROM " + folder.database + ".events", "10");

        assertThat(folder.plan(schema, "--check")).doesNotContain("Drift");
        assertThat(folder.apply(schema.replace("(id UInt32", "(at Date, id UInt32"), "--allow-drop"))
                .doesNotContain("DROP");
        assertThat(folder.requirePulledAlike()).contains("`total`").doesNotContain("Added for");
    }

    @Test
    void aFolderIsKnownByItsNameAndLeavesAnothersObjectsAlone() throws Exception {
        folder.apply(EVENTS);
        Path moved = Files.move(folder.directory, dir.resolve(folder.database + "-moved"));
        Files.writeString(moved.resolve("schema.sql"), "");
        assertThat(folder.runIn(moved, "", "plan").expect(0)).contains("DROP TABLE $.events");

        Files.writeString(moved.resolve("millrace.yaml"),
                "name: other\ndatabase: ${db}\nvariables: {db: " + folder.database + "}");
        folder.runIn(moved, "", "plan", "--check").expect(0);
        Files.writeString(moved.resolve("schema.sql"), EVENTS);
        assertThat(folder.runIn(moved, "", "apply", "--yes").expect(1))
                .contains("belongs to the folder '" + folder.database + "'");
    }

    @Test
    void secretsGetIntoNoPlanFileOrLog() throws Exception {
        String schema = QUEUE.replace(";",
                " SETTINGS kafka_sasl_username = 'ann', kafka_sasl_password = '${password}';")
                + "CREATE NAMED COLLECTION ${db} AS token = '${password}';";
        folder.write("schema.sql", schema);

        String printed = folder.run("apply", "--yes", "--var", "password=hush-one").expect(0)
                + folder.run("plan", "--check", "--var", "password=hush-one").expect(0)
                + folder.run("apply", "--yes", "--var", "password=hush-two").expect(0) + folder.requirePulledAlike();

        assertThat(printed).contains("MODIFY SETTING kafka_sasl_password = '[HIDDEN]'", "ALTER NAMED COLLECTION")
                .doesNotContain("hush");
        assertThat(folder.ask("SELECT * FROM system.query_log") + folder.ask("SELECT * FROM _folders.applied"))
                .contains("[HIDDEN]", folder.database + ".queue")
                .doesNotContain("hush-");
        assertThat(
                folder.mistakesOf(schema.replace("queue", "other").replace("${password}", "[HIDDEN]"), "--allow-drop"))
                .contains("in the place of a secret");
    }

    @Test
    void aPulledCollectionStandsForItsHiddenValues() throws Exception {
        folder.apply("""
                CREATE NAMED COLLECTION ${db} AS kafka_broker_list = '${brokers}', kafka_flush_interval_ms = 500;
                CREATE TABLE queue (id UInt32) ENGINE = Kafka(${db}, kafka_topic_list = '${db}', kafka_group_name = '${db}', kafka_format = 'CSV');
                """);

        assertThat(folder.requirePulledAlike()).contains("kafka_flush_interval_ms = '[HIDDEN]'");
    }

    @Test
    void aReaderCanPlanButApplyNeedsTheGrantsOfEachStep() throws Exception {
        folder.apply(EVENTS);
        String user = folder.database + "_reader";
        node.run("CREATE USER " + user + " SETTINGS readonly = 1", "CREATE USER " + user + "2",
                "CREATE USER " + user + "3",
                "GRANT SELECT, SHOW ON " + folder.database + ".* TO " + user + ", " + user + "2");
        String schema = EVENTS.replace("amount UInt32", "amount UInt32, more String")
                + "CREATE MATERIALIZED VIEW totals ENGINE = MergeTree ORDER BY id AS SELECT id FROM events;";

        assertThat(folder.plan(schema, "--user", user)).contains("ADD COLUMN `more`", "POPULATE");
        assertThat(folder.run("apply", "--yes", "--user", user + "2").expect(1)).contains("ALTER ADD COLUMN",
                "ACCESS_DENIED", "Nothing was changed");
        assertThat(folder.run("plan", "--user", user + "3").expect(1)).contains("ACCESS_DENIED")
                .doesNotContain("amount");
        node.run("GRANT ALTER ADD COLUMN, CREATE VIEW, CREATE TABLE, FEED VIEW, TABLE ENGINE ON *.* TO " + user + "2");
        folder.apply(schema, "--user", user + "2");
        assertThat(folder.ask("SHOW CREATE $.totals")).contains("DEFINER = " + user + "2");
    }

    @Test
    void aPlanDoesNotNameWhatItsUserMayNotSee() throws Exception {
        String names = "CREATE DICTIONARY names (id UInt64, amount UInt32) PRIMARY KEY id"
                + " SOURCE(CLICKHOUSE(DB '${db}' TABLE 'events')) LIFETIME(0) LAYOUT(FLAT());\n";
        String place = "CREATE NAMED COLLECTION ${db}_place AS kafka_broker_list = '${brokers}', kafka_format = 'CSV';\n";
        folder.apply(EVENTS + names + place);
        String user = folder.database + "_owner";
        String hidden = folder.database + "_hidden";
        folder.sql("CREATE USER " + user, "GRANT ALL ON " + folder.database + ".* TO " + user,
                "GRANT TABLE ENGINE ON *.* TO " + user, "GRANT NAMED COLLECTION ADMIN ON * TO " + user,
                "CREATE DATABASE " + hidden,
                "CREATE MATERIALIZED VIEW " + hidden
                        + ".secret ENGINE = MergeTree ORDER BY id AS SELECT id + 1 AS id, amount FROM $.events",
                "CREATE TABLE " + hidden
                        + ".secret_too (id UInt64, amount UInt32 DEFAULT dictGet('$.names', 'amount', id)) ORDER BY id",
                "CREATE TABLE " + hidden + ".secret_queue (id UInt32) ENGINE = Kafka(" + folder.database
                        + "_place, kafka_topic_list = 'unread', kafka_group_name = 'unread')");

        for (String schema : List.of(EVENTS.replace(", amount UInt32", "") + names + place,
                EVENTS.replace("amount UInt32", "\ntotal UInt32 -- renamed from amount\n") + names + place,
                EVENTS.replace("id UInt32", "id String") + names + place, EVENTS + names, EVENTS + place, place)) {
            folder.write("schema.sql", schema);
            assertThat(folder.run("plan", "--allow-drop").expect(1)).contains(hidden + ".secret");
            assertThat(folder.run("plan", "--allow-drop", "--user", user).expect(1)).contains("may not see")
                    .doesNotContain("secret");
        }
        assertThat(node.ask("user=" + user, "REBUILD TABLE " + folder.database + ".events MODIFY COLUMN id String"))
                .contains("may not see")
                .doesNotContain("secret");
        folder.sql("DROP DATABASE " + hidden);
    }

    @Test
    void aFolderAdoptsOnlyWhatItsUserMayDrop() throws Exception {
        folder.apply("");
        String user = folder.database + "_editor";
        folder.sql(EVENTS.replace("events", "$.events"), "CREATE USER " + user,
                "GRANT SHOW, ALTER ON " + folder.database + ".* TO " + user);
        folder.write("schema.sql", EVENTS.replace(";", " COMMENT 'mine';"));
        assertThat(folder.run("apply", "--yes", "--user", user).expect(1)).contains("needs the grant to drop it",
                "Nothing was changed");
    }

    @Test
    void twoAtOnceRunEachStepOnce() throws Exception {
        folder.apply(EVENTS);
        folder.sql("INSERT INTO $.events SELECT number, 1 FROM numbers(1000)");
        folder.write("schema.sql", EVENTS.replace("ORDER BY id", "ORDER BY (amount, id)")
                + "CREATE TABLE copies AS events;\nCREATE MATERIALIZED VIEW copying TO copies AS SELECT * FROM events");

        List<CompletableFuture<TestFolder.Outcome>> runs = Stream.generate(
                () -> CompletableFuture.supplyAsync(() -> folder.run("apply", "--yes"),
                        task -> Thread.ofVirtual().start(task)))
                .limit(2)
                .toList();

        runs.forEach(run -> run.join().expect(0));
        assertThat(folder.ask("SELECT count() FROM $.copies")).isEqualTo("1000");
        assertThat(folder.ask("SELECT count() FROM system.jobs WHERE database = '" + folder.database + "'"))
                .isEqualTo("2");
    }

    @Test
    void applyWaitsForAJobThatIsStillRunning() throws Exception {
        folder.apply(EVENTS);
        folder.sql("INSERT INTO $.events SELECT number, 1 FROM numbers(1000)");
        cluster.admin(NODE, "failpoint", "arm", "job.2.before=pause:120000").expect(0);
        folder.sql("REBUILD TABLE $.events ORDER BY (amount, id) SETTINGS wait_for_job = 0");
        String schema = EVENTS.replace("ORDER BY id", "ORDER BY (amount, id)");

        assertThat(folder.plan(schema)).contains("Waiting: A job is using $.events");
        cluster.admin(NODE, "failpoint", "disarm", "job.2.before").expect(0);
        assertThat(folder.apply(schema)).contains("Nothing to do");
    }

    @Test
    void aMirroredDatabaseIsOneStatementAndItsViewsWaitForItsTables() throws Exception {
        String mirror = folder.database + "_shop";
        String topic = mirror + ".public.orders";
        broker.createTopic(topic, 1);
        try (KafkaProducer<String, byte[]> producer = broker.producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, "{\"id\":1}",
                    """
                    {"before":null,"after":{"id":1,"total":5},"op":"r","ts_ms":1700000000000,"source":{"connector":"postgresql","name":"shop",\
                    "ts_ms":1700000000000,"snapshot":"last","db":"shop","schema":"public","table":"orders","lsn":100}}"""
                            .getBytes(StandardCharsets.UTF_8)))
                    .get();
        }
        String schema = "CREATE DATABASE ${db}_shop ENGINE = Debezium('${brokers}', '${db}_shop.public.*');\n"
                + "CREATE MATERIALIZED VIEW revenue REFRESH EVERY 1 SECOND INCREMENTAL AS SELECT sum(total) AS total FROM ${db}_shop.orders;";

        assertThat(folder.apply(schema)).contains("which a mirror has yet to create");
        assertThat(folder.ask("SELECT total FROM $.revenue" + WAIT)).isEqualTo("5");
        Path pulled = dir.resolve(mirror);
        assertThat(folder.runIn(pulled, "", "pull", "--database", mirror).expect(0)).contains("Wrote 3 files");
        assertThat(Files.readString(pulled.resolve("_database.sql"))).contains("Debezium(", ".public.*'");
        assertThat(folder.runIn(pulled, "", "plan", "--check").expect(0)).doesNotContain("Drift");

        assertThat(applyStepByStep(schema.replace("*');", "*') SETTINGS kafka_max_block_size = 500;"), () -> {}))
                .hasSize(2);
        folder.apply("", "--allow-drop");
        assertThat(folder.ask("EXISTS DATABASE " + mirror)).isEqualTo("0");
    }

    @Test
    void pipeWritesIntoAFolder() throws Exception {
        sendOne();
        folder.apply("");
        PrintStream none = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

        assertThat(PipeCommand.run(new String[] {broker.bootstrap(), folder.database, "--table", "piped", "--folder",
            folder.directory.toString(),
            "--database", folder.database, "--port", Integer.toString(node.httpPort())}, none, none)).isZero();

        folder.apply("");
        assertThat(folder.ask("SELECT amount FROM $.piped" + WAIT)).isEqualTo("10");
    }

    @Test
    void pipeNamesTheVariableOfASecretAfterItsTopic() throws Exception {
        sendOne();
        folder.apply("");
        PrintStream none = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

        assertThat(PipeCommand.run(new String[] {broker.bootstrap(), folder.database, "--folder",
            folder.directory.toString(), "--database", folder.database, "--port", Integer.toString(node.httpPort()),
            "--set", "kafka_sasl_password=hunter2", "--set", "kafka_sasl_username=ann"}, none, none)).isZero();

        assertThat(folder.directory.resolve(folder.database + ".sql")).content()
                .contains("${" + folder.database + "_secret1}")
                .doesNotContain("hunter2");
    }

    @Test
    void markdownKeepsNamesAndCommentsAsText() throws Exception {
        String markdown = folder.plan("CREATE TABLE `<b>*` (x UInt8) ORDER BY x COMMENT '```'", "--markdown");

        assertThat(markdown).startsWith("### Folder ").contains("\\<b\\>\\*", "````sql\nCREATE TABLE");
    }
}
