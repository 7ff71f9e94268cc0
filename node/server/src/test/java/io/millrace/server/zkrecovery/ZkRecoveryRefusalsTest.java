package io.millrace.server.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.replica.ReplicaRegistry;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TruncationMark;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.RememberedNode;
import io.millrace.storage.journal.ReplicaReport;
import io.millrace.storage.journal.ZnodeCopy;
import io.millrace.storage.zkrecovery.SavedTree;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node a, of shard 01, has the replica of a table whose log has one entry. */
final class ZkRecoveryRefusalsTest {
    private static final UUID TABLE = new UUID(1, 2);
    private static final TablePath PATH = new TablePath("/layers/one/t");
    private static final LogHead HEAD = new LogHead(TABLE.toString(), 0, false);

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    private final MemoryZnodes znodes = zooKeeper.connect();

    @BeforeEach
    void createTheTable() {
        List.of(HEAD.directory(PATH), PATH.replicas(), PATH.truncated()).forEach(znodes::ensurePath);
        znodes.multi(List.of(new ZnodeOp.SetData(PATH.log(), HEAD.encode(), 0),
                new ZnodeOp.SetData(PATH.truncated(), new TruncationMark(0).encode(), 0)));
        new ReplicaRegistry(znodes, PATH).register("r", "a");
        append();
    }

    private void append() {
        znodes.multi(List.of(new ZnodeOp.Create(HEAD.directory(PATH) + "/log-",
                LogEntryCodec.encode(new LogEntry.PartsDropped("t", "r", List.of(), "test")),
                ZnodeOp.CreateMode.PERSISTENT_SEQUENTIAL)));
    }

    private static DiskReport disk(TablePath path, long appliedIndex) {
        NodeInfo seen = NodeInfo.of("a", "disk", "process", "test", 0, Map.of(), Map.of("shard", "01"));
        return new DiskReport("a", "disk",
                List.of(new ReplicaReport(TABLE, path, "r", appliedIndex, "hash", -1, List.of(), List.of())), List.of(),
                new TreeMap<>(),
                Optional.of(
                        new ZnodeCopy("id", List.of(), 0, List.of(new RememberedNode("a", "disk", Optional.of(seen))),
                                new TreeMap<>(), new TreeMap<>())));
    }

    @Test
    void aServerThatLagsLacksNothing() {
        MemoryZnodes lagging = zooKeeper.connect();
        lagging.lagBehind(100);
        append();

        assertThat(ZkRecoveryRefusals.lack(lagging, disk(PATH, 1), DdlLog.START)).isEmpty();
        assertThat(ZkRecoveryRefusals.lack(lagging, disk(PATH, 2), DdlLog.START)).get()
                .asString()
                .contains("lacks entry 2");
    }

    @Test
    void theDiskKnowsItsShardWithoutZooKeeper() {
        assertThat(ZkRecoveryRefusals.changeOfMacros(disk(PATH, 0), "02", Map.of()))
                .contains("is in shard '02' now, but its data directory is of shard '01'");
        assertThat(ZkRecoveryRefusals.changeOfMacros(disk(PATH, -1), "02", Map.of())).isEmpty();
    }

    @Test
    void aTableWhosePathHasChangedIsNotALostOne() {
        var logs = ZkRecoveryRefusals.logsByNodeAndTable(SavedTree.read(znodes));

        assertThat(ZkRecoveryRefusals.changeOfMacros(disk(PATH, 0), "01", logs)).isEmpty();
        assertThat(ZkRecoveryRefusals.changeOfMacros(disk(new TablePath("/layers/two/t"), 0), "01", logs))
                .contains("looks for a table at /layers/two/t, but ZooKeeper has its replica at /layers/one/t");
    }
}
