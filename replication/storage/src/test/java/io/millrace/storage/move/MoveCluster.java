package io.millrace.storage.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.memory.MemoryCalls;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.Relocation;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.move.KeyValueRecipe.Row;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.InsertTarget;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.replica.ReplicaSpec;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.PartTransfers;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.storage.transfer.TableState;
import io.millrace.storage.transfer.TransferSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Two shards with one table, all in memory, and a model of its rows. Owned by the test's thread. */
public final class MoveCluster implements AutoCloseable {
    static final UUID TABLE = new UUID(7, 7);
    static final String KEY = "k";
    public static final Duration PATIENCE = Duration.ofSeconds(30);

    final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    final MemoryCalls calls = new MemoryCalls();
    /** Has the disk "s3". */
    public final MemoryObjects bucket = new MemoryObjects(System::currentTimeMillis);
    public volatile TargetDisk landing = new TargetDisk(List.of("s3"));
    public final KeyValueRecipe recipe;
    final List<Row> model = new ArrayList<>();
    /** Is told the failpoints of all nodes, on their threads. */
    public volatile Failpoints failpoints = Failpoints.NONE;
    /** Of the nodes that start from now on. */
    Duration movePatience = PATIENCE;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private long lastValue;

    /** @param names each begins with the letter of its shard, a or b */
    public MoveCluster(boolean isKeyed, String... names) {
        this.recipe = new KeyValueRecipe(isKeyed);
        for (String name : names) {
            start(name, new MemoryDisk());
        }
    }

    public final class Node {
        final String name;
        public final MemoryDisk disk;
        public final MemoryZnodes znodes = zooKeeper.connect();
        public final ReplicaContext context;
        public final Replicas replicas;
        public final TableReplica table;
        public final TableMerges merges;
        private final Merges allMerges;
        private final NodeCalls ownCalls;
        private final NodeInfo info;
        private final ShardMoves moves;
        private final ColdDisk coldDisk = ColdDisk.open("s3", bucket.at(""), Optional.empty());
        private volatile String crashPoint = "";
        private volatile @Nullable MemoryDisk afterCrash;

