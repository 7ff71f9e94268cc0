package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.Committer;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.cold.ColdDisks;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.medium.PartDirectory;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.memory.LayoutRecipe;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.mergescheduler.MergeLimits;
import io.millrace.storage.mergescheduler.Merges;
import io.millrace.storage.mergescheduler.OptimizeRequest;
import io.millrace.storage.mergescheduler.Relocation;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.transfer.PartTransfers;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.storage.transfer.TableState;
import io.millrace.storage.transfer.TransferSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replicas of one table with real threads, whose disks, ZooKeeper and bucket are in memory. The disks "s3" and "far" share the bucket. */
final class ColdCluster implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(1);
    static final MergeSettings EAGER = new MergeSettings(100, 1 << 30, 1, 0, 0);
    private static final MergeSettings OFF = new MergeSettings(100, 0, 0, 0, 0);
    private static final MergeLimits LIMITS = new MergeLimits(1, 64 << 20, Duration.ZERO, PATIENCE, Duration.ZERO);

    final MemoryObjects bucket;
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    private final Map<String, Node> live = new ConcurrentHashMap<>();

    /** Ends the thread that meets a crash. */
    static final class CrashedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    ColdCluster() {
        this(new MemoryObjects(System::currentTimeMillis));
    }

    /** All have the same cluster id. */
    ColdCluster(MemoryObjects bucket) {
        this.bucket = bucket;
    }

    Node start(String name) {
        return start(name, new MemoryDisk(), true);
    }

    Node start(String name, MemoryDisk disk, boolean hasColdDisks) {
        Node node = new Node(name, disk, hasColdDisks);
        await(() -> node.replica.view().phase() != ReplicaPhase.REGISTERING);
        return node;
    }

    static void await(BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, PATIENCE);
        while (!condition.getAsBoolean()) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(1)))
                    .as("the condition within %s", PATIENCE)
                    .isTrue();
        }
    }

    final class Node {
        final Map<String, Runnable> hooks = new ConcurrentHashMap<>();
        final String name;
        final MemoryDisk disk;
        final MemoryZnodes znodes = zooKeeper.connect();
        final Medium medium;
        final PartStore store;
        final ReplicaContext context;
        final Replicas replicas;
        final TableReplica replica;
        final TableMerges table;
        final Merges merges;
        private final ColdDisks disks;
        private final List<Throwable> faults = new CopyOnWriteArrayList<>();
        private volatile MergeSettings settings = OFF;
        private volatile @Nullable MemoryDisk afterCrash;

        private Node(String name, MemoryDisk disk, boolean hasColdDisks) {
            this.name = name;
            this.disk = disk;
            Failpoints failpoints = point -> hooks.getOrDefault(point, () -> {}).run();
            medium = disk.open();
            store = PartStore.open(medium, failpoints, InstantSource.system());
            disks = new ColdDisks(Stream.of("s3", "far")
                    .filter(_ -> hasColdDisks)
                    .map(each -> ColdDisk.open(each, bucket.at(each + "/"), Optional.empty()))
                    .toList());
            store.coldParts().use(disks);
            WriterFence fence = WriterFence.open(znodes, Ticker.SYSTEM, name, "installation-" + name,
                    UUID.randomUUID().toString(), PATIENCE);
            Ephemerals ephemerals = new Ephemerals(znodes, Duration.ofMillis(200), Threads.PLATFORM);
            ephemerals.start();
            Members members = new Members(znodes, ephemerals);
            var _ = members.clusterId("cluster");
            members.register(NodeInfo.of(name, fence.installationId(), fence.instanceId(), "test", 0,
                    Map.of("transfer", name + ":1"), Map.of()));
            context = new ReplicaContext(store, znodes, fence, new Committer(znodes, fence, PATIENCE, failpoints),
                    ephemerals, members, new Wire(), Ticker.SYSTEM, Threads.PLATFORM, InstantSource.system(),
                    TableStorage.randomPartIds(), failpoints, (_, failure) -> faults.add(failure));
            replicas = new Replicas(context);
            live.put(name, this);
            replica = replicas.open(new ReplicaSpec(TestNode.TABLE, TestNode.PATH, name, TestNode.LAYOUT, "a UInt64"));
            merges = new Merges(context, LIMITS, new MemoryBudget(1 << 30));
            table = merges.register(replica, () -> new LayoutRecipe(TestNode.LAYOUT, settings));
        }

        /** One part with the numbers from {@code from} on. */
        PartId insert(long from, int count) {
            return insert(TestNode.rows(from, count));
        }

        /** One part of several blocks, which does not compress. */
        PartId insertLarge() {
            return insert(ReplicaRig.rows(new Random(1).longs(30_000).toArray()));
        }

        private PartId insert(InsertRows rows) {
            InsertTarget target = new InsertTarget(replica, rows, "", 0, Optional.empty());
            try (PreparedParts insert = new BlockInserter(context, PATIENCE).prepare(UUID.randomUUID().toString(),
                    List.of(target))) {
                assertThat(insert.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
            }
            return parts().getLast().partId();
        }

        Relocation.Outcome move(PartId part, String to) {
            return table.relocate(part, Optional.of(to).filter(each -> !each.equals("default")), _ -> {});
        }

        PartId insertCold(long from, int count) {
            return moveOut(insert(from, count));
        }

        /** Moves the last part to "s3", and returns its new id. */
        PartId moveOut(PartId last) {
            assertThat(move(last, "s3")).isEqualTo(Relocation.Outcome.MOVED);
            return parts().getLast().partId();
        }

        void mergeBy(MergeSettings next) {
            settings = next;
            table.reconsider();
        }

        void optimize() {
            table.optimize(new OptimizeRequest(Optional.empty(), true, MergeRule.KEEP_ALL, PATIENCE),
                    Allowance.unlimited());
        }

        List<PartFact> parts() {
            return replica.storage().partSet().stream().map(PartRecord::fact).toList();
        }

        /** What queries read, as {@code name@disk}. */
        List<String> shown() {
            try (PartSnapshot snapshot = replica.storage().snapshot()) {
                return snapshot.parts()
                        .stream()
                        .map(part -> part.name() + "@" + part.fact().cold().map(ColdPlace::disk).orElse("default"))
                        .toList();
            }
        }

        void awaitShown(String... expected) {
            await(() -> shown().equals(List.of(expected)));
        }

        List<Long> rows() {
            List<Long> rows = new ArrayList<>();
            try (PartSnapshot snapshot = replica.storage().snapshot()) {
                TableScan scan = snapshot.scan(new ReadRequest(TestNode.LAYOUT.columns()));
                for (Block block = scan.next(); block != null; block = scan.next()) {
                    LongColumn column = (LongColumn) block.column(0);
                    IntStream.range(0, block.rowCount()).forEach(row -> rows.add(column.valueAt(row)));
                }
            }
            return rows;
        }

        Set<PartId> files(PartDirectory directory) {
            return medium.list(directory);
        }

        /** Once. */
        void at(String failpoint, Runnable action) {
            hooks.put(failpoint, () -> {
                if (hooks.remove(failpoint) != null) {
                    action.run();
                }
            });
        }

        /** The disk and ZooKeeper see nothing of the node from the failpoint on. */
        void crashAt(String failpoint) {
            at(failpoint, () -> {
                live.remove(name);
                znodes.close();
                afterCrash = disk.takenOver(new Random(failpoint.hashCode()));
                throw new CrashedException();
            });
        }

        Node restartAfterCrash() {
            await(() -> afterCrash != null);
            end();
            return start(name, Objects.requireNonNull(afterCrash), true);
        }

        void stop() {
            live.remove(name);
            end();
            assertThat(faults).isEmpty();
        }

        private void end() {
            merges.close();
            replicas.close();
            context.ephemerals().close();
            znodes.close();
            store.close();
            disks.close();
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
            return Optional.ofNullable(live.get(peer.host())).orElseThrow(() -> new IOException("stopped")).replicas
                    .source();
        }
    }

    @Override
    public void close() {
        List.copyOf(live.values()).forEach(Node::stop);
    }
}
