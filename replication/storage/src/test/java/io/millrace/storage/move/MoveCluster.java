package io.millrace.storage.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.storage.cold.ColdDisk;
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
import io.millrace.storage.replica.MemoryCluster;
import io.millrace.storage.replica.MemoryNode;
import io.millrace.storage.replica.PreparedParts;
import io.millrace.storage.replica.ReplicaSpec;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.RowPartitions;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Two shards with one table, all in memory, and a model of its rows. Owned by the test's thread. */
public final class MoveCluster extends MemoryCluster<MoveCluster.Node> {
    static final UUID TABLE = new UUID(7, 7);
    static final String KEY = "k";

    /** Has the disk "s3". */
    public final MemoryObjects bucket = new MemoryObjects(System::currentTimeMillis);
    public volatile TargetDisk targetDisk = new TargetDisk(List.of("s3"));
    public final KeyValueRecipe recipe;
    final List<Row> model = new ArrayList<>();
    /** Of the nodes that start from now on. */
    Duration moveTimeout = TIMEOUT;
    private long lastValue;

    /** @param names each begins with the letter of its shard, a or b */
    public MoveCluster(boolean isKeyed, String... names) {
        this.recipe = new KeyValueRecipe(isKeyed);
        for (String name : names) {
            start(name, new MemoryDisk());
        }
    }

    public final class Node extends MemoryNode {
        public final TableReplica table;
        public final TableMerges merges;
        private final ShardMoves moves;

        private Node(String name, MemoryDisk disk) {
            super(MoveCluster.this, name, disk);
            useColdDisks(List.of(ColdDisk.open("s3", bucket.at(""), Optional.empty(), Meters.NONE)));
            table = replicas
                    .open(new ReplicaSpec(TABLE, TablePath.of(TABLE, shard()), name, KeyValueRecipe.LAYOUT, "k, v"));
            Merges allMerges = startMerges(MergeLimits.of(1, 1 << 28));
            merges = allMerges.register(table, () -> recipe);
            moves = new ShardMoves(context, ownCalls, replicas.placements(), allMerges::newAllowance,
                    new MoveLimits(moveTimeout, Duration.ofMillis(500), 0, 60));
            moves.serve(_ -> moved());
        }

        public void crashAt(String failpoint) {
            crashAt(failpoint, () -> new UserException(ErrorCode.ABORTED, "crashed at " + failpoint));
        }

        public void restartAfterCrash() {
            start(name, closeAfterCrash());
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

        private MovedTable moved() {
            return new MovedTable("t", table, merges, recipe, KeyValueRecipe::keyOf, targetDisk);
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
            long end = merges.sync(TIMEOUT);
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
            merges.sync(TIMEOUT);
            PartIndex index = table.storage().index();
            for (String partition : index.partitions()) {
                List<PartId> parts = index.inPartition(partition).stream().map(PartRecord::partId).toList();
                if (parts.size() > 1) {
                    merges.merge(parts, MergeRule.KEEP_ALL, Allowance.unlimited());
                }
            }
        }
    }

    void start(String name, MemoryDisk disk) {
        Node node = new Node(name, disk);
        live.put(name, node);
        node.merges.sync(TIMEOUT);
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
        try (PreparedParts parts = new BlockInserter(node.context, TIMEOUT).prepare(
                "insert-" + node.context.partIds().get(),
                List.of(new InsertTarget(node.table, insert, "", 0, Optional.empty())))) {
            assertThat(parts.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
    }

    void delete(long key) {
        model.removeIf(row -> row.key() == key);
        for (String shard : List.of("a", "b")) {
            of(shard).getFirst().merges.mutations()
                    .submit(new MutationCommand(List.of("DELETE"), List.of(), 0, true, "key " + key), TIMEOUT);
        }
    }

    void drop(String partition) {
        model.removeIf(row -> row.partition().equals(partition));
        for (String shard : List.of("a", "b")) {
            of(shard).getFirst().merges.drop(part -> part.tablePartition().equals(partition), "test", TIMEOUT);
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
        return live.values()
                .stream()
                .flatMap(node -> node.context.store().coldParts().needed().stream())
                .map(ColdPlace.of("s3", "cluster", TABLE)::key)
                .collect(Collectors.toSet());
    }

    /** Until a sweep would leave the objects of the logs' parts, and no others. */
    public void awaitJustLoggedObjectsNeeded() {
        live.values().forEach(Node::rows);
        await(() -> neededObjects().equals(live.values()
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
                && live.values().stream().allMatch(node -> node.table.storage().prepared().isEmpty()));
    }
}
