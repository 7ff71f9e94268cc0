package io.millrace.catalog.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.ddl.Cluster.Node;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlTruncatedException;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.memory.Transit;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The DDL log is truncated, and whoever joins, stops or crashes has the same catalog as all others. */
final class TruncatedLogTest {
    private static final int FEW = 5;
    private static final int BATCH = 1000;

    private final Cluster cluster = new Cluster();
    private int tables;

    /** Logs three statements a table; of a hundred tables one stays. */
    private void log(Node by, int statements) {
        List<ZnodeOp> ops = new ArrayList<>();
        while (ops.size() < statements) {
            String name = "default.t" + tables;
            create(ops, "CREATE TABLE " + name + " UUID '" + new UUID(1, tables) + "' (a UInt8) ENGINE = Null");
            create(ops, "ALTER TABLE " + name + " ADD COLUMN b" + tables + " String");
            create(ops,
                    tables % 100 == 0 ? "RENAME TABLE " + name + " TO default.kept" + tables : "DROP TABLE " + name);
            tables++;
        }
        by.znodes.ensurePath("/ddl/log");
        for (int from = 0; from < ops.size(); from += BATCH) {
            by.znodes.multi(ops.subList(from, Math.min(ops.size(), from + BATCH)));
        }
    }

    private static void create(List<ZnodeOp> ops, String statement) {
        ops.add(new ZnodeOp.Create("/ddl/log/log-",
                LoggedStatement.of(UUID.randomUUID().toString(), "test", statement, Map.of()).encode(),
                CreateMode.PERSISTENT_SEQUENTIAL));
    }

    private long znodes(String below) {
        return cluster.zooKeeper.dump().keySet().stream().filter(path -> path.startsWith(below + "/")).count();
    }

    @Test
    void ofThousandsOfStatementsAThousandStayAndNewAndEmptiedNodesHaveTheSameCatalog() {
        Node a = cluster.node("a");
        Node b = cluster.node("b");
        log(a, 3300);
        a.caughtUp();
        b.caughtUp();
        long last = a.catalog().ddlIndex();
        int deleted = a.truncate();
        assertThat(deleted).isEqualTo(2000); // in one go
        deleted += a.truncate();
        assertThat(a.truncate()).isZero();
        assertThat(deleted).isEqualTo(last - 1000);
        assertThat(znodes("/ddl/log")).isEqualTo(1001); // with the guard
        assertThat(znodes("/ddl/results")).isLessThan(3 * 1001 + 10);
        Node c = cluster.node("c");
        assertThat(c.catalog()).isEqualTo(a.catalog());
        Node again = cluster.emptied(b, "b-2");
        assertThat(again.catalog()).isEqualTo(a.catalog()).isNotEqualTo(Catalog.EMPTY);
        log(c, 30);
        assertThat(List.of(a.caughtUp(), again.caughtUp(), c.caughtUp())).extracting(Node::catalog)
                .allSatisfy(catalog -> assertThat(catalog).isEqualTo(a.catalog()));
        assertThat(a.catalog().ddlIndex()).isEqualTo(last + 30);
        assertThat(cluster.restarted(c, "c-2").catalog()).isEqualTo(a.catalog());
    }

    @Test
    void theEndOfALongLogIsFoundWithoutListingItAndAlsoBehindAGap() {
        Node a = cluster.node("a");
        log(a, 300);
        List<ZnodeCall.Kind> calls = new ArrayList<>();
        DdlLog watched = new DdlLog(cluster.zooKeeper.connect(new Transit() {
            @Override
            public void request(ZnodeCall call) {
                calls.add(call.kind());
            }
        }), a.fence);
        assertThat(watched.lastIndex()).hasValue(299);
        assertThat(watched.read(297, BATCH)).hasSize(2);
        assertThat(calls).isNotEmpty().doesNotContain(ZnodeCall.Kind.CHILDREN);

        a.znodes.multi(List.of(new ZnodeOp.Delete("/ddl/log/log-0000000299", Znodes.ANY_VERSION)));
        assertThat(watched.lastIndex()).hasValue(298);
        assertThat(watched.read(297, BATCH)).hasSize(1);
    }

    @Test
    void aStoppedNodeThatIsBehindKeepsWhatItNeeds() {
        cluster.keptStatements = FEW;
        Node a = cluster.node("a");
        Node b = cluster.node("b");
        log(a, 6);
        b.caughtUp();
        b.crash();
        log(a, 60);
        a.caughtUp();
        assertThat(a.truncate()).isZero();
        assertThat(znodes("/ddl/log")).isEqualTo(66);
        Node again = cluster.restarted(b, "b-2");
        assertThat(again.catalog().ddlIndex()).isEqualTo(5);
        assertThat(again.caughtUp().catalog()).isEqualTo(a.catalog());
        assertThat(a.truncate()).isEqualTo(60);
    }

