package io.millrace.jmh.stage;

import io.millrace.coordination.commit.BlockCommit;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.commit.LedgerAdvance;
import io.millrace.coordination.commit.LogPosition;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * The commit of a block's parts: one multi to a real ZooKeeper, which has a process of its own and syncs each of them. One after the other,
 * as a consumer commits its blocks. Commits a second.
 */
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class CommitBenchmark extends Throughput {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final TablePath TABLE = new TablePath("/tables/jmh/01");
    private static final String NODE = "node1";
    private static final String TOPIC = "events";
    private static final String TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAA";
    /** A block has messages of each. */
    private static final int TOPIC_PARTITIONS = 4;
    private static final int MESSAGES = Stages.BLOCK_ROWS / TOPIC_PARTITIONS;

    private final Teardown teardown = new Teardown();
    private final Map<LedgerKey, Versioned<LedgerState>> ledgers = new LinkedHashMap<>();
    private Committer committer;
    private long blockNumber;
    private long lastIndex = TableLog.START;

    @Setup
    public void open() throws IOException, InterruptedException {
        Scratch scratch = teardown.add(Scratch.of(null));
        LocalCluster cluster = teardown.add(LocalCluster.in(scratch.directory()).nodes(0).build());
        cluster.startZooKeeper(_ -> {});
        ZooKeeperConfig config = ZooKeeperConfig.of(cluster.zooKeeperConnect()).withTimeouts(TIMEOUT, TIMEOUT);
        Znodes znodes = teardown.add(CuratorZnodes.connect(config, Ticker.SYSTEM));
        WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, NODE, "installation", "instance", TIMEOUT);
        committer = new Committer(znodes, fence, TIMEOUT, Failpoints.NONE);
        var _ = new Tables(znodes).create(TABLE, "jmh", new TableSchema(1, "CREATE TABLE jmh"));
        Ledgers owned = new Ledgers(znodes, Ticker.SYSTEM, TIMEOUT, this::newToken);
        for (int i = 0; i < TOPIC_PARTITIONS; i++) {
            LedgerKey key = new LedgerKey("jmh", TOPIC, i);
            ledgers.put(key, owned.takeOwnership(key, NODE, TOPIC_ID, 0));
        }
        var _ = consumed();
        var _ = inserted();
        int entries = new TableLog(znodes, TABLE).entryCount();
        long nextOffset = owned.read(new LedgerKey("jmh", TOPIC, 0)).orElseThrow().value().nextOffset();
        if (entries != 2 || nextOffset != MESSAGES) {
            throw new IllegalStateException("entries=" + entries + " nextOffset=" + nextOffset);
        }
    }

    @TearDown
    public void close() {
        teardown.close();
    }

    private String newToken() {
        return "jmh-" + ++blockNumber;
    }

    /** A block from Kafka: the ledgers of its topic partitions and the log entry. */
    @Benchmark
    public CommitOutcome consumed() {
        String token = newToken();
        List<LedgerAdvance> advances = new ArrayList<>();
        List<SourceRange> ranges = new ArrayList<>();
        ledgers.forEach((key, held) -> {
            long from = held.value().nextOffset();
            LedgerState next = held.value()
                    .advanced(token, from + MESSAGES, 0, new Counters(MESSAGES, MESSAGES, 0, 0, 0, 0));
            advances.add(new LedgerAdvance(key, held, next));
            ranges.add(new SourceRange(TOPIC_ID, TOPIC, key.topicPartition(), from, next.nextOffset()));
        });
        CommitOutcome.Committed committed = commit(token, advances, ranges, Optional.empty());
        advances.forEach(advance -> ledgers.put(advance.key(), new Versioned<>(advance.next(),
                Objects.requireNonNull(committed.ledgerVersions().get(advance.key())))));
        return committed;
    }

    /** A block of an INSERT: its hash, by which a repetition is known, and the log entry. */
    @Benchmark
    public CommitOutcome inserted() {
        String token = newToken();
        return commit(token, List.of(), List.of(), Optional.of(new BlockHash(1, blockNumber)));
    }

    private CommitOutcome.Committed commit(String token, List<LedgerAdvance> advances, List<SourceRange> ranges,
            Optional<BlockHash> hash) {
        PartFact part = PartFact.inserted(new PartId(1, blockNumber), "all", Stages.BLOCK_ROWS, 4 << 20,
                new ContentChecksum(1, blockNumber), "0123456789abcdef0123456789abcdef", 1, ranges);
        LogEntry.PartsAdded entry = new LogEntry.PartsAdded(token, NODE, "", 0, hash, List.of(part));
        CommitOutcome outcome = committer.commit(
                new BlockCommit(token, advances,
                        List.of(new TargetCommit(new LogPosition(TABLE, "jmh", lastIndex), entry))));
        if (!(outcome instanceof CommitOutcome.Committed committed)) {
            throw new IllegalStateException("nobody else is there, and yet " + outcome);
        }
        lastIndex = ((TargetResult.Logged) committed.targets().getFirst()).logIndex();
        return committed;
    }
}
