package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ddl.DdlSnapshot;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.shard.TopologyNode;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.journal.JournalKeeper;
import io.millrace.storage.journal.JournalLimits;
import io.millrace.storage.journal.RollbackDetector;
import io.millrace.storage.journal.ZnodeCopy;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.zkrecovery.ClusterSuccessor;
import io.millrace.storage.zkrecovery.DiskSurvey;
import io.millrace.storage.zkrecovery.LogAdoption;
import io.millrace.storage.zkrecovery.RecoveredTree;
import io.millrace.storage.zkrecovery.SavedTree;
import io.millrace.storage.zkrecovery.TreeWriter;
import io.millrace.storage.zkrecovery.ZkRecoveryPlan;
import io.millrace.storage.zkrecovery.ZkRecoveryPlanner;
import io.millrace.values.type.number.NumberType;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Nodes with real replicas, committers and journals on disks in memory, whose ZooKeeper can be lost and recovered. Each has two tables. The
 * first letter of its name is its shard. The test steps all threads.
 */
final class DiskCluster extends MemoryCluster<DiskCluster.Node> {
    /** The ON CLUSTER statements in doubt that the operator lets run. */
    final Set<String> rerun = new HashSet<>();

    static final List<UUID> TABLES = List.of(new UUID(1, 1), new UUID(2, 2));
    static final String GROUP = "g";

    private static final TableLayout LAYOUT = new TableLayout(0, List.of(new TableColumn(1, "a", NumberType.UINT64)),
            List.of("a"));
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    final ManualTicker ticker = new ManualTicker();
    final InstantSource clock = () -> Instant.ofEpochMilli(1_700_000_000_000L + ticker.nanoTime() / 1_000_000);
    final SortedMap<String, MemoryDisk> disks = new TreeMap<>();

    private final Path folder;
    private final Map<String, String> installations = new HashMap<>();
    /** All transactions of the present ZooKeeper, without ephemerals. */
    private List<List<ZnodeOp>> history;
    private long count;

    /** @param folder for detached parts */
    DiskCluster(List<String> names, Path folder) {
        this.folder = folder;
        restore(List.of());
        names.forEach(this::replaceDisk);
        names.forEach(this::start);
    }

    final class Node extends MemoryNode {
        final StandingThreads threads;
        final JournalKeeper keeper;
        final Ledgers ledgers;
        final List<TableReplica> tables = new ArrayList<>();

        private Node(String name, StandingThreads threads) {
            super(DiskCluster.this, name, disks.get(name), new Setup(installations.get(name), token(),
                    Map.of("shard", shardOf(name)), ticker, threads, clock, () -> new PartId(0, ++count), TIMEOUT));
            this.threads = threads;
            ledgers = new Ledgers(znodes, context.fence(), TIMEOUT, DiskCluster.this::token);
            keeper = new JournalKeeper(new Journal(store), znodes, context.fence(),
                    context.members().clusterId(token()), clock, JournalLimits.DEFAULT, Set::of);
            Topologies.of(znodes, ticker, context.fence(), shard()).enter();
            TABLES.forEach(table -> tables
                    .add(replicas.open(new ReplicaSpec(table, TablePath.of(table, shard()), name, LAYOUT, "a"))));
        }

        @Override
        void fault(String where, Throwable failure) {
            throw new AssertionError(where, failure);
        }

        void follow() {
            ticker.advance(Duration.ofSeconds(1));
            tables.forEach(table -> {
                ReplicaRig.follow(table);
                ReplicaRig.follow(table);
            });
        }

        /** One step, which registers the replicas and applies nothing. */
        void register() {
            tables.forEach(TableReplica::doWork);
        }

        void fetch() {
            ticker.advance(Duration.ofSeconds(10));
            threads.run("fetch-0", 0);
            follow();
        }

        boolean takesRows() {
            return tables.stream()
                    .allMatch(
                            table -> table.view().phase() == ReplicaPhase.FOLLOWING && !table.standing().isStranded());
        }

        PreparedParts prepare(String token, List<InsertTarget> targets) {
            return new BlockInserter(context, Duration.ZERO).prepare(token, targets);
        }
    }

    static String shardOf(String node) {
        return node.substring(0, 1);
    }

    static InsertRows rows(List<Long> values, List<SourceRange> ranges) {
        InsertRows plain = ReplicaRig.rows(values.stream().mapToLong(Long::longValue).toArray());
        return new InsertRows(plain.block(), plain.partitions(), plain.sortKey(), ranges);
    }

    String token() {
        return "t" + ++count;
    }

    PartStore open(String name) {
        return PartStore.open(disks.get(name).open(), Failpoints.NONE, clock);
    }

    Node start(String name) {
        Node node = new Node(name, new StandingThreads());
        live.put(name, node);
        node.keeper.doWork();
        node.register();
        return node;
    }

    /** As kill -9: what was written stays, also if it was not synced. */
    @Override
    public MemoryDisk kill(String name) {
        Node node = live.remove(name);
        node.znodes.close();
        node.store.close();
        return node.disk;
    }

    void cutPower(String name, Random random) {
        live.remove(name).znodes.close();
        disks.get(name).crash(random);
    }

    void killAll() {
        List.copyOf(live.keySet()).forEach(this::kill);
    }

    void replaceDisk(String name) {
        disks.put(name, new MemoryDisk());
        installations.put(name, token());
    }

    /** Until all live replicas have all that they can get. */
    void settle() {
        for (int round = 0; round < 3; round++) {
            live.values().forEach(Node::follow);
            live.values().forEach(Node::fetch);
        }
    }