        private Node(String name, MemoryDisk disk) {
            this.name = name;
            this.disk = disk;
            WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, name, name, UUID.randomUUID().toString(),
                    PATIENCE);
            Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofMillis(20), Threads.PLATFORM);
            ephemerals.start();
            context = new ReplicaContext(PartStore.open(disk.open(), this::reach, InstantSource.system()), znodes,
                    fence,
                    new Committer(znodes, fence, PATIENCE, Failpoints.NONE), ephemerals,
                    new Members(znodes, ephemerals), new Wire(),
                    Ticker.SYSTEM, Threads.PLATFORM, InstantSource.system(), TableStorage.randomPartIds(),
                    this::reach, (_, failure) -> fault(failure));
            context.store().coldParts().use(new ColdDisks(List.of(coldDisk)));
            var _ = context.members().clusterId("cluster");
            info = NodeInfo.of(name, name, fence.instanceId(), "test", 0, Map.of("transfer", name + ":1"), Map.of());
            context.members().register(info);
            replicas = new Replicas(context);
            table = replicas
                    .open(new ReplicaSpec(TABLE, TablePath.of(TABLE, shard()), name, KeyValueRecipe.LAYOUT, "k, v"));
            allMerges = new Merges(context, MergeLimits.of(1, 1 << 28), new MemoryBudget(1 << 30));
            merges = allMerges.register(table, () -> recipe);
            ownCalls = calls.start(name);
            moves = new ShardMoves(context, ownCalls, replicas.placements(), allMerges::newAllowance,
                    new MoveLimits(movePatience, Duration.ofMillis(500), 0, 60));
            moves.serve(_ -> moved());
        }

        private void reach(String failpoint) {
            failpoints.reach(failpoint);
            if (failpoint.equals(crashPoint) && afterCrash == null) {
                afterCrash = disk.takenOver(new Random(failpoint.hashCode()));
                znodes.close();
                calls.cutOff(name);
                throw new UserException(ErrorCode.ABORTED, "crashed at " + failpoint);
            }
        }

        private void fault(Throwable failure) {
            if (afterCrash == null) {
                faults.add(failure);
            }
        }

        /** The disk, ZooKeeper and the other nodes see nothing of the node from the failpoint on. */
        public void crashAt(String failpoint) {
            crashPoint = failpoint;
        }

        public void restartAfterCrash() {
            await(() -> afterCrash != null);
            nodes.remove(name);
            close();
            start(name, Objects.requireNonNull(afterCrash));
        }

        /** Moves the parts of a table partition to "s3". */
        void moveOut(String partition) {
            var _ = rows();
            table.storage()
                    .index()
                    .inPartition(partition)
                    .forEach(part -> assertThat(merges.relocate(part.partId(), Optional.of("s3"), _ -> {}))
                            .isEqualTo(Relocation.Outcome.MOVED));
        }

        /** Of each part, as {@code partition@disk}. */
        public List<String> disks() {
            var _ = rows();
            return table.storage()
                    .partSet()
                    .stream()
                    .map(PartRecord::fact)
                    .map(part -> part.tablePartition() + "@" + part.cold().map(ColdPlace::disk).orElse("default"))
                    .toList();
        }

        String shard() {
            return name.substring(0, 1);
        }

        private MovedTable moved() {
            return new MovedTable("t", table, merges, recipe, KeyValueRecipe::keyOf, landing);
        }

        /** To the other shard. */
        List<PartFact> move(MovedRows rows, LongConsumer progress) {
            String target = shard().equals("a") ? "b" : "a";
            return moves.run(moved(),
                    new MoveRoute(shard(), target, () -> of(target).stream().map(node -> node.info).toList()),
                    rows, progress);
        }

        List<PartFact> move(MovedRows rows) {
            return move(rows, _ -> {});
        }

        /** As a query reads them, once all parts are here. */
        public List<Row> rows() {
            long end = merges.sync(PATIENCE);
            await(() -> table.storage().index().holds(0, end));
            try (PartSnapshot snapshot = table.storage().snapshot()) {
                return recipe.finalRows(snapshot.parts()
                        .stream()
                        .flatMap(part -> KeyValueRecipe
                                .rowsOf(recipe.read(part, snapshot.mutations().pendingFor(part.fact())))
                                .stream())
                        .toList());
            }
        }

        /** Merges the parts of each table partition, if they are all here and free. */
        public void merge() {
            merges.sync(PATIENCE);
            PartIndex index = table.storage().index();
            for (String partition : index.partitions()) {
                List<PartId> parts = index.inPartition(partition).stream().map(PartRecord::partId).toList();
                if (parts.size() > 1) {
                    merges.merge(parts, MergeRule.KEEP_ALL, Allowance.unlimited());
                }
            }
        }

        private void close() {
            ownCalls.close();
            allMerges.close();
            replicas.close();
            context.ephemerals().close();
            znodes.close();
            context.store().close();
            coldDisk.close();
        }
    }

    private final class Wire implements PartTransfers {
        @Override
        public PartHeader fetchPart(PeerAddress peer, PartId part, IncomingFile file, HeaderCheck check)
                throws IOException, RefusedException {
            try (ServedFile served = source(peer).part(part)
                    .orElseThrow(() -> new RefusedException(RefusedException.Reason.NOT_HERE, "no part " + part));
                    PartFile opened = served.open()) {
                PartHeader header = new PartHeader(served.sizeBytes(), served.fileChecksum());
                check.accept(header);
                byte[] bytes = new byte[(int) (served.sizeBytes() - file.sizeBytes())];
                file.append(bytes, 0, opened.read(file.sizeBytes(), bytes, 0, bytes.length));
                file.force();
                return header;
            }
        }

        @Override
        public TableState fetchState(PeerAddress peer, UUID table) throws IOException {
            return source(peer).state(table).orElseThrow(() -> new IOException("no state now"));
        }

        private TransferSource source(PeerAddress peer) throws IOException {
            return Optional.ofNullable(nodes.get(peer.host())).orElseThrow(() -> new IOException("stopped")).replicas
                    .source();
        }
    }

    void start(String name, MemoryDisk disk) {
        Node node = new Node(name, disk);
        nodes.put(name, node);
        node.merges.sync(PATIENCE);
    }

    /** It loses its calls and its session at once, so it cannot clean up what needs either. */
    public MemoryDisk kill(String name) {
        Node node = Objects.requireNonNull(nodes.remove(name));
        node.znodes.disconnect();
        calls.cutOff(name);
        node.close();
        return node.disk;
    }

    public Node node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    List<Node> of(String shard) {
        return nodes.values()
                .stream()
                .filter(node -> node.shard().equals(shard))
                .sorted(Comparator.comparing(node -> node.name))
                .toList();
    }

    public void placeAllOnA() {
        Node node = node("a1");
        node.znodes.multi(List.of(node.replicas.placements()
                .create(TABLE, Placement.spread(KEY, new TreeMap<>(Map.of("a", 1))))));
    }

    Placement placement() {
        return node("a1").replicas.placements().read(TABLE).map(Versioned::value).orElse(Placement.KEYLESS);
    }

    /** The placement has more slots than the test's programs know, so they stand for all with the same remainder. */
    MovedRows slots(MergeEffect effect, Set<Integer> slots) {
        String listed = slots.stream().map(String::valueOf).collect(Collectors.joining(" "));
        int count = placement().slotCount();
        return new MovedRows.OfSlots(KEY, count,
                IntStream.range(0, count)
                        .filter(slot -> slots.contains(slot % KeyValueRecipe.SLOTS))
                        .boxed()
                        .collect(Collectors.toSet()),
                new MutationCommand(List.of(), List.of(), 0, true, "out " + listed),
                MutationCommand.ofMove("moved", 0, "in " + listed), _ -> false, effect);
    }

    /** One block for each shard, with new values. It ignores a freeze. */
    public void insert(long... keys) {
        Placement placement = placement();
        List<Row> rows = LongStream.of(keys).mapToObj(key -> new Row(key, ++lastValue)).toList();
        model.addAll(rows);
        rows.stream()
                .collect(Collectors.groupingBy(row -> placement.hasKey() ? placement.shardOf(row.slot()) : "a"))
                .forEach((shard, some) -> insert(of(shard).getLast(), some));
    }

    private void insert(Node node, List<Row> rows) {
        Block block = KeyValueRecipe.blockOf(rows);
        InsertRows insert = new InsertRows(block,
                new RowPartitions(List.of("p0", "p1", "p2"),
                        rows.stream().mapToInt(row -> (int) (row.key() % 3)).toArray()),
                KeyValueRecipe.keyOf(block), List.of());
        try (PreparedParts parts = new BlockInserter(node.context, PATIENCE).prepare(
                "insert-" + node.context.partIds().get(),
                List.of(new InsertTarget(node.table, insert, "", 0, Optional.empty())))) {
            assertThat(parts.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
    }

    void delete(long key) {
        model.removeIf(row -> row.key() == key);
        for (String shard : List.of("a", "b")) {
            of(shard).getFirst().merges.mutations()
                    .submit(new MutationCommand(List.of("DELETE"), List.of(), 0, true, "key " + key), PATIENCE);
        }
    }

    void drop(String partition) {
        model.removeIf(row -> row.partition().equals(partition));
        for (String shard : List.of("a", "b")) {
            of(shard).getFirst().merges.drop(part -> part.tablePartition().equals(partition), "test", PATIENCE);
        }
    }

    /** The shards together have the model's rows, each where the placement says, and their replicas agree. */
    void verify() {
        Placement placement = placement();
        List<Row> all = new ArrayList<>();
        for (String shard : List.of("a", "b")) {
            List<Row> rows = of(shard).getFirst().rows();
            of(shard).forEach(node -> assertThat(node.rows()).as(node.name).isEqualTo(rows));
            assertThat(rows).allMatch(row -> !placement.hasKey() || placement.shardOf(row.slot()).equals(shard));
            all.addAll(rows);
        }
        assertThat(new KeyValueRecipe(false).finalRows(all)).isEqualTo(recipe.finalRows(model));
        assertThat(faults).isEmpty();
    }

    /** The keys of the objects that some node keeps from being swept. */
    public Set<String> neededObjects() {
        return nodes.values()
                .stream()
                .flatMap(node -> node.context.store().coldParts().needed().stream())
                .map(ColdPlace.of("s3", "cluster", TABLE)::key)
                .collect(Collectors.toSet());
    }

    /** Until a sweep would leave the objects of the logs' parts, and no others. */
    public void awaitJustLoggedObjectsNeeded() {
        nodes.values().forEach(Node::rows);
        await(() -> neededObjects().equals(nodes.values()
                .stream()
                .flatMap(node -> node.table.storage().partSet().stream())
                .flatMap(part -> part.fact().cold().map(place -> place.key(part.partId())).stream())
                .collect(Collectors.toSet())));
        assertThat(bucket.keys()).containsAll(neededObjects());
    }

    void verifyNothingIsLeft() {
        verify();
        assertThat(placement().isFrozen()).isFalse();
        await(() -> calls.openCount() == 0
                && nodes.values().stream().allMatch(node -> node.table.storage().prepared().isEmpty()));
    }

    public static void await(BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, PATIENCE);
        while (!condition.getAsBoolean()) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(1))).as("the condition holds in time")
                    .isTrue();
        }
    }

    @Override
    public void close() {
        failpoints = Failpoints.NONE;
        nodes.values().forEach(Node::close);
    }
}
