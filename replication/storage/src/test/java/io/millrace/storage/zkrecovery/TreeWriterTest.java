package io.millrace.storage.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlSeed;
import io.millrace.coordination.ddl.DdlSnapshot;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.LogIndexes;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.oncluster.QueueNumbers;
import io.millrace.coordination.shard.TopologyNode;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ChildCounts;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TreeWriterTest {
    private static final UUID TABLE = new UUID(1, 2);
    private static final TablePath PATH = TablePath.of(TABLE, "01");
    private static final ClusterRoot MARK = new ClusterRoot.Recovering("old", "a", "file");
    private static final ClusterSuccessor STEP = new ClusterSuccessor("old", "new", ClusterSuccessor.Kind.OUTDATED, 3,
            List.of("a"),
            List.of());

    private final ManualTicker ticker = new ManualTicker();
    private final Znodes znodes = connect();

    private static Znodes connect() {
        return new MemoryZooKeeper(InstantSource.system()).connect();
    }

    private WriterFence fence(String node) {
        return WriterFence.open(znodes, ticker, node, "disk-" + node, "process", Duration.ofSeconds(1));
    }

    private void replace(NewTree tree) {
        TreeWriter writer = TreeWriter.claim(znodes, ClusterRoot.read(znodes), MARK);
        writer.clear();
        writer.write(tree);
        writer.finish("new");
    }

    private NewTree recovered(long ddlIndex) {
        ZkRecoveryPlan.Log log = new ZkRecoveryPlan.Log(TABLE, PATH, "a", 41, "hash", List.of(entry()),
                new LinkedHashMap<>(),
                new TreeMap<>(), new TreeMap<>());
        ZkRecoveryPlan plan = new ZkRecoveryPlan(List.of(log), new TreeMap<>(), new TreeSet<>(), List.of(),
                ZkRecoveryPlan.Doubts.NONE);
        return new RecoveredTree(STEP, List.of("older"), plan, new DdlSnapshot(ddlIndex, "x".repeat(250_000)),
                List.of(new TopologyNode("a", "01", "disk-a"), new TopologyNode("b", "01", "disk-b")),
                SavedTree.read(znodes))
                .build(_ -> new RecoveredTree.Table(new TableSchema(0, "t"), Map.of("a", "a"), false));
    }

    private static LogEntry entry() {
        return new LogEntry.PartsDropped("token", "a", List.of(new PartId(1, 1)), "a test");
    }

    private static List<Long> indexesAbove(Znodes in, long index) {
        return new TableLog(in, PATH).newReader()
                .read(index, Integer.MAX_VALUE / 2)
                .stream()
                .map(IndexedEntry::index)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 5000})
    void theDdlLogGoesOnRightAboveTheSnapshot(long index) {
        replace(recovered(index));

        DdlLog log = new DdlLog(znodes, fence("a"));
        assertThat(DdlSeed.read(znodes)).contains(new DdlSnapshot(index, "x".repeat(250_000)));
        assertThat(log.read(index, 10)).isEmpty();
        assertThat(log.append(LoggedStatement.of("t", "a", "SELECT 1", Map.of()),
                Deadline.after(ticker, Duration.ofSeconds(1)))).isEqualTo(index + 1);
    }

    @Test
    void theBaseFollowsTheNewLogAndAReplicaThatIsBehindMustClone() {
        replace(recovered(4));

        assertThat(indexesAbove(znodes, 41)).containsExactly(LogIndexes.of(1, 0), LogIndexes.of(1, 1));
        assertThatThrownBy(() -> indexesAbove(znodes, 40)).isInstanceOf(LogTruncatedException.class);
        assertThat(ClusterSuccessor.between(znodes, "old", "new")).containsExactly(STEP);
        assertThat(ClusterSuccessor.between(znodes, "older", "new")).extracting(ClusterSuccessor::kind)
                .containsExactly(ClusterSuccessor.Kind.FORGOTTEN);
        assertThat(ClusterSuccessor.between(znodes, "another", "new")).isEmpty();
    }

    @Test
    void aNodeThatWasLeftOutCannotWriteEvenIfItsSessionHasLasted() {
        WriterFence paused = fence("b");
        replace(recovered(4));

        assertThatThrownBy(() -> paused.writeOnce(List.of(new ZnodeOp.Create("/late", "", CreateMode.PERSISTENT))))
                .isInstanceOf(SupersededException.class);
        assertThat(znodes.exists("/late")).isFalse();
        assertThat(KnownWriter.names(znodes)).containsExactly("a", "b");
    }

    @Test
    void ofTwoWritersOnlyTheLaterGetsOn() {
        var seen = ClusterRoot.read(znodes);
        TreeWriter earlier = TreeWriter.claim(znodes, seen, MARK);
        assertThatThrownBy(() -> TreeWriter.claim(znodes, seen, MARK)).isInstanceOf(ConflictException.class);
        replace(recovered(4));
        SavedTree written = SavedTree.read(znodes);

        assertThatThrownBy(earlier::clear).hasMessageContaining("another recovery");
        assertThatThrownBy(() -> earlier.finish("other")).hasMessageContaining("another recovery");
        assertThat(SavedTree.read(znodes)).isEqualTo(written);
        assertThat(Members.readClusterId(znodes)).contains("new");
    }

    /** A long log is read by the count of its entries, not by their names. */
    @ParameterizedTest
    @ValueSource(ints = {50, 10_100})
    void aCopyHasEveryEntryAndGoesOnWithItsNumbers(int entries) {
        Znodes old = connect();
        new Tables(old).create(PATH, TABLE.toString(), new TableSchema(0, "t"));
        ZnodeOp append = new ZnodeOp.Create(PATH.log() + "/" + TABLE + "-0/log-", LogEntryCodec.encode(entry()),
                CreateMode.PERSISTENT_SEQUENTIAL);
        IntStream.range(0, entries / 50).forEach(_ -> old.multi(Collections.nCopies(50, append)));
        new TableLog(old, PATH).truncateBelow(20);
        old.ensurePath("/cluster/orders/log/0000000007");
        old.multi(List.of(new ZnodeOp.Create("/ephemeral", "", CreateMode.EPHEMERAL)));

        replace(NewTree.copyOf(SavedTree.read(old), "token"));

        assertThat(indexesAbove(znodes, 19)).hasSize(entries - 20 + 1)
                .startsWith(20L)
                .endsWith(entries - 1L, LogIndexes.of(1, 0));
        assertThat(znodes.read(QueueNumbers.COUNTER).orElseThrow().version()).isEqualTo(7);
        assertThat(znodes.exists("/ephemeral")).isFalse();
    }

    @Test
    void theValuesKeepTheirBytes() throws IOException {
        LogOrigin origin = new LogOrigin(41, "hash", Set.of(new PartId(1, 2)), Map.of("b", 30L),
                Map.of("b", Set.of(new PartId(3, 4))));
        SavedTree saved = new SavedTree(
                new TreeMap<>(Map.of("/a", new Znode("one\ntwo", 1, 2, 3, 0, new ChildCounts(5, 1)))));
        List<ClusterRoot> roots = List.of(new ClusterRoot.Live("new"), MARK, new ClusterRoot.Moved("old", "there"));

        GoldenFile.check(
                "rebuilt-tree-1.txt", String
                        .join("\n", STEP.encode(), origin.encode(), saved.encode(), roots.get(0).encode(),
                                roots.get(1).encode(), roots.get(2).encode(), "")
                        .getBytes(StandardCharsets.UTF_8));
        assertThat(ClusterSuccessor.decode("old", STEP.encode())).isEqualTo(STEP);
        assertThat(LogOrigin.decode(origin.encode(), "")).isEqualTo(origin);
        assertThat(SavedTree.decode(saved.encode(), "")).isEqualTo(saved);
        roots.forEach(root -> assertThat(ClusterRoot.decode(root.encode())).isEqualTo(root));
    }
}
