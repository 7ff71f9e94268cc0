package io.millrace.database.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.access.Directories;
import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.table.deduplication.KeyReplay;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.insert.InsertCopies;
import io.millrace.database.table.insert.LetterReplay;
import io.millrace.database.table.insert.OwnRows;
import io.millrace.database.table.insert.ReplayPlan;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.database.table.ttl.Retention;
import io.millrace.ingest.block.BlockTrace;
import io.millrace.ingest.block.MessageRows;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.PreparedInsert;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.ingest.block.Withholding;
import io.millrace.ingest.consume.RangeReader;
import io.millrace.ingest.fetch.Message;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Statement;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.part.ContentHash;
import io.millrace.storage.partrepair.NotReplayableException;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.StringInput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real views and tables over a disk and a ZooKeeper in memory. The test makes the blocks; the broker never answers. */
@Timeout(300)
final class DeadLettersIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Instant NOW = Instant.parse("2026-03-04T05:06:07Z");
    private static final String LETTERS = " SETTINGS materialized_view_error_mode = 'dead_letter_queue'";
    private static final String STORED = " ENGINE = MergeTree ORDER BY id";

    private volatile SettingValues profile = SettingValues.DEFAULTS;
    /** Each runs once. */
    private final Map<String, Runnable> atStep = new ConcurrentHashMap<>();
    private final ServerSocket broker = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final MemoryZnodes znodes = new MemoryZooKeeper(InstantSource.system()).connect();
    private final PartStore store = PartStore.open(new MemoryDisk().open(), Failpoints.NONE, InstantSource.system());
    private final Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofMillis(200));
    private final WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, "n1", "disk", "run", TIMEOUT);
    private final ReplicaContext context = new ReplicaContext(store, znodes, fence,
            new Committer(znodes, fence, TIMEOUT, Failpoints.NONE), ephemerals, new Members(znodes, ephemerals), null,
            Ticker.SYSTEM, Threads.PLATFORM, InstantSource.system(), TableStorage.randomPartIds(),
            step -> Optional.ofNullable(atStep.remove(step)).ifPresent(Runnable::run), (where, failure) -> {
                throw new AssertionError(where, failure);
            });
    private final Replicas replicas = new Replicas(context);
    private final MergeLimits limits = MergeLimits.of(1, 64 << 20);
    private final Merges merges = new Merges(context, limits, MemoryBudget.ofHeap());
    private volatile Catalog catalog = Catalogs.after(DeadLetterTables.STATEMENTS.toArray(String[]::new));
    private volatile boolean hasAllDefinitions = true;
    private final TableServices services = new TableServices(
            new ServerDefaults(() -> TableFixture.CONTEXTS.get().withNow(NOW).withSettings(profile), TableFixture.ZONE,
                    FormatSettings.defaults(TableFixture.ZONE), Path.of("user_files")),
            new StorageServices(replicas, new BlockInserter(context, TIMEOUT),
                    MergeServices.of(merges, limits, Meters.NONE),
                    new Retention(context, merges, new CurrentCatalog(new DdlLog(znodes, fence), fence, () -> catalog)),
                    new Macros(Map.of("shard", "01", "replica", "n1")), NodeCalls.alone(context.fence().node()),
                    Topologies.of(context.znodes(), context.ticker(), context.fence(), "01"), () -> hasAllDefinitions),
            new KafkaServices(() -> KafkaSection.EMPTY,
                    new KafkaTableSettings.SessionDefaults(false, TIMEOUT, TIMEOUT, 1000, 1000), 100,
                    new Ledgers(znodes, Ticker.SYSTEM, TIMEOUT, () -> UUID.randomUUID().toString()), Meters.NONE));
    private final LiveTables tables = new LiveTables(services);
    private final TableLifecycle lifecycle = new TableLifecycle(tables);
    private long nextOffset;

    DeadLettersIT() throws IOException {}

    @AfterEach
    void close() throws IOException {
        broker.close();
        lifecycle.close();
        merges.close();
        replicas.close();
        ephemerals.close();
        znodes.close();
        store.close();
    }

    private void start(String... statements) {
        catalog = Catalogs.after(
                Catalogs.after(catalog, "CREATE TABLE q (id UInt64, s String) ENGINE = Kafka('127.0.0.1:"
                        + broker.getLocalPort() + "', 'events', 'g', 'CSV')"
                        + " SETTINGS kafka_handle_error_mode = 'dead_letter_queue', kafka_poll_timeout_ms = 10"),
                statements);
        lifecycle.start(catalog);
        awaitRegistered();
    }

    /** A consumer would try its commit again; these tests commit once. */
    private void awaitRegistered() {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50));
        while (replicas.all().stream().anyMatch(replica -> replica.view().phase() == ReplicaPhase.REGISTERING)) {
            assertThat(retry.pause(deadline)).as("all tables are registered in time").isTrue();
        }
    }

    private void apply(String statement) {
        CatalogStep step = CatalogMachine.apply(catalog, Catalogs.parse(statement));
        lifecycle.check(catalog, step);
        catalog = step.next();
        lifecycle.follow(step);
        awaitRegistered();
    }

    private TableEntry queue() {
        return Catalogs.table(catalog, "q");
    }

    private TableEngine engine(TableEntry table) {
        return tables.engine(table.uuid()).orElseThrow();
    }

    private SourceBlock block(boolean isTraced, String... messages) {
        KafkaEngine kafka = (KafkaEngine) engine(queue());
        MessageRows rows = RangeReader.newRows(kafka.settings(), "q", kafka.access().columns(),
                Set.of("_key", "_timestamp_ms", "_headers.value", "_offset"), services.server().formats());
        BlockTrace trace = new BlockTrace(isTraced ? 1000 : 0);
        TopicPartition partition = new TopicPartition("events", 3);
        for (String text : messages) {
            Message message = Message
                    .of(new ConsumerRecord<>("events", 3, nextOffset++, 1234, TimestampType.CREATE_TIME, 0, 0,
                            StandardCharsets.UTF_8.encode("key"),
                            text == null ? null : StandardCharsets.UTF_8.encode(text),
                            new RecordHeaders().add("h", new byte[] {'v'}), Optional.empty()));
            try {
                trace.add(partition, message, rows.add("events", 3, message));
            } catch (UserException e) {
                trace.addUnparsed(partition, message, e);
            }
        }
        String token = UUID.randomUUID().toString();
        LedgerKey key = new LedgerKey("g", "events", 3);
        Versioned<LedgerState> held = services.kafka().ledgers().takeOwnership(key, "n1/test", "id", 0);
        return new SourceBlock(rows.build(),
                List.of(new SourceRange("id", "events", 3, nextOffset - messages.length, nextOffset)),
                List.of(new LedgerAdvance(key, held, held.value().advanced(token, nextOffset, -1, Counters.ZERO))),
                token, "g", messages.length, trace, _ -> {}, List.of(), Withholding.NONE);
    }

    private List<Rejection> commit(SourceBlock block) {
        try (PreparedInsert insert = tables.consumption().sinkOf(queue()).prepare(block)) {
            assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
            return insert.rejections();
        }
    }

    private Block select(String query) {
        try (SelectResult result = SelectExecutor.execute(
                ((Statement.SelectStatement) SqlParser.parse(query).statement()).query(), services.contexts().get(),
                tables)) {
            return result.next();
        }
    }

    private String all(String expression, String table) {
        return StringInput
                .of(select("SELECT toString(arraySort(groupArray(" + expression + "))) FROM " + table).column(0))
                .string(0);
    }

    private LetterReplay.Report replay() {
        return tables.consumption()
                .replayLetters(queue().name(), new LetterReplay.Terms(false, _ -> {}),
                        Allowance.unlimited());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n Int8) ENGINE = MergeTree                                | toInt8(s) AS n  | x | computing column n
            n Int8) ENGINE = MergeTree                                | s AS n          | x | destination column n
            n Int8, d Int8 DEFAULT intDiv(1, n)) ENGINE = MergeTree   | s AS n          | 0 | computing column d
            n Int8, CONSTRAINT c CHECK n < 5) ENGINE = MergeTree      | s AS n          | 7 | n = 7
            n Int8) ENGINE = CollapsingMergeTree(n)                   | s AS n          | 7 | n = 7
            n UInt8, v UInt8) ENGINE = ReplacingMergeTree(v, n)       | s AS n          | 7 | n = 7
            n Int8) ENGINE = MergeTree PARTITION BY intDiv(1, n)      | s AS n          | 0 | ILLEGAL_DIVISION
            """)
    void poisonIsFoundAndNamedAtEveryPosition(String table, String selected, String poison, String named) {
        start("CREATE TABLE t (id UInt64, " + table + " ORDER BY id",
                "CREATE MATERIALIZED VIEW v TO t AS SELECT id, " + selected + " FROM q" + LETTERS);
        for (int position = 0; position < 3; position++) {
            long bad = nextOffset + position;
            String[] messages = LongStream.range(nextOffset, nextOffset + 3)
                    .mapToObj(id -> id + "," + (id == bad ? poison : "1"))
                    .toArray(String[]::new);
            assertThat(commit(block(true, messages))).singleElement()
                    .satisfies(r -> assertThat(r.error()).contains(named, "view default.v",
                            "topic: events, partition: 3, offset: " + bad));
        }
        assertThatThrownBy(() -> commit(block(false, "9,1", "10," + poison))).isInstanceOf(PoisonException.class);
        assertThat(all("id", "t")).isEqualTo("[1,2,3,5,6,7]");
        assertThat(all("kafka_offset", "system.dead_letter_queue")).isEqualTo("[0,4,8]");
    }

    /** Only Java's engine has back references, and it needs stack for each repetition. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            n UInt64)                                          ; match(repeat('ab', toUInt32(s)), '(a|b)*c?\\1x') AS n ; TOO_DEEP_RECURSION
            s UInt32, n UInt64 DEFAULT match(repeat('ab', s), '(a|b)*c?\\1x')) ; s                                    ; TOO_DEEP_RECURSION
            n UInt64)                                          ; length(repeat(repeat('a', toUInt32(s)), 1000)) AS n  ; MEMORY_LIMIT_EXCEEDED
            n Array(UInt64))                                   ; arrayWithConstant(toUInt32(s) * 60, id) AS n         ; MEMORY_LIMIT_EXCEEDED
            """)
    void aRowThatExhaustsTheStackOrTheHeapIsADeadLetter(String columns, String selected, String error) {
        start("CREATE TABLE t (id UInt64, " + columns + STORED,
                "CREATE MATERIALIZED VIEW v TO t AS SELECT id, " + selected + " FROM q" + LETTERS);
        assertThatThrownBy(() -> commit(block(false, "1,1", "2,1000000"))).isInstanceOf(PoisonException.class);
        assertThat(commit(block(true, "1,1", "2,1000000", "3,1"))).singleElement()
                .satisfies(letter -> assertThat(letter.error()).contains(error));
        assertThat(all("id", "t")).isEqualTo("[1,3]");
    }

    /** q -> first -> t -> second -> u, and q -> other -> w. */
    private void startChain() {
        start("CREATE TABLE t (id UInt64, s String, about String)" + STORED,
                "CREATE TABLE u (id UInt64, n Int8, about String)" + STORED, "CREATE TABLE w (id UInt64)" + STORED,
                "CREATE TABLE copies (id String)" + STORED,
                "CREATE MATERIALIZED VIEW first TO t AS SELECT id, s, concat(_key, _headers.value[1], toString(_timestamp_ms)) AS about FROM q",
                "CREATE MATERIALIZED VIEW second TO u AS SELECT id, s AS n, about FROM t" + LETTERS,
                "CREATE MATERIALIZED VIEW other TO w AS SELECT sum(intDiv(12, id)) AS id FROM q SETTINGS materialized_view_error_mode = 'skip'",
                "CREATE MATERIALIZED VIEW copy TO copies AS SELECT raw_message AS id FROM system.dead_letter_queue");
    }

    @Test
    void aLetterIsReplayedOnceAndOnlyWhereItIsMissing() {
        startChain();
        commit(block(true, "1,1", "2,x", "3,3,extra", "4,4"));
        assertThat(all("id", "t") + all("id", "u") + all("id", "w") + all("id", "copies"))
                .isEqualTo("[1,2,4][1,4][21]['2,x','3,3,extra']");
        assertThat(
                all("(table_engine, event_date, event_time_microseconds, table, kafka_partition, kafka_key, view_path)",
                        "system.dead_letter_queue WHERE kafka_offset = 1"))
                .isEqualTo(
                        "[('Kafka','2026-03-04','2026-03-04 05:06:07.000000','q',3,'key',['default.first','default.second'])]");
        assertThat(replay().remaining()).isEqualTo(2);

        apply("ALTER TABLE default.q MODIFY SETTING input_format_csv_allow_variable_number_of_columns = 1");
        assertThat(replay().replayed()).isOne();
        apply("ALTER TABLE default.second MODIFY QUERY SELECT id, toInt8OrZero(s) AS n, about FROM default.t");
        atStep.put("insert.1.after", () -> assertThat(replay().replayed()).isOne());
        assertThatThrownBy(this::replay).hasMessageContaining("another replay");

        assertThat(replay()).isEqualTo(new LetterReplay.Report(0, 0, 0, ""));
        assertThat(all("id", "t") + all("id", "u") + all("id", "w")).isEqualTo("[1,2,3,4][1,2,3,4][4,21]");
        assertThat(all("about", "u WHERE id = 2")).isEqualTo("['keyv1970-01-01 00:00:01.234']");
    }

    @Test
    void aTombstoneIsReplayedAsATombstone() {
        start("CREATE TABLE t (id UInt64, CONSTRAINT c CHECK id > 0)" + STORED,
                "ALTER TABLE q MODIFY SETTING kafka_read_tombstones = 1",
                "CREATE MATERIALIZED VIEW v TO t AS SELECT id FROM q" + LETTERS);
        assertThat(commit(block(true, "1,1", null))).hasSize(1);
        apply("ALTER TABLE default.t DROP CONSTRAINT c");
        assertThat(replay().replayed()).isOne();
        assertThat(all("id", "t")).isEqualTo("[0,1]");
    }

    @Test
    void aRepairGivesTheSameRowsAndLetters() {
        startChain();
        moveLedger(NOW.minusSeconds(600));
        SourceBlock block = block(true, "0,1", "2,x", "broken", "3,3", "12,4");
        commit(block);
        moveLedger(NOW.plusSeconds(1));
        for (String name : List.of("default.t", "default.u", "default.w", "default.copies",
                "system.dead_letter_queue")) {
            TableEntry table = catalog.tables().filter(t -> t.name().toString().equals(name)).findFirst().orElseThrow();
            Block stored = select("SELECT * FROM " + name);
            ReplayPlan plan = new ViewReplay(catalog, this::engine, tables, services.server(), "n1", table.uuid(),
                    tables.inserts().shards().router(), "01", _ -> Optional.empty(), new KeyReplay(), OwnRows.NEW,
                    InsertCopies.NONE, group -> services.kafka().ledgers().readGroup(group, _ -> true))
                    .plan(queue(), NOW, NOW);
            assertThat(plan.offer(block.block(), block.trace(), block.ranges(),
                    rows -> rowHashes(rows.block()).equals(rowHashes(stored)))).as(name).isTrue();
        }
    }

    @Test
    void aRevokedDefinerHoldsUpReplaysAndRepairs() {
        Directories access = new Directories().admin("CREATE USER ann", "GRANT ALL ON default.* TO ann");
        catalog = catalog.with(access.directory);
        start("CREATE TABLE t (id UInt64, CONSTRAINT c CHECK id > 0)" + STORED,
                "CREATE MATERIALIZED VIEW v TO t DEFINER = ann AS SELECT id FROM q" + LETTERS);
        SourceBlock block = block(true, "0,a", "1,b");
        assertThat(commit(block)).hasSize(1);
        apply("ALTER TABLE default.t DROP CONSTRAINT c");

        tables.follow(catalog.with(access.admin("REVOKE INSERT ON default.t FROM ann").directory));
        assertThatThrownBy(this::replay).hasMessageContaining("INSERT ON default.t");
        // Recovery tries again after a UserException. A refusal or "false" would have the part declared lost.
        assertThatThrownBy(() -> tables.inserts()
                .replay()
                .replay(Catalogs.table(catalog, "t").uuid(), block.ranges(), NOW, _ -> true))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("INSERT ON default.t");

        tables.follow(catalog);
        assertThat(replay()).isEqualTo(new LetterReplay.Report(1, 0, 0, ""));
        assertThat(all("id", "t")).isEqualTo("[0,1]");
    }

    @Test
    void aNodeThatMayHaveMissedAViewGivesNoPartUp() {
        start("CREATE TABLE t (id UInt64)" + STORED);
        ThrowingCallable repair = () -> tables.inserts()
                .replay()
                .replay(Catalogs.table(catalog, "t").uuid(), block(true, "1,a").ranges(), NOW, _ -> true);
        assertThatThrownBy(repair).isInstanceOf(NotReplayableException.class);
        hasAllDefinitions = false;
        assertThatThrownBy(repair).isInstanceOf(RetriableException.class).hasMessageContaining("DDL log");
    }

    @Test
    void aNodeThatMayHaveMissedAViewReplaysNoLetters() {
        start("CREATE TABLE t (id UInt64, CONSTRAINT c CHECK id > 0)" + STORED,
                "CREATE MATERIALIZED VIEW v TO t AS SELECT id FROM q" + LETTERS);
        assertThat(commit(block(true, "0,a"))).hasSize(1);
        apply("ALTER TABLE default.t DROP CONSTRAINT c");
        hasAllDefinitions = false;
        try (Allowance second = new Allowance(MemoryBudget.ofHeap(), 0, Duration.ofSeconds(1).toNanos(), false)) {
            assertThatThrownBy(() -> second.during(this::replay)).hasMessageContaining("DDL");
        }
        hasAllDefinitions = true;
        assertThat(replay()).isEqualTo(new LetterReplay.Report(1, 0, 0, ""));
    }

    private static List<String> rowHashes(Block rows) {
        return IntStream.range(0, rows.rowCount())
                .mapToObj(row -> ContentHash.of(rows.slice(row, row + 1)).toString())
                .sorted()
                .toList();
    }

    @Test
    void aViewStopsUnlessTheProfileIgnoresErrors() {
        start("CREATE TABLE t (id UInt64)" + STORED, "CREATE MATERIALIZED VIEW v TO t AS SELECT s AS id FROM q");
        SourceBlock block = block(true, "1,1", "2,x", "3,y");
        assertThatThrownBy(() -> commit(block)).isInstanceOfSatisfying(PoisonException.class,
                e -> assertThat(e.stops()).extracting(r -> r.message().offset()).containsExactly(1L));
        profile = SettingValues.DEFAULTS.with(QuerySettings.MATERIALIZED_VIEWS_IGNORE_ERRORS, "1");
        assertThat(commit(block)).hasSize(2);
        assertThat(all("id", "t") + all("kafka_offset", "system.dead_letter_queue")).isEqualTo("[1][]");
    }

    @Test
    void whatIsNotTheFaultOfAMessageMakesNoLetter() {
        start("CREATE TABLE t (id UInt64)" + STORED, "CREATE TABLE other (id String)" + STORED,
                "CREATE MATERIALIZED VIEW v TO t AS SELECT id + (SELECT sum(toUInt8(id)) FROM other) AS id FROM q"
                        + LETTERS);
        atStep.put("insert.1.before", () -> { throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED, "no room"); });
        assertThatThrownBy(() -> commit(block(false, "1,1"))).isInstanceOf(UserException.class).hasMessage("no room");
        tables.inserts()
                .writer(Catalogs.table(catalog, "other"),
                        new TableWriter.Options(false, "", 0, true, TIMEOUT, true, InsertLimits.NONE))
                .write(select("SELECT 'x' AS id"), null);
        assertThatThrownBy(() -> commit(block(true, "1,1", "2,2"))).isInstanceOf(UserException.class)
                .hasMessageContaining("view default.v");
    }

    @Test
    void theTableTakesATtlButKeepsItsNameAndColumns() {
        start();
        apply("ALTER TABLE system.dead_letter_queue MODIFY TTL event_date + INTERVAL 30 DAY");
        for (String statement : List.of("DROP DATABASE system", "DETACH TABLE system.dead_letter_replays",
                "RENAME TABLE default.q TO system.q", "ALTER TABLE system.dead_letter_queue DROP COLUMN error")) {
            assertThatThrownBy(() -> apply(statement)).hasMessageContaining("are fixed");
        }
    }

    private void moveLedger(Instant at) {
        Ledgers ledgers = services.kafka().ledgers();
        LedgerKey key = new LedgerKey("g", "events", 3);
        Versioned<LedgerState> held = ledgers.takeOwnership(key, "n1/test", "id", 0);
        var _ = ledgers.replace(key, held.version(),
                held.value().skippedTo(ledgers.newToken(), new Gap(0, 0, "SEEK", at.toEpochMilli())));
    }
}