    @Test
    void aNodeThatHasNotSaidHowFarItIsHoldsUpTheTruncation() {
        cluster.keptStatements = FEW;
        Node a = cluster.node("a");
        log(a, 60);
        a.caughtUp();
        Node starting = cluster.node("b");
        assertThat(a.truncate()).isZero();
        assertThat(starting.caughtUp().catalog()).isEqualTo(a.catalog());
        Node emptied = cluster.emptied(starting, "b-2");
        assertThat(a.truncate()).isZero();
        assertThat(emptied.caughtUp().catalog()).isEqualTo(a.catalog());
        emptied.disk.wipe(); // its installation id stays
        Node wiped = cluster.restarted(emptied, "b-3");
        assertThat(a.truncate()).isZero();
        assertThat(wiped.caughtUp().catalog()).isEqualTo(a.catalog());
        assertThat(a.truncate()).isPositive();
    }

    @Test
    void aNodeOfTheFirstReleaseHoldsItUpAndOneThatComesLaterReadsNothing() {
        cluster.keptStatements = FEW;
        Node a = cluster.node("a");
        log(a, 60);
        a.caughtUp();
        a.znodes.multi(List.of(new ZnodeOp.Create("/writers/old",
                new ValueFormat("writer", 1).encode(new Fields().with("installation", "i").with("instance", "r")),
                CreateMode.PERSISTENT)));
        assertThat(a.truncate()).isZero();
        assertThat(znodes("/ddl/pieces")).isZero();
        a.znodes.multi(List.of(new ZnodeOp.Delete("/writers/old", Znodes.ANY_VERSION)));
        assertThat(a.truncate()).isPositive();
        assertThatThrownBy(
                () -> new ValueFormat("ddl", 1).decode(cluster.zooKeeper.dump().get("/ddl/log/log-0000000000"), "0"))
                .hasMessageContaining("upgrade the node");
    }

    @Test
    void aNodeThatWentBackToTheFirstReleaseGoesOnWithWhatItHas() {
        cluster.keptStatements = FEW;
        Node a = cluster.node("a");
        log(a, 60);
        a.caughtUp();
        assertThat(a.truncate()).isPositive();
        String text = new String(CatalogCodec.encode(a.catalog()), StandardCharsets.UTF_8);
        byte[] first = text.replaceFirst("\"formatLevel\":\\d+,", "").getBytes(StandardCharsets.UTF_8);
        a.disk.save(CatalogCodec.decode(first).at(a.catalog().ddlIndex()));
        assertThat(cluster.restarted(a, "a-2").catalog()).isEqualTo(a.catalog());
    }

    @Test
    void aForgottenNodeThatComesBackTooLateSaysSo() {
        cluster.keptStatements = FEW;
        Node a = cluster.node("a");
        Node b = cluster.node("b");
        log(a, 6);
        b.caughtUp();
        b.crash();
        a.znodes.multi(List.of(new ZnodeOp.Delete("/writers/b", Znodes.ANY_VERSION)));
        log(a, 60);
        a.caughtUp();
        assertThat(a.truncate()).isPositive();
        assertThatThrownBy(() -> cluster.restarted(b, "b-2")).isInstanceOf(DdlTruncatedException.class)
                .hasMessageContaining("empty data directory");
        assertThatThrownBy(() -> a.log.read(5, 10)).isInstanceOf(DdlTruncatedException.class);
        assertThatThrownBy(() -> a.log.read(DdlLog.START, 10)).isInstanceOf(DdlTruncatedException.class);
    }

    /** Each write of the chore in turn is its node's last. */
    @ParameterizedTest
    @EnumSource(value = MultiFault.class, names = {"LOST_BEFORE_APPLY", "LOST_AFTER_APPLY"})
    void aCrashAtAnyWriteHarmsNothing(MultiFault fault) {
        int steps = 0;
        boolean isInterrupted = true;
        while (isInterrupted) {
            isInterrupted = crashAt(steps, fault);
            steps++;
        }
        assertThat(steps).isGreaterThan(6);
    }

    /** @return false if there are fewer writes */
    private static boolean crashAt(int step, MultiFault fault) {
        TruncatedLogTest test = new TruncatedLogTest();
        Cluster cluster = test.cluster;
        cluster.keptStatements = FEW;
        Node a = cluster.node("a");
        Node b = cluster.node("b");
        test.log(a, 30);
        a.caughtUp();
        b.caughtUp();
        assertThat(b.truncate()).isPositive();
        test.log(a, 30); // now there is an older snapshot
        a = cluster.restarted(a, "a-2").caughtUp();
        b = cluster.restarted(b, "b-2").caughtUp();
        AtomicInteger writes = new AtomicInteger();
        a.znodes.injectFaults(ops -> writes.getAndIncrement() < step ? MultiFault.NONE : fault);
        boolean isInterrupted = false;
        try {
            a.truncate();
        } catch (RetriableException e) {
            isInterrupted = true;
        }
        a.znodes.injectFaults(ops -> MultiFault.NONE);
        Catalog expected = b.catalog();
        assertThat(cluster.restarted(a, "a-3").caughtUp().catalog()).isEqualTo(expected);
        assertThat(cluster.node("c").caughtUp().catalog()).isEqualTo(expected);
        b.truncate();
        b.truncate();
        assertThat(test.znodes("/ddl/pieces")).isEqualTo(1);
        assertThat(test.znodes("/ddl/log")).isEqualTo(FEW + 1);
        assertThat(cluster.node("d").caughtUp().catalog()).isEqualTo(expected);
        return isInterrupted;
    }

