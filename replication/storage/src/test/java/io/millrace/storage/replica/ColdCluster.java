package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.meter.Meters;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.medium.PartDirectory;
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
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Replicas of one table with real threads, whose disks, ZooKeeper and bucket are in memory. The disks "s3" and "far" share the bucket. */
final class ColdCluster extends MemoryCluster<ColdCluster.Node> {
    static final MergeSettings EAGER = new MergeSettings(100, 1 << 30, 1, 0, 0);
    private static final MergeSettings OFF = new MergeSettings(100, 0, 0, 0, 0);
    private static final MergeLimits LIMITS = new MergeLimits(1, 64 << 20, Duration.ZERO, TIMEOUT, Duration.ZERO);

    final MemoryObjects bucket;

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
        live.put(name, node);
        await(() -> node.replica.view().phase() != ReplicaPhase.REGISTERING);
        return node;
    }

    final class Node extends MemoryNode {
        final TableReplica replica;
        final TableMerges table;
        final Merges merges;
        private volatile MergeSettings settings = OFF;

        private Node(String name, MemoryDisk disk, boolean hasColdDisks) {
            super(ColdCluster.this, name, disk);
            useColdDisks(Stream.of("s3", "far")
                    .filter(_ -> hasColdDisks)
                    .map(each -> ColdDisk.open(each, bucket.at(each + "/"), Optional.empty(), Meters.NONE))
                    .toList());
            replica = replicas.open(new ReplicaSpec(TestNode.TABLE, TestNode.PATH, name, TestNode.LAYOUT, "a UInt64"));
            merges = startMerges(LIMITS);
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
            try (PreparedParts insert = new BlockInserter(context, TIMEOUT).prepare(UUID.randomUUID().toString(),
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
            table.optimize(new OptimizeRequest(Optional.empty(), true, MergeRule.KEEP_ALL, TIMEOUT, false),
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

        void crashAt(String failpoint) {
            crashAt(failpoint, () -> {
                live.remove(name);
                return new CrashedException();
            });
        }

        Node restartAfterCrash() {
            return start(name, closeAfterCrash(), true);
        }

        void stop() {
            live.remove(name);
            close();
            assertThat(faults).isEmpty();
        }
    }

    @Override
    public void close() {
        List.copyOf(live.values()).forEach(Node::stop);
    }
}
