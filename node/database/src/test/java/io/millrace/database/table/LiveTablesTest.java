package io.millrace.database.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.access.change.AccessChange;
import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.AccessStep;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.DroppedTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.gauge.TableGauges;
import io.millrace.database.meter.MeterList;
import io.millrace.database.meter.PrometheusText;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.database.table.mergetree.BackPressure;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.database.table.ttl.Retention;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.InsertTarget;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaPhase;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartitionIds;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.PartTransfers;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.TableState;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The start of a node's tables over a disk in memory. */
@Timeout(300)
final class LiveTablesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    private final MemoryDisk disk = new MemoryDisk();
    /** The configuration's section. */
    private volatile KafkaSection kafka = KafkaSection.EMPTY;

    /** One run of the node, as far as tables need it. */
    private final class Run implements AutoCloseable {
        private final MemoryZnodes znodes = zooKeeper.connect();
        private final PartStore store = PartStore.open(disk.open(), Failpoints.NONE, InstantSource.system());
        private final Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofMillis(200));
        private final Replicas replicas;
        private final Merges merges;
        private final BlockInserter inserter;
        private final LiveTables tables;
        private final TableLifecycle lifecycle;

        Run() {
            this(TableFixture.CONTEXTS);
        }

        /** @param contexts what definitions are compiled with */
        Run(Supplier<QueryContext> contexts) {
            WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, "n1", "inst", UUID.randomUUID().toString(),
                    TIMEOUT);
            ReplicaContext context = new ReplicaContext(store, znodes, fence,
                    new Committer(znodes, fence, TIMEOUT, Failpoints.NONE), ephemerals,
                    new Members(znodes, ephemerals), new NoPeers(), Ticker.SYSTEM, Threads.PLATFORM,
                    InstantSource.system(), TableStorage.randomPartIds(), Failpoints.NONE, (where, failure) -> {
                    });
            replicas = new Replicas(context);
            MergeLimits limits = MergeLimits.ofMachine();
            merges = new Merges(context, limits, MemoryBudget.ofHeap());
            inserter = new BlockInserter(context, TIMEOUT);
            tables = new LiveTables(new TableServices(
                    new ServerDefaults(contexts, TableFixture.ZONE, FormatSettings.defaults(TableFixture.ZONE),
                            Path.of("user_files")),
                    new StorageServices(replicas, inserter, MergeServices.of(merges, limits, Meters.NONE),
                            new Retention(context, merges,
                                    new CurrentCatalog(new DdlLog(znodes, fence), fence, () -> Catalog.EMPTY)),
                            new Macros(Map.of("shard", "01", "replica", "n1")),
                            NodeCalls.alone(context.fence().node()),
                            Topologies.of(context.znodes(), context.ticker(), context.fence(), "01"), () -> true),
                    new KafkaServices(() -> kafka,
                            new KafkaTableSettings.SessionDefaults(false, TIMEOUT, TIMEOUT, 1000, 1000), 100,
                            new Ledgers(znodes, Ticker.SYSTEM, TIMEOUT, () -> UUID.randomUUID().toString()),
                            Meters.NONE)));
            lifecycle = new TableLifecycle(tables);
        }

        @Override
        public void close() {
            lifecycle.close();
            merges.close();
            replicas.close();
            ephemerals.close();
            znodes.close();
            store.close();
        }
    }

    private static final class NoPeers implements PartTransfers {
        @Override
        public PartHeader fetchPart(PeerAddress peer, PartId part, IncomingFile file, HeaderCheck check)
                throws RefusedException {
            throw new RefusedException(RefusedException.Reason.NOT_HERE, "nobody is there");
        }

        @Override
        public TableState fetchState(PeerAddress peer, UUID table) throws RefusedException {
            throw new RefusedException(RefusedException.Reason.NOT_HERE, "nobody is there");
        }
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("the condition within 120 s").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }

    @Test
    void tooManyPartsMakeAConsumerOfferItsBlockAgain() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.a (x UInt64) ENGINE = MergeTree ORDER BY x");
        TableEntry entry = Catalogs.table(catalog, "a");
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            TableWriter writer = run.tables.inserts()
                    .writer(entry, new TableWriter.Options(false, "", 0, false, TIMEOUT, true, InsertLimits.NONE));
            writer.write(TableFixture.row(Map.of("x", 1L)), null);
            writer.write(TableFixture.row(Map.of("x", 2L)), null);
            BackPressure pressure = new BackPressure("default.a",
                    run.replicas.find(entry.uuid()).orElseThrow().storage().index(),
                    new MergeSettings(100, 1 << 20, 0, 0, 2),
                    MergeServices.of(run.merges, MergeLimits.ofMachine(), Meters.NONE),
                    Ticker.SYSTEM);
            assertThatThrownBy(() -> pressure.admit(List.of(PartitionIds.ALL), InsertLimits.NONE, true))
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContaining("Too many parts (2)");
        }
    }

    @Test
    void onlyAChangeOfItsDefinerMakesAPlanAnew() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.a (x UInt64) ENGINE = Null",
                "CREATE TABLE default.b (x UInt64) ENGINE = Null",
                "CREATE MATERIALIZED VIEW default.v TO default.b DEFINER = olga AS SELECT x FROM default.a");
        TableEntry source = Catalogs.table(catalog, "a");
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            Consumer<String> access = text -> run.lifecycle.follow(AccessStep.apply(run.tables.catalog(),
                    new AccessChange((AccessStatement) SqlParser.parse(text).statement(), Principal.of("default"),
                            "default", UUID.randomUUID(), AccessChange.Logins.NONE,
                            AccessChange.Outsiders.of(run.tables.principals().config()))));
            InsertPlans plans = run.tables.inserts();
            // As on a node whose configuration lacks the definer.
            assertThatThrownBy(() -> plans.planOf(source)).hasMessageContainingAll("default.v", "no user `olga`");
            List.of("CREATE USER olga, other", "GRANT ALL ON default.* TO olga").forEach(access);
            InsertPlan plan = plans.planOf(source);

            access.accept("GRANT SELECT ON default.a TO other");
            assertThat(plans.planOf(source)).isSameAs(plan);
            access.accept("REVOKE SELECT(x) ON default.a FROM olga");
            assertThatThrownBy(() -> plans.planOf(source))
                    .hasMessageContainingAll("default.v", "olga", "SELECT(x) ON default.a");
        }
    }

    @Test
    void anInsertWithoutEnoughReplicasOrRoomLeavesNothing() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.a (x UInt64) ENGINE = ReplicatedMergeTree ORDER BY x");
        TableEntry entry = Catalogs.table(catalog, "a");
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            Consumer<String> insert = quorum -> run.tables.inserts()
                    .writer(entry, new TableWriter.Options(false, "", 0, false, TIMEOUT, true,
                            InsertLimits.of(SettingValues.DEFAULTS.with(QuerySettings.INSERT_QUORUM, quorum))))
                    .write(TableFixture.row(Map.of("x", 1L)), null);
            insert.accept("auto");
            assertThatThrownBy(() -> insert.accept("2")).isInstanceOfSatisfying(UserException.class,
                    e -> assertThat(e.code()).isEqualTo(ErrorCode.TOO_FEW_LIVE_REPLICAS));
            run.replicas.diskRoom().keepFree(Long.MAX_VALUE);
            assertThatThrownBy(() -> insert.accept("0")).isInstanceOfSatisfying(UserException.class,
                    e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_ENOUGH_SPACE));
            TableStorage storage = run.replicas.find(entry.uuid()).orElseThrow().storage();
            assertThat(storage.rowCount()).isEqualTo(1);
            assertThat(storage.prepared()).isEmpty();
        }
    }

    @Test
    void aStartOnAFullDiskGoesOnWhenThereIsRoom() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.a (x UInt64) ENGINE = MergeTree ORDER BY x",
                "CREATE TABLE default.b (x UInt64) ENGINE = MergeTree ORDER BY x");
        TableEntry b = Catalogs.table(catalog, "b");
        PartId part;
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            TableReplica table = run.replicas.find(b.uuid()).orElseThrow();
            await(() -> table.view().appliedIndex() >= -1 && table.view().lastError().isEmpty()
                    && table.view().phase() == ReplicaPhase.FOLLOWING);
            Block block = TableFixture.row(Map.of("x", 1L));
            try (PreparedParts insert = run.inserter.prepare("t",
                    List.of(new InsertTarget(table,
                            new InsertRows(block, RowPartitions.single(PartitionIds.ALL),
                                    SortKey.of(block, List.of("x")), List.of()),
                            "", 0, Optional.empty())))) {
                insert.commit(List.of());
            }
            part = table.storage().partSet().getFirst().partId();
        }
        disk.lose(part); // to be noted by the next start, which takes room
        try (Run run = new Run()) {
            disk.setFull(true);
            assertThatThrownBy(() -> run.lifecycle.start(catalog)).isInstanceOf(RetriableException.class);
            disk.setFull(false);
            run.lifecycle.start(catalog);
            assertThat(run.replicas.all()).extracting(TableReplica::tableId)
                    .containsExactlyInAnyOrder(b.uuid(), Catalogs.table(catalog, "a").uuid());
        }
    }

    @Test
    void aClosedTableLosesItsPartsWhenItIsDropped() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.a (x UInt64) ENGINE = MergeTree ORDER BY x");
        TableEntry table = Catalogs.table(catalog, "a");
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            run.tables.inserts()
                    .writer(table, new TableWriter.Options(false, "", 0, false, TIMEOUT, true, InsertLimits.NONE))
                    .write(TableFixture.row(Map.of("x", 1L)), null);
            CatalogStep kept = DroppedTables.keep(CatalogMachine.apply(catalog, Catalogs.parse("DROP TABLE default.a")),
                    0);
            run.lifecycle.follow(kept);
            assertThat(run.store.records(table.uuid())).hasSize(1);
            run.lifecycle.follow(DroppedTables.free(kept.next(), _ -> true));
            assertThat(run.store.records(table.uuid())).isEmpty();
        }
    }

    private static String reason(Run run, Catalog catalog, String table) {
        return run.tables.reason(Catalogs.table(catalog, table)).orElse("");
    }

    @Test
    void aViewIsThereWheneverItsTablesAre() {
        Catalog whole = Catalogs.after("CREATE TABLE default.b (x UInt64) ENGINE = Memory",
                "CREATE VIEW default.a AS SELECT x FROM default.b");
        try (Run run = new Run()) {
            run.lifecycle.start(whole); // the view comes first
            assertThat(reason(run, whole, "a")).isEmpty();
            CatalogStep drop = CatalogMachine.apply(whole, Catalogs.parse("DROP TABLE default.b"));
            run.lifecycle.follow(drop);
            assertThat(reason(run, drop.next(), "a")).contains("default.b");
        }
    }

    @Test
    void aTableThatCannotBeOpenedSaysWhyAndIsDroppedAllTheSame() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.a (x UInt64) ENGINE = "
                + "ReplicatedMergeTree('/t/{gone}', '{replica}') ORDER BY x",
                "CREATE TABLE default.b (x UInt64) ENGINE = Memory");
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            assertThat(reason(run, catalog, "a")).contains("No macro 'gone'");
            assertThat(reason(run, catalog, "b")).isEmpty();
            CatalogStep drop = CatalogMachine.apply(catalog, Catalogs.parse("DROP TABLE default.a"));
            run.lifecycle.follow(drop);
            assertThat(run.tables.table("default", "a")).isEmpty();
        }
    }

    @Test
    void aBugThatOneDefinitionMeetsTakesAwayThatTableAlone() {
        Catalog catalog = Catalogs.after(
                "CREATE TABLE default.a (x UInt64, y UInt64 DEFAULT x + 1) ENGINE = MergeTree ORDER BY x",
                "CREATE TABLE default.b (x UInt64) ENGINE = Memory");
        try (Run run = new Run(() -> {
            throw new IndexOutOfBoundsException("a bug");
        })) {
            run.lifecycle.start(catalog);
            assertThat(reason(run, catalog, "a")).contains("a bug");
            assertThat(reason(run, catalog, "b")).isEmpty();
        }
    }

    @Test
    void aTableThatNoNodeCouldOpenIsRefusedBeforeItIsLogged() {
        try (Run run = new Run()) {
            run.lifecycle.start(Catalog.EMPTY);
            CatalogStep create = CatalogMachine.apply(Catalog.EMPTY,
                    Catalogs.parse("CREATE TABLE default.a UUID '00000000-0000-0000-0000-000000000001' (x UInt8, "
                            + "y UInt8 DEFAULT throwIf(rand() >= 0)) "
                            + "ENGINE = MergeTree ORDER BY x"));
            assertThatThrownBy(() -> run.lifecycle.check(Catalog.EMPTY, create)).isInstanceOf(UserException.class);
        }
    }

    @Test
    @Timeout(60)
    void aliasesThatGrowWithoutEndAreRefused() {
        StringBuilder columns = new StringBuilder("x UInt64, a0 UInt64 ALIAS x");
        for (int i = 1; i < 60; i++) {
            columns.append(", a%d UInt64 ALIAS a%d + a%d".formatted(i, i - 1, i - 1));
        }
        try (Run run = new Run()) {
            run.lifecycle.start(Catalog.EMPTY);
            CatalogStep create = CatalogMachine.apply(Catalog.EMPTY,
                    Catalogs.parse("CREATE TABLE default.a UUID '00000000-0000-0000-0000-000000000001' (" + columns
                            + ") ENGINE = MergeTree ORDER BY x"));
            assertThatThrownBy(() -> run.lifecycle.check(Catalog.EMPTY, create)).isInstanceOf(UserException.class)
                    .hasMessageContaining("has more than 50000 elements");
        }
    }

    @Test
    void aDefaultMayReadAColumnThatIsNotStored() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.a (e String EPHEMERAL, s String DEFAULT upper(e)) "
                + "ENGINE = MergeTree ORDER BY s");
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            assertThat(reason(run, catalog, "a")).isEmpty();
        }
    }

    @Test
    void consumersBeginAnewWhenTheConfigurationTellsThemSomethingElse() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.queue (x UInt64) ENGINE = "
                + "Kafka('127.0.0.1:1', 'topic', 'group', 'JSONEachRow')",
                "CREATE TABLE default.b (x UInt64) ENGINE = Memory",
                "CREATE MATERIALIZED VIEW default.v TO default.b AS SELECT x FROM default.queue");
        TableEntry queue = Catalogs.table(catalog, "queue");
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            KafkaTableConsumer first = run.tables.consumption().require(queue);

            run.lifecycle.followConfiguration();
            assertThat(run.tables.consumption().require(queue)).as("nothing has changed").isSameAs(first);

            kafka = section(Map.of("security_protocol", "sasl_plaintext", "sasl_mechanism", "PLAIN", "sasl_username",
                    "ann", "sasl_password", "new"));
            run.lifecycle.followConfiguration();
            KafkaTableConsumer second = run.tables.consumption().require(queue);
            assertThat(second).isNotSameAs(first);

            for (Map<String, String> useless : List.of(Map.of("no_such_setting", "1"), Map.of("auto_offset_reset", "x"),
                    Map.of("ssl_ca_location", "/no/such/file"))) {
                kafka = section(useless);
                run.lifecycle.followConfiguration();
                assertThat(run.tables.consumption().require(queue)).as("%s cannot be used", useless).isSameAs(second);
            }
        }
    }

    @Test
    void aMissingCertificateIsNoReasonNotToOpenTheOtherTables() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.queue (x UInt64) ENGINE = "
                + "Kafka('127.0.0.1:1', 'topic', 'group', 'JSONEachRow')",
                "CREATE TABLE default.b (x UInt64) ENGINE = Memory",
                "CREATE MATERIALIZED VIEW default.v TO default.b AS SELECT x FROM default.queue");
        kafka = section(Map.of("ssl_ca_location", "/no/such/file"));
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            assertThat(reason(run, catalog, "b")).isEmpty();
            // tries until the file is there
            assertThat(run.tables.consumption().require(Catalogs.table(catalog, "queue"))).isNotNull();
        }
    }

    @Test
    void whoReadsTheMetersAsksForWhatIsFetchedAsOftenForManyTablesAsForOne() {
        List<Integer> questions = new ArrayList<>();
        for (int tables : List.of(1, 5)) {
            Catalog catalog = Catalogs.after(IntStream.range(0, tables)
                    .mapToObj(i -> "CREATE TABLE default.t" + i + " (x UInt64) ENGINE = MergeTree ORDER BY x")
                    .toArray(String[]::new));
            try (Run run = new Run()) {
                run.lifecycle.start(catalog);
                AtomicInteger asked = new AtomicInteger();
                NodeFacts node = (NodeFacts) Proxy.newProxyInstance(NodeFacts.class.getClassLoader(),
                        new Class<?>[] {NodeFacts.class}, (_, method, arguments) -> switch (method.getName()) {
                            case "catalog" -> catalog;
                            case "replica" -> run.replicas.find((UUID) arguments[0]);
                            case "fetches" -> {
                                asked.incrementAndGet();
                                yield run.replicas.fetches();
                            }
                            default -> throw new UnsupportedOperationException(method.getName());
                        });
                MeterList meters = new MeterList();
                TableGauges.showIn(meters, node, Ticker.SYSTEM);
                assertThat(PrometheusText.of(meters, _ -> true))
                        .contains("millrace_replication_delay_seconds{database=\"default\",table=\"t0\"} 0\n");
                questions.add(asked.get());
            }
        }
        assertThat(questions.get(1)).isEqualTo(questions.get(0));
    }

    @Test
    void aTableThatIsBeingDroppedLeavesTheOthersMeters() {
        Catalog catalog = Catalogs.after("CREATE TABLE default.a (x UInt64) ENGINE = MergeTree ORDER BY x",
                "CREATE TABLE default.b (x UInt64) ENGINE = MergeTree ORDER BY x");
        try (Run run = new Run()) {
            run.lifecycle.start(catalog);
            Map<UUID, TableReplica> replicas = run.replicas.all()
                    .stream()
                    .collect(Collectors.toMap(TableReplica::tableId, Function.identity()));
            run.replicas.close(Catalogs.table(catalog, "a").uuid());
            NodeFacts node = (NodeFacts) Proxy.newProxyInstance(NodeFacts.class.getClassLoader(),
                    new Class<?>[] {NodeFacts.class}, (_, method, arguments) -> switch (method.getName()) {
                        case "catalog" -> catalog;
                        case "replica" -> Optional.of(replicas.get((UUID) arguments[0]));
                        default -> List.of();
                    });
            MeterList meters = new MeterList();
            TableGauges.showIn(meters, node, Ticker.SYSTEM);
            assertThat(PrometheusText.of(meters, _ -> true))
                    .contains("millrace_table_rows{database=\"default\",table=\"b\"} 0\n")
                    .doesNotContain("millrace_table_rows{database=\"default\",table=\"a\"}");
        }
    }

    private static KafkaSection section(Map<String, String> values) {
        return new KafkaSection(new KafkaSection.Level(values, List.of()), KafkaSection.Level.EMPTY,
                KafkaSection.Level.EMPTY);
    }
}
