package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.zkrecovery.ZkRecoveryPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Loses ZooKeeper, or rolls it back, at random points of a random load with crashes. Then it recovers, and compares the tables with a
 * model. {@code -Dseed} and {@code -Drounds} make other and longer runs.
 */
final class RandomRecoveriesTest {

    @TempDir
    static Path folder;

    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 5);
    private static final List<List<String>> CLUSTERS = List.of(List.of("a1"), List.of("a1", "a2"), List.of("a1", "b1"),
            List.of("a1", "a2", "b1"),
            List.of("a1", "a2", "b1", "b2", "c1"));

    /** What happens besides kill -9. */
    enum Trouble {
        NONE, POWER_FAILURES, LOST_DISK, TWO_HISTORIES
    }

    @ParameterizedTest
    @EnumSource(Trouble.class)
    void everyRowIsInEveryTargetOnceAfterARecovery(Trouble trouble) {
        for (long seed = SEED; seed < SEED + ROUNDS; seed++) {
            World world = new World(seed, trouble, plan -> plan);
            assertThat(world.run())
                    .as("-Dseed=%d -Drounds=1 with %s%n%s", seed, trouble, String.join("\n", world.story))
                    .isEmpty();
        }
    }

    @Test
    void thePlanWarnsIfAShardGoesOnFromANodeThatHasJustReturned() {
        World world = new World(49, Trouble.LOST_DISK, plan -> plan);

        assertThat(world.run()).isEmpty();
        assertThat(world.story).anyMatch(line -> line.contains("Shard a goes on from a node that had just started"));
    }

    @Test
    void theModelNoticesWhenNothingIsRolledForward() {
        Function<ZkRecoveryPlan, ZkRecoveryPlan> withoutEntries = plan -> new ZkRecoveryPlan(plan.logs()
                .stream()
                .map(log -> new ZkRecoveryPlan.Log(log.tableId(), log.path(), log.baseNode(), log.baseIndex(),
                        log.stateHash(), List.of(), log.blockHashes(), log.forks(), log.detached()))
                .toList(), plan.znodes(), plan.forkedNodes(), plan.lines(), plan.doubts());

        assertThat(LongStream.range(0, 20)
                .anyMatch(seed -> !new World(seed, Trouble.NONE, withoutEntries).run().isEmpty())).isTrue();
    }

    private static final class World {
        private final List<String> story = new ArrayList<>();
        private final List<String> needlessWarnings = new ArrayList<>();
        private final Random random;
        private final Trouble trouble;
        private final Function<ZkRecoveryPlan, ZkRecoveryPlan> tampering;
        private final DiskCluster cluster;
        private final DiskLoad load;
        private List<List<ZnodeOp>> copy = List.of();
        private boolean isDiskLost;
        private boolean mayLackMessages;
        private boolean mayDoubleMessages;

        World(long seed, Trouble trouble, Function<ZkRecoveryPlan, ZkRecoveryPlan> tampering) {
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.trouble = trouble;
            this.tampering = tampering;
            this.cluster = new DiskCluster(any(CLUSTERS
                    .subList(trouble == Trouble.NONE || trouble == Trouble.POWER_FAILURES ? 0 : 1, CLUSTERS.size())),
                    folder);
            this.load = new DiskLoad(cluster);
        }

        private <T> T any(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }

        List<String> run() {
            story.add("nodes " + cluster.disks.keySet());
            cluster.live.values().forEach(node -> node.keeper.doWork());
            for (int losses = 1 + random.nextInt(3); losses > 0; losses--) {
                work(random.nextInt(4) == 0 ? random.nextInt(3) : random.nextInt(40));
                loseZooKeeper();
                if (losses == 1 || random.nextBoolean()) {
                    cluster.settle();
                    // Parts that are on no disk count, as Kafka would supply them. A holder that was unaware has deleted some.
                    List<String> differences = load.differences(isDiskLost || trouble == Trouble.TWO_HISTORIES,
                            _ -> mayLackMessages);
                    if (!differences.isEmpty()) {
                        return mayDoubleMessages ? List.of() : differences;
                    }
                }
            }
            return needlessWarnings;
        }

        private void work(int steps) {
            for (int i = 0; i < steps; i++) {
                List<String> stopped = cluster.disks.keySet()
                        .stream()
                        .filter(name -> !cluster.live.containsKey(name))
                        .toList();
                if (cluster.live.isEmpty() || (!stopped.isEmpty() && random.nextInt(6) == 0)) {
                    story.add("start " + cluster.start(any(stopped)).name);
                } else {
                    step(any(List.copyOf(cluster.live.values())), true);
                }
            }
        }

        private void step(DiskCluster.Node node, boolean mayWait) {
            DiskLoad.Ending ending = random.nextInt(4) > 0 ? DiskLoad.Ending.ACKNOWLEDGED
                    : any(List.of(DiskLoad.Ending.values()));
            int table = random.nextInt(DiskCluster.TABLES.size());
            int choice = random.nextInt(24);
            cluster.ticker.advance(Duration.ofMillis(5));
            if (choice < 9 && node.takesRows()) {
                List<Integer> partitions = any(List.of(List.of(0), List.of(1), List.of(0, 1)));
                List<DiskCluster.Node> holders = holders(node);
                int count = 1 + random.nextInt(3);
                story.add(node.name + " consumes " + count + " of " + partitions + " from "
                        + partitions.stream().map(load::nextOffset).toList() + " into "
                        + holders.stream().map(each -> each.name).toList() + ": " + ending);
                load.consume(node, holders, partitions, count, ending);
            } else if (choice < 11 && node.takesRows()) {
                DiskCluster.Node holder = holders(node).getFirst();
                story.add(node.name + " inserts into " + holder.name + ": " + ending);
                load.insert(node, holder, ending);
            } else if (choice < 12 && node.takesRows()) {
                int remainder = random.nextInt(5);
                story.add(node.name + " deletes " + remainder + " from " + table + ": " + ending);
                load.delete(node, table, remainder, ending);
            } else if (choice < 14) {
                mergeOrDrop(node, table, ending);
            } else if (choice < 17) {
                story.add(node.name + " applies table " + table);
                ReplicaRig.follow(node.tables.get(table));
            } else if (choice < 18) {
                story.add(node.name + " fetches");
                node.fetch();
            } else if (choice < 20) {
                story.add(node.name + " copies the znodes");
                node.keeper.doWork();
            } else if (choice < 21) {
                stop(node);
            } else if (choice < 22 && mayWait) {
                story.add("copy");
                copy = cluster.copy();
            } else if (choice < 23 && mayWait) {
                letTimePass(node);
            }
        }

        /** One of each of some shards. */
        private List<DiskCluster.Node> holders(DiskCluster.Node writer) {
            List<DiskCluster.Node> ready = cluster.live.values()
                    .stream()
                    .filter(DiskCluster.Node::takesRows)
                    .collect(Collectors.toCollection(ArrayList::new));
            Collections.shuffle(ready, random);
            Map<String, DiskCluster.Node> byShard = new LinkedHashMap<>();
            ready.forEach(
                    each -> byShard.putIfAbsent(each.shard(), each.shard().equals(writer.shard()) ? writer : each));
            return byShard.values().stream().limit(1 + random.nextInt(byShard.size())).toList();
        }

        private void mergeOrDrop(DiskCluster.Node node, int table, DiskLoad.Ending ending) {
            node.follow();
            List<PartRecord> parts = node.tables.get(table)
                    .storage()
                    .partSet()
                    .stream()
                    .sorted(Comparator.comparingLong(part -> part.fact().minBlock()))
                    .toList();
            if (parts.size() < 2 || !node.takesRows()) {
                story.add(node.name + " applies");
                return;
            }
            int first = random.nextInt(parts.size() - 1);
            List<PartRecord> pair = parts.subList(first, first + 2);
            // As the product does, it merges only what the other live replicas could make again.
            boolean isEverywhere = cluster.live.values()
                    .stream()
                    .filter(each -> each.shard().equals(node.shard()))
                    .allMatch(each -> pair.stream()
                            .allMatch(part -> each.tables.get(table)
                                    .storage()
                                    .index()
                                    .find(part.partId())
                                    .filter(found -> found.state() == PartState.LOCAL)
                                    .isPresent()));
            if (isEverywhere && random.nextInt(4) > 0) {
                story.add(node.name + " applies, and merges in " + table + ": " + ending);
                load.merge(node, table, pair.stream().map(PartRecord::fact).toList(), ending);
            } else {
                story.add(node.name + " applies, and drops " + load.content.get(pair.getFirst().partId()) + " from "
                        + table + ": " + ending);
                load.drop(node, table, pair.getFirst().fact(), ending);
            }
        }

        private void stop(DiskCluster.Node node) {
            if (trouble == Trouble.POWER_FAILURES) {
                story.add(node.name + " loses power");
                cluster.cutPower(node.name, random);
                load.doubtAcknowledgements();
            } else {
                story.add(node.name + " is killed");
                cluster.kill(node.name);
            }
        }

        /** Long enough for the journals and the logs to be trimmed. */
        private void letTimePass(DiskCluster.Node node) {
            story.add("a quarter of an hour passes; " + node.name + " truncates");
            cluster.settle();
            for (int round = 0; round < 3; round++) {
                cluster.live.values().forEach(each -> each.keeper.doWork());
                cluster.ticker.advance(Duration.ofMinutes(round < 2 ? 7 : 0));
            }
            load.forgetHashes();
            if (cluster.live.values()
                    .stream()
                    .filter(each -> each.shard().equals(node.shard()))
                    .allMatch(DiskCluster.Node::takesRows)) {
                node.tables.forEach(table -> table.log().truncateBelow(Math.max(0, table.view().appliedIndex())));
            }
        }

        private void loseZooKeeper() {
            cluster.killAll();
            boolean isRolledBack = !copy.isEmpty() && (trouble == Trouble.TWO_HISTORIES || random.nextBoolean());
            story.add(isRolledBack ? "ZooKeeper is rolled back" : "ZooKeeper is emptied");
            cluster.restore(isRolledBack ? copy : List.of());
            if (trouble == Trouble.TWO_HISTORIES && isRolledBack) {
                goOnUnaware();
            }
            List<String> replicated = cluster.disks.keySet()
                    .stream()
                    .filter(name -> cluster.disks.containsKey(name.charAt(0) + "2"))
                    .toList();
            if (trouble == Trouble.LOST_DISK && !replicated.isEmpty() && !isDiskLost) {
                String name = any(replicated);
                story.add(name + " loses its disk");
                cluster.replaceDisk(name);
                load.doubtAcknowledgements();
                isDiskLost = true;
            }
            ZkRecoveryPlan plan = cluster.plan(cluster.reports());
            plan.lines().forEach(line -> story.add("  " + line.text()));
            List<String> warnings = plan.lines()
                    .stream()
                    .filter(ZkRecoveryPlan.Line::isWarning)
                    .map(ZkRecoveryPlan.Line::text)
                    .toList();
            needlessWarnings.addAll(trouble == Trouble.NONE ? warnings : List.of());
            mayLackMessages |= warnings.stream()
                    .anyMatch(text -> text.contains("may be missing") || text.contains("those are missing"));
            mayDoubleMessages |= plan.doubts().mayDoubleRows();
            cluster.recover(tampering.apply(plan));
            copy = List.of();
            cluster.disks.keySet().forEach(cluster::start);
            cluster.live.values().forEach(node -> node.keeper.doWork());
        }

        /** The nodes that cannot notice the rollback write to the older ZooKeeper. */
        private void goOnUnaware() {
            for (String name : cluster.disks.keySet()) {
                if (!cluster.noticesRollback(name)) {
                    story.add("start " + cluster.start(name).name + " unaware");
                }
            }
            for (int i = 0; i < 12 && !cluster.live.isEmpty(); i++) {
                step(any(List.copyOf(cluster.live.values())), false);
            }
            cluster.killAll();
            load.doubtAcknowledgements();
        }
    }
}