    /** A copy of ZooKeeper, for {@link #restore}. */
    List<List<ZnodeOp>> copy() {
        return List.copyOf(history);
    }

    /** Takes a new ZooKeeper into use, whose transaction numbers start again. */
    void restore(List<List<ZnodeOp>> copy) {
        List<List<ZnodeOp>> own = new ArrayList<>();
        Set<String> ephemeral = new HashSet<>();
        history = own;
        zooKeeper = new MemoryZooKeeper(clock);
        zooKeeper.addListener((_, _, ops, _) -> {
            ops.stream()
                    .filter(op -> op instanceof ZnodeOp.Create create && create.mode() == ZnodeOp.CreateMode.EPHEMERAL)
                    .forEach(op -> ephemeral.add(op.path()));
            own.add(ops.stream().filter(op -> !ephemeral.contains(op.path())).toList());
        });
        try (MemoryZnodes znodes = zooKeeper.connect()) {
            copy.stream().filter(ops -> !ops.isEmpty()).forEach(znodes::multi);
        }
    }

    /** Whether the stopped node would enter rescue mode at its start. */
    boolean noticesRollback(String name) {
        try (PartStore store = open(name); MemoryZnodes znodes = zooKeeper.connect()) {
            Journal journal = new Journal(store);
            return !Members.readClusterId(znodes).equals(journal.znodeCopy().map(ZnodeCopy::clusterId))
                    || new RollbackDetector(journal, znodes).difference().isPresent()
                    || TABLES.stream().anyMatch(table -> {
                        try (TableStorage storage = TableStorage.open(store, table, LAYOUT)) {
                            ReplicaSpec spec = new ReplicaSpec(table, TablePath.of(table, shardOf(name)), name, LAYOUT,
                                    "a");
                            return new LogComparison(spec, znodes,
                                    new AppliedState(store, storage, new StandingThreads().newSignal())).difference()
                                    .isPresent();
                        }
                    });
        }
    }

    /** Of the stopped nodes, as they would send them. */
    List<DiskReport> reports() {
        return disks.keySet().stream().map(name -> {
            try (PartStore store = open(name)) {
                Map<UUID, DiskSurvey.Seat> seats = new HashMap<>();
                TABLES.forEach(
                        table -> seats.put(table, new DiskSurvey.Seat(TablePath.of(table, shardOf(name)), name)));
                return DiskReport.decode(DiskSurvey.read(store, name, installations.get(name), seats).encode());
            }
        }).toList();
    }

    ZkRecoveryPlan plan(List<DiskReport> reports) {
        SortedMap<String, Znode> tree = new TreeMap<>();
        zooKeeper.dump().keySet().forEach(path -> tree.put(path, zooKeeper.read(path).orElseThrow()));
        Map<UUID, ZkRecoveryPlanner.Table> tables = new HashMap<>();
        TABLES.forEach(table -> tables.put(table,
                new ZkRecoveryPlanner.Table("t" + table.getLeastSignificantBits(), Set.of(GROUP))));
        ZkRecoveryPlan plan = ZkRecoveryPlanner.plan(reports, tree, tables, rerun);
        assertThat(ZkRecoveryPlanner.plan(reports.reversed(), tree, tables, rerun)).isEqualTo(plan);
        return plan;
    }

    /** Replaces the tree by that of the plan, and lets the stopped nodes adopt it, but for those that are away. */
    void recover(ZkRecoveryPlan plan, String... away) {
        List<String> present = disks.keySet().stream().filter(name -> !List.of(away).contains(name)).toList();
        try (MemoryZnodes znodes = zooKeeper.connect()) {
            SavedTree witness = SavedTree.read(znodes);
            ClusterSuccessor succession = new ClusterSuccessor(token(), token(),
                    witness.znodes().isEmpty() ? ClusterSuccessor.Kind.EMPTIED : ClusterSuccessor.Kind.OUTDATED,
                    0, present, List.copyOf(plan.forkedNodes()));
            List<TopologyNode> seats = disks.keySet()
                    .stream()
                    .map(name -> new TopologyNode(name, shardOf(name), installations.get(name)))
                    .toList();
            TreeWriter writer = TreeWriter.claim(znodes, ClusterRoot.read(znodes),
                    new ClusterRoot.Recovering(succession.formerId(), "", ""));
            writer.clear();
            writer.write(new RecoveredTree(succession, List.of(), plan, new DdlSnapshot(0, "catalog"), seats, witness)
                    .build(_ -> new RecoveredTree.Table(new TableSchema(0, "a"), Map.of(), false)));
            writer.finish(succession.nextId());
            present.forEach(name -> adopt(name, znodes, succession));
        }
    }

    private void adopt(String name, Znodes znodes, ClusterSuccessor succession) {
        // Parts in memory have no file, so an empty one is detached in the place of each.
        Medium medium = disks.get(name).open();
        Medium withFolder = (Medium) Proxy.newProxyInstance(Medium.class.getClassLoader(),
                new Class<?>[] {Medium.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "looseFiles" -> Optional.of(new LooseFiles(Files.createTempDirectory(folder, name), file -> {
                        throw new AssertionError(file);
                    }));
                    case "path" -> Optional.of(Files.createTempFile(folder, name, ".sst"));
                    default -> method.invoke(medium, arguments);
                });
        try (PartStore store = PartStore.open(withFolder, Failpoints.NONE, clock)) {
            LogAdoption adoption = new LogAdoption(znodes, store, name, succession);
            TABLES.forEach(table -> adoption.adopt(
                    new LogAdoption.Table(table, "t", Optional.of(TablePath.of(table, shardOf(name))), Map.of())));
            adoption.forgetOtherHistory(clock.millis());
        }
    }
}