    /** Before each call of the chore in turn. */
    @Test
    void nodesThatStartWhileTheLogIsTruncatedMissNothing() {
        int step = 0;
        boolean isStarted = true;
        while (isStarted) {
            isStarted = startAt(step);
            step++;
        }
        assertThat(step).isGreaterThan(30);
    }

    private static boolean startAt(int step) {
        TruncatedLogTest test = new TruncatedLogTest();
        Cluster cluster = test.cluster;
        cluster.keptStatements = FEW;
        Node a = test.withOlderSnapshot();
        Node b = cluster.node("b").caughtUp();
        List<Node> started = new ArrayList<>();
        AtomicInteger calls = new AtomicInteger();
        cluster.beforeCall = node -> {
            if (node.equals("a") && calls.getAndIncrement() == step) {
                started.add(cluster.node("c"));
                started.add(cluster.emptied(b, "b-2"));
            }
        };
        a.truncate();
        cluster.beforeCall = node -> {};
        for (Node each : started) {
            assertThat(each.caughtUp().catalog()).isEqualTo(a.catalog());
        }
        return !started.isEmpty();
    }

    /** Before each call of the start in turn. */
    @Test
    void aNodeMissesNothingOfALogThatIsTruncatedWhileItStarts() {
        int step = 0;
        boolean isTruncated = true;
        while (isTruncated) {
            isTruncated = truncateAt(step);
            step++;
        }
        assertThat(step).isGreaterThan(6);
    }

    private static boolean truncateAt(int step) {
        TruncatedLogTest test = new TruncatedLogTest();
        Cluster cluster = test.cluster;
        cluster.keptStatements = FEW;
        Node a = test.withOlderSnapshot();
        AtomicInteger calls = new AtomicInteger();
        cluster.beforeCall = node -> {
            if (node.equals("c") && calls.getAndIncrement() == step) {
                a.truncate();
            }
        };
        Node c = cluster.node("c");
        cluster.beforeCall = node -> {};
        assertThat(c.caughtUp().catalog()).isEqualTo(a.catalog());
        return calls.get() > step;
    }

    /** A node of a log that is to be truncated once more. */
    private Node withOlderSnapshot() {
        Node a = cluster.node("a");
        log(a, 30);
        a.caughtUp();
        assertThat(a.truncate()).isPositive();
        log(a, 30);
        return cluster.restarted(a, "a-2").caughtUp();
    }

    @Test
    void aCatalogOfAnySizeIsASnapshot() {
        cluster.keptStatements = FEW;
        Node a = cluster.node("a");
        List<ZnodeOp> ops = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            create(ops, "CREATE TABLE default.t" + i + " UUID '" + new UUID(1, i) + "' (a UInt8 COMMENT '"
                    + "x".repeat(i) + "\uD83D\uDE00".repeat(10_000) + "') ENGINE = Null");
        }
        a.znodes.ensurePath("/ddl/log");
        ops.forEach(op -> a.znodes.multi(List.of(op)));
        a.caughtUp();
        assertThat(a.truncate()).isPositive();
        assertThat(znodes("/ddl/pieces")).isGreaterThan(2);
        assertThat(cluster.node("b").catalog()).isEqualTo(a.catalog());
        assertThat(Catalogs.table(a.catalog(), "t11").columns()).hasSize(1);
    }

    @Test
    void aCatalogOfLevelTwoOpensAfterTruncationAndKeepsItsLevel() {
        cluster.keptStatements = FEW;
        Node a = cluster.node("a");
        log(a, 60);
        assertThat(a.caughtUp().truncate()).isPositive();
        // Took the snapshot, and was stopped before it published its progress.
        Node b = cluster.node("b");
        Catalog stored = new Catalog(b.catalog().databases(), b.catalog().ddlIndex(), 2);
        b.disk.save(stored);
        a.following();

        Node upgraded = cluster.restarted(b, "b-2").following();
        assertThat(upgraded.catalog()).isEqualTo(stored);
        upgraded.run("CREATE TABLE later (a UInt8 CODEC(ZSTD)) ENGINE = MergeTree ORDER BY a");

        assertThat(upgraded.log.read(stored.ddlIndex(), BATCH)).extracting(each -> each.statement().formatLevel())
                .containsExactly(FormatLevel.PREVIOUS);
        assertThat(upgraded.disk.load().orElseThrow().formatLevel()).isEqualTo(2);
        assertThat(cluster.node("c").catalog().formatLevel()).as("of the snapshot").isEqualTo(2);
    }
}
