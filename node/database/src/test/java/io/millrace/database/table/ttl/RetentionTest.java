package io.millrace.database.table.ttl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.commit.BlockCommit;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.TableLifecycle;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.MergeServices;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mutation.MutationPlanner;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.Statement;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.mergescheduler.MergeFailpoints;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.MutationFailpoints;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.mergescheduler.TableMutations;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.StringInput;
import io.millrace.values.type.Block;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The background work of one node, round by round, with a clock that the test sets. */
@Timeout(120)
final class RetentionTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long DAY = 86_400;

    private volatile long nowSeconds = 1;
    private final InstantSource clock = () -> Instant.ofEpochSecond(nowSeconds);
    /** Each runs once. */
    private final Map<String, Runnable> atStep = new ConcurrentHashMap<>();
    private final MemoryZnodes znodes = new MemoryZooKeeper(clock).connect();
    /** While it is set, the third column of a part decodes to the values of the fourth, without any damaged byte. */
    private volatile boolean decodesBadly;
    private final MemoryDisk disk = new MemoryDisk();
    private final PartStore store = PartStore.open(decodingBadlyAtWill(disk.open()), Failpoints.NONE, clock);
    private final Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofMillis(200));
    private final WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, "n1", "disk", "run", TIMEOUT);
    private final Members members = new Members(znodes, ephemerals);
    private final ReplicaContext context = new ReplicaContext(store, znodes, fence,
            new Committer(znodes, fence, TIMEOUT, Failpoints.NONE), ephemerals, members, null, Ticker.SYSTEM,
            Threads.PLATFORM, clock, TableStorage.randomPartIds(),
            step -> Optional.ofNullable(atStep.remove(step)).ifPresent(Runnable::run), (where, failure) -> {
                throw new AssertionError(where, failure);
            });
    private final Replicas replicas = new Replicas(context);
    private final MergeLimits limits = MergeLimits.of(1, 64 << 20);
    private final Merges merges = new Merges(context, limits, MemoryBudget.ofHeap());
    private final DdlLog log = new DdlLog(znodes, fence);
    private volatile Catalog catalog = Catalog.EMPTY;
    private final Retention retention = new Retention(context, merges, new CurrentCatalog(log, fence, () -> catalog));
    private final LiveTables tables = new LiveTables(
            new TableServices(new ServerDefaults(TableFixture.CONTEXTS, TableFixture.ZONE, null, Path.of("user_files")),
                    new StorageServices(replicas, new BlockInserter(context, TIMEOUT),
                            MergeServices.of(merges, limits, Meters.NONE), retention,
                            new Macros(Map.of("shard", "01", "replica", "n1")),
                            NodeCalls.alone(context.fence().node()),
                            Topologies.of(context.znodes(), context.ticker(), context.fence(), "01"), () -> true),
                    new KafkaServices(() -> KafkaSection.EMPTY, null, 100, null, Meters.NONE)));
    private final TableLifecycle lifecycle = new TableLifecycle(tables);

    private Medium decodingBadlyAtWill(Medium medium) {
        return (Medium) Proxy.newProxyInstance(Medium.class.getClassLoader(), new Class<?>[] {Medium.class},
                (_, method, arguments) -> {
                    if (decodesBadly && method.getName().startsWith("chunk")
                            && arguments[1].equals(table().columns().get(2).id())) {
                        arguments[1] = table().columns().get(3).id();
                    }
                    try {
                        return method.invoke(medium, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @AfterEach
    void close() {
        lifecycle.close();
        merges.close();
        replicas.close();
        ephemerals.close();
        znodes.close();
        store.close();
    }

    /** Without ordinary merges, so that only the TTL changes parts. */
    private void create(String columns, String ttl, String settings) {
        catalog = Catalogs.after("CREATE TABLE t (k UInt64, d DateTime" + columns + ") ENGINE = MergeTree ORDER BY k "
                + ttl + " SETTINGS max_bytes_to_merge_at_max_space_in_pool = 0" + settings).at(DdlLog.START);
        lifecycle.start(catalog);
    }

    private TableEntry table() {
        return Catalogs.table(catalog, "t");
    }

    private TableMerges tableMerges() {
        return merges.find(table().uuid()).orElseThrow();
    }

    private Block select(String query) {
        try (SelectResult result = SelectExecutor.execute(
                ((Statement.SelectStatement) SqlParser.parse(query).statement()).query(), TableFixture.CONTEXTS.get(),
                tables)) {
            return result.next();
        }
    }

    private void insert(String query) {
        tables.inserts()
                .writer(table(), new TableWriter.Options(false, "", 100, true, TIMEOUT, true, InsertLimits.NONE))
                .write(select(query), null);
    }

    private void insertAt(long... seconds) {
        insert("SELECT toUInt64(arrayJoin(" + Arrays.toString(seconds) + ")) AS k, toDateTime(k) AS d");
    }

    private String value(String aggregate) {
        return StringInput.of(select("SELECT toString(" + aggregate + ") FROM default.t").column(0)).string(0);
    }

    /** Runs a round, and returns the rows that are left. */
    private long roundAt(long seconds) {
        nowSeconds = seconds;
        retention.doWork(false);
        return Long.parseLong(value("count()"));
    }

    private List<Integer> levels() {
        return replicas.find(table().uuid())
                .orElseThrow()
                .storage()
                .partSet()
                .stream()
                .map(part -> part.fact().level())
                .toList();
    }

    private long logElsewhere(String statement) {
        return log.append(LoggedStatement.of(statement, "n2", statement, Map.of()),
                Deadline.after(Ticker.SYSTEM, TIMEOUT));
    }

    private void apply(String statement, long index) {
        CatalogStep step = CatalogMachine.apply(catalog.at(index), Catalogs.parse(statement));
        catalog = step.next();
        lifecycle.follow(step);
    }

    @Test
    void coldPartsHaveTheirOwnRoundsSoThatNoOtherWaitsForTheBucket() {
        MemoryObjects bucket = new MemoryObjects(() -> 0);
        try (ColdDisks disks = new ColdDisks(List.of(ColdDisk.open("s3", bucket.at(""), Optional.empty(),
                Meters.NONE)))) {
            store.coldParts().use(disks);
            var _ = members.clusterId("cluster");
            create("", "TTL d + 100", "");
            insertAt(10, 500);
            PartId first = replicas.find(table().uuid()).orElseThrow().storage().partSet().getFirst().partId();
            tableMerges().relocate(first, Optional.of("s3"), _ -> {});
            insertAt(20);
            AtomicInteger requests = new AtomicInteger();
            bucket.beforeEach((_, _) -> requests.incrementAndGet());

            assertThat(roundAt(200)).isEqualTo(2);
            assertThat(requests).hasValue(0);

            insertAt(30);
            retention.doWork(true);
            assertThat(value("arraySort(groupArray(k))")).isEqualTo("[30,500]");
        }
    }

    @Test
    void onlyQueriesThatMayNeedItWaitForAColdPartThatCannotBeOpened() throws Exception {
        create(", PROJECTION p (SELECT d, sum(k) GROUP BY d)", "PARTITION BY toYYYYMM(d)", "");
        insertAt(1_700_000_000);
        TableReplica replica = replicas.find(table().uuid()).orElseThrow();
        PartFact cold = PartFact.inserted(new PartId(9, 9), "200101", 1, 1, new ContentChecksum(0, 0), "", 0, List.of())
                .placed(Optional.of(ColdPlace.of("away", "cluster", table().uuid())));
        var _ = context.committer()
                .commit(new BlockCommit("cold", List.of(), List.of(new TargetCommit(replica.position(),
                        new LogEntry.PartsAdded("cold", "n2", "", 0, Optional.empty(), List.of(cold))))));
        tableMerges().sync(TIMEOUT);

        for (String wanted : List.of("count()", "sum(k)", "k, d", "_part")) {
            assertThat(select("SELECT " + wanted + " FROM default.t WHERE d > '2001-03-01'").rowCount()).isOne();
        }
        List<FutureTask<Block>> waiting = Stream.of("", " WHERE d > '2001-01-31'", " WHERE k = 1")
                .map(where -> new FutureTask<>(() -> select("SELECT count() FROM default.t" + where)))
                .toList();
        waiting.forEach(Thread::startVirtualThread);
        for (FutureTask<Block> query : waiting) {
            assertThatThrownBy(() -> query.get(50, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        }
        tableMerges().drop(PartFact::isCold, "test", TIMEOUT);
        for (FutureTask<Block> query : waiting) {
            assertThat(query.get().rowCount()).isOne();
        }
    }

    @Test
    void expiredKeysOfEmbeddedRocksDbAreHiddenAndThenDeleted() {
        catalog = Catalogs.after("CREATE TABLE t (k UInt64, d DateTime) ENGINE = EmbeddedRocksDB(100) PRIMARY KEY k")
                .at(DdlLog.START);
        lifecycle.start(catalog);
        insertAt(1); // in 1970, while queries have the real time
        assertThat(roundAt(101)).isZero();
        assertThat(levels()).hasSize(1);
        roundAt(102);
        assertThat(levels()).isEmpty();
    }

    @Test
    void aDictionaryIsLoadedAgainAfterItsLifetimeAndOutlastsAFailure() {
        catalog = Catalogs.after("CREATE TABLE t (k UInt64, d DateTime) ENGINE = Log",
                "CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE t WHERE 'NOT throwIf(k = 3)')) LIFETIME(MIN 100 MAX 100) LAYOUT(HASHED())")
                .at(DdlLog.START);
        lifecycle.start(catalog);
        String known = "sum(dictHas('default.d', k))";
        insertAt(1);
        assertThat(value(known)).isEqualTo("1");
        insertAt(2);
        nowSeconds = 100;
        assertThat(value(known)).isEqualTo("1");
        nowSeconds = 101;
        assertThat(value(known)).isEqualTo("2");
        insertAt(3, 4);
        nowSeconds = 300;
        assertThat(value(known)).isEqualTo("2");
    }

    /** The dictionary {@code d} has the keys of {@code t}. */
    private void createDictionary(String sourceOptions, String layout) {
        catalog = Catalogs.after("CREATE TABLE t (k UInt64, d DateTime) ENGINE = Log",
                "CREATE DICTIONARY d (k UInt64) PRIMARY KEY k SOURCE(CLICKHOUSE(TABLE t " + sourceOptions
                        + ")) LIFETIME(MIN 100 MAX 100) LAYOUT(" + layout + ")")
                .at(DdlLog.START);
        lifecycle.start(catalog);
    }

    @Test
    void aDictionaryIsLoadedAgainOnlyIfItsInvalidateQueryChangesOrFails() {
        createDictionary("INVALIDATE_QUERY 'SELECT max(k) + throwIf(min(k) = 1) FROM t'", "HASHED()");
        String known = "sum(dictHas('default.d', k))";
        insertAt(5);
        assertThat(value(known)).isEqualTo("1");
        insertAt(4);
        nowSeconds = 200;
        assertThat(value(known)).isEqualTo("1");
        insertAt(6);
        assertThat(value(known)).as("within the lifetime").isEqualTo("1");
        nowSeconds = 400;
        assertThat(value(known)).isEqualTo("3");
        insertAt(1);
        nowSeconds = 600;
        assertThat(value(known)).isEqualTo("4");
    }

    @Test
    void aCacheForgetsAKeyAfterItsLifetimeOrForNewerKeys() {
        createDictionary("", "CACHE(SIZE_IN_CELLS 3)");
        insertAt(9);
        assertThat(value("any(dictHas('default.d', 1))")).isEqualTo("0");
        nowSeconds = 50;
        assertThat(value("any(dictHas('default.d', 2))")).isEqualTo("0");
        insertAt(1, 2);
        assertThat(value("any(dictHas('default.d', 1))")).isEqualTo("0");
        nowSeconds = 101;
        assertThat(value("any((dictHas('default.d', 1), dictHas('default.d', 2)))")).isEqualTo("(1,0)");
        assertThat(value("sum(dictHas('default.d', k + 10))")).isEqualTo("0");
        assertThat(value("any(dictHas('default.d', 2))")).isEqualTo("1");
    }

    @Test
    void aPartIsNotDroppedWhileAnUpdateOfItsTimeIsPending() {
        create("", "TTL d + INTERVAL 1 DAY", "");
        insertAt(100);
        atStep.put(MutationFailpoints.AFTER_SEARCH, () -> roundAt(2 * DAY));
        updateTimes("d + INTERVAL 9 DAY");
        assertThat(roundAt(2 * DAY)).isEqualTo(1);
        assertThat(roundAt(11 * DAY)).isZero();
    }

    /** A shard that was away applies an ALTER only after its earlier mutations, so those must not wait for the end of the DDL log. */
    @Test
    @Timeout(30)
    void aLaggingNodeFinishesAMutationAndLeavesTheTtlForLater() {
        create("", "TTL d", "");
        insertAt(10, 1000);
        String statement = "ALTER TABLE default.t MODIFY TTL d + 100";
        long index = logElsewhere(statement);
        nowSeconds = 20;

        updateTimes("d + 1");

        assertThat(value("sum(toUInt32(d))")).isEqualTo("1012");
        apply(statement, index);
        assertThat(roundAt(111)).isEqualTo(1);
    }

    /** Returns when all parts have the new values. */
    private void updateTimes(String value) {
        MutationPlanner planner = new MutationPlanner(table(),
                replicas.find(table().uuid()).orElseThrow().storage().layout(), Set.of("k"),
                TableFixture.CONTEXTS.get(), tables);
        planner.update(Optional.empty(), List.of(new AlterAction.Assignment("d", SqlParser.parseExpression(value))),
                SqlParser.parseExpression("1"));
        TableMutations mutations = tableMerges().mutations();
        mutations.await(mutations.submit(new MutationCommand(List.of("UPDATE"), List.of(), table().schemaVersion(),
                false, planner.program((_, _, _) -> {})), TIMEOUT), 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wronglyDecodedValuesAreNotStoredAgain(boolean isMutation) {
        create(", cents UInt64, zero UInt64", "", "");
        insert("SELECT number AS k, toDateTime(k) AS d, k + 1 AS cents, toUInt64(0) AS zero FROM numbers(20000)");
        decodesBadly = true;

        assertThatThrownBy(isMutation ? this::deleteTheLastGranule
                : () -> tableMerges().optimize(
                        new OptimizeRequest(Optional.empty(), true, MergeRule.KEEP_ALL, TIMEOUT, false),
                        Allowance.unlimited()))
                .hasStackTraceContaining("column=cents: content checksum");
        assertThat(levels()).containsOnly(0);
    }

    /** No query needs the other columns of that granule, but their checksums do. */
    private void deleteTheLastGranule() {
        MutationPlanner planner = new MutationPlanner(table(),
                replicas.find(table().uuid()).orElseThrow().storage().layout(), Set.of("k"),
                TableFixture.CONTEXTS.get(), tables);
        planner.delete(Optional.empty(), SqlParser.parseExpression("k >= 16384"));
        Mutation delete = new Mutation(Long.MAX_VALUE, 0, new MutationCommand(List.of("DELETE"), List.of(),
                table().schemaVersion(), false, planner.program((_, _, _) -> {})));
        MergeTreeSource source = (MergeTreeSource) tables.engine(table().uuid()).orElseThrow().rows();
        try (PartSnapshot parts = source.replica().storage().snapshot()) {
            SortedRows rows = source.mutator().read(parts.parts().getFirst(), List.of(delete));
            Stream.generate(rows::next).takeWhile(Objects::nonNull).forEach(_ -> {});
        }
    }

    @Test
    void anExpiredPartIsDroppedOnTimeWithoutBeingReadAgain() {
        create("", "TTL d + INTERVAL 10 DAY", ", ttl_only_drop_parts = 1");
        insertAt(100, 200);
        assertThat(roundAt(10 * DAY + 199)).isEqualTo(2);
        disk.setReadsFail(true);
        assertThat(roundAt(10 * DAY + 200)).isZero();
    }

    @Test
    void aPartThatIsFarFromDueIsNotRead() {
        create("", "TTL toDate(d) + INTERVAL 10 DAY", "");
        insertAt(100);
        disk.setReadsFail(true);
        nowSeconds = 8 * DAY;
        retention.materialize(table(), Optional.empty(), TIMEOUT, Allowance.unlimited());
        nowSeconds = 10 * DAY;
        assertThatThrownBy(() -> retention.materialize(table(), Optional.empty(), TIMEOUT, Allowance.unlimited()))
                .isInstanceOf(RetriableException.class);
    }

    @Test
    void rewritesWaitForTheTimeoutAndDropsDoNot() {
        create("", "TTL d", ", merge_with_ttl_timeout = 50");
        insertAt(100, 110, 160);
        assertThat(roundAt(99)).isEqualTo(3);
        assertThat(roundAt(100)).isEqualTo(2);
        assertThat(roundAt(149)).isEqualTo(2);
        assertThat(roundAt(150)).isEqualTo(1);
        assertThat(roundAt(160)).isZero();
    }

    @Test
    void aPartIsRecompressedOnceForEachRuleWhenAllItsRowsAreDue() {
        create("", "TTL d + 100 RECOMPRESS CODEC(ZSTD(9)), d RECOMPRESS CODEC(ZSTD(3))",
                ", merge_with_recompression_ttl_timeout = 0");
        insertAt(100, 110);
        List<Integer> seen = new ArrayList<>();
        for (long seconds : new long[] {109, 110, 209, 210, DAY}) {
            assertThat(roundAt(seconds)).isEqualTo(2);
            seen.addAll(levels());
        }
        assertThat(seen).containsExactly(0, 1, 1, 2, 2);
    }

    @Test
    void rowsThatNeverExpireKeepTheirPart() {
        create("", "TTL d WHERE k != 7", "");
        insertAt(0, 5);
        insertAt(6, 7);
        roundAt(DAY);
        roundAt(2 * DAY);
        assertThat(value("arraySort(groupArray(k))")).isEqualTo("[0,7]");
        assertThat(levels()).containsExactly(1, 1);
    }

    @Test
    void columnsAreResetOnce() {
        create(", s LowCardinality(String) TTL d, n Nullable(UInt64) DEFAULT nullIf(k, 1) TTL d", "", "");
        insert("SELECT number AS k, toDateTime(if(k < 2, 10, 1000000)) AS d, toLowCardinality('x') AS s, toNullable(k + 7) AS n FROM numbers(3)");
        roundAt(DAY);
        roundAt(2 * DAY);
        assertThat(value("groupArray((s, n))")).isEqualTo("[('',0),('',NULL),('x',9)]");
        assertThat(levels()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 8192, 8193, 20_000})
    void groupsSpanGranulesAndAreJoinedOnce(int groupRows) {
        create(", v UInt64", "TTL d GROUP BY k SET v = sum(v)", "");
        insert("SELECT intDiv(number, " + groupRows
                + ") AS k, toDateTime(if(k % 3 = 2, 1000000, 10)) AS d, number AS v FROM numbers(30000)");
        String rows = value("uniqExactIf(k, k % 3 != 2) + countIf(k % 3 = 2)");
        String sum = value("sum(v * (k + 1))");
        roundAt(DAY);
        assertThat(roundAt(2 * DAY)).hasToString(rows);
        assertThat(value("sum(v * (k + 1))")).isEqualTo(sum);
        assertThat(levels()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"min(n) - 1", "min(n) - 40", "max(n) + 40", "cityHash64(sum(n)) % 20000"})
    void aSetOfAKeyColumnLeavesThePartSorted(String value) {
        catalog = Catalogs.after("CREATE TABLE t (k UInt64, n Int64, d DateTime, v UInt64) ENGINE = MergeTree"
                + " ORDER BY (k, n) TTL d GROUP BY k SET v = sum(v), n = " + value).at(DdlLog.START);
        lifecycle.start(catalog);
        insert("SELECT intDiv(number, 300) AS k, toInt64(number * 2) AS n,"
                + " toDateTime(if(cityHash64(number) % 9 = 0, 1000000, 10)) AS d, toUInt64(1) AS v FROM numbers(20000)");
        roundAt(DAY);
        assertThat(roundAt(2 * DAY)).isLessThan(5000);
        assertThat(value("sum(v)")).isEqualTo("20000");
        assertThat(value("groupArray((k, n)) = arraySort(groupArray((k, n)))")).isEqualTo("1");
        assertThat(value("countIf(v = 1 AND d < 100 AND n % 2 = 0) > 0")).isEqualTo(value.endsWith("- 1") ? "0" : "1");
    }

    @Test
    void aBackgroundMergeOfAnOldPartitionRemovesDeletedRows() {
        catalog = Catalogs.after("CREATE TABLE t (k UInt8, v UInt8, gone UInt8) ENGINE = ReplacingMergeTree(v, gone)"
                + " ORDER BY k SETTINGS allow_experimental_replacing_merge_with_cleanup = 1,"
                + " enable_replacing_merge_with_cleanup_for_min_age_to_force_merge = 1,"
                + " min_age_to_force_merge_on_partition_only = 1, min_age_to_force_merge_seconds = 30")
                .at(DdlLog.START);
        lifecycle.start(catalog);
        insert("SELECT arrayJoin([1, 2]) AS k, 1 AS v, 0 AS gone");
        insert("SELECT 1 AS k, 2 AS v, 1 AS gone");
        nowSeconds = clock.instant().getEpochSecond() + 30;
        tableMerges().reconsider();
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        while (levels().size() > 1) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(5))).isTrue();
        }
        assertThat(value("groupArray(k)")).isEqualTo("[2]");
    }

    @Test
    void nothingExpiresWhileStopped() {
        create("", "TTL d", "");
        insertAt(10);
        retention.setStopped(table().uuid(), true);
        assertThat(roundAt(20)).isEqualTo(1);
        retention.setStopped(table().uuid(), false);
        assertThat(roundAt(21)).isZero();
    }

    @Test
    void aLaggingNodeDoesNotDeleteByTheOldRule() {
        create("", "TTL d", "");
        insertAt(10);
        insertAt(10, 1000);
        String statement = "ALTER TABLE default.t MODIFY TTL d + 100";
        long index = logElsewhere(statement);
        assertThat(roundAt(20)).isEqualTo(3);
        apply(statement, index);
        assertThat(roundAt(109)).isEqualTo(3);
        assertThat(roundAt(110)).isEqualTo(1);
    }

    private void removeTtlAt(String step) {
        String statement = "ALTER TABLE default.t REMOVE TTL";
        atStep.put(step,
                () -> { apply(statement, logElsewhere(statement)); tableMerges().revokeConfirmations(TIMEOUT); });
    }

    @Test
    void aRuleThatIsRemovedJustBeforeADropDeletesNothing() {
        create("", "TTL d", "");
        insertAt(10);
        removeTtlAt(MergeFailpoints.AFTER_CHOICE);
        assertThat(roundAt(20)).isEqualTo(1);
        assertThat(atStep).isEmpty();
    }

    @Test
    void aRuleThatIsRemovedJustBeforeAMergeCommitsDeletesNothing() {
        create("", "TTL d", "");
        insertAt(10, 1000);
        nowSeconds = 20;
        removeTtlAt(MergeFailpoints.AFTER_CHECK);
        PartId part = replicas.find(table().uuid()).orElseThrow().storage().partSet().getFirst().partId();
        assertThatThrownBy(() -> tableMerges().merge(List.of(part), MergeRule.KEEP_ALL, Allowance.unlimited()))
                .hasMessageContaining("was changed");
        assertThat(value("count()")).isEqualTo("2");
    }

    @Test
    void anInsertDuringADropStays() {
        create("", "", "");
        insertAt(1);
        atStep.put(MergeFailpoints.BEFORE_CHOICE, () -> insertAt(2));
        tableMerges().drops().dropPartition(Optional.empty(), "TRUNCATE", TIMEOUT);
        assertThat(value("groupArray(k)")).isEqualTo("[2]");
    }

    @Test
    void truncateTakesSeveralStepsForManyPartitions() {
        create("", "PARTITION BY k", "");
        for (int from = 0; from <= 1000; from += 100) {
            insertAt(LongStream.range(from, from + 100).toArray());
        }
        assertThat(levels()).hasSize(1100);
        tableMerges().drops().dropPartition(Optional.empty(), "TRUNCATE", TIMEOUT);
        assertThat(levels()).isEmpty();
    }
}
