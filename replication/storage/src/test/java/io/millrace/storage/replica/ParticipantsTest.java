package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.commit.CommitOutcome;
import io.millrace.coordination.commit.PlacementGuard;
import io.millrace.coordination.commit.StaleBlockException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.shard.FirstPlacement;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.shard.Topologies;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Versioned;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.memory.MemoryCalls;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.quorum.Quorum;
import io.millrace.storage.shardcommit.Intake;
import io.millrace.storage.shardcommit.ParticipantCall;
import io.millrace.storage.shardcommit.Participants;
import io.millrace.storage.shardcommit.ShardAwayException;
import io.millrace.storage.shardcommit.ShardCommitFailpoints;
import io.millrace.storage.shardcommit.ShardRows;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One block over shards, with a fault at each step. Only the calls have threads; the test steps the replicas. */
final class ParticipantsTest {
    private static final int ROWS = 10;

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final MemoryCalls network = new MemoryCalls();
    private final Semaphore endedCalls = new Semaphore(0);
    private final AtomicInteger shipments = new AtomicInteger();
    private final Map<String, Runnable> faults = new ConcurrentHashMap<>();
    private final Node a = new Node("a", "01", new MemoryDisk());
    private Node b = new Node("b", "02", new MemoryDisk());
    private final Node c = new Node("c", "03", new MemoryDisk());
    private int tokens;

    private final class Node {
        final ReplicaRig rig;
        final String shard;
        final NodeCalls calls;
        final BlockInserter inserter;
        int formatLevel = FormatLevel.CURRENT;

        Node(String name, String shard, MemoryDisk disk) {
            this.shard = shard;
            rig = new ReplicaRig(zooKeeper, name, disk, TablePath.of(ReplicaRig.TABLE, shard));
            rig.follow();
            ReplicaContext x = rig.context;
            inserter = new BlockInserter(
                    new ReplicaContext(x.store(), x.znodes(), x.fence(), x.committer(), x.ephemerals(),
                            x.members(), x.transfers(), x.ticker(), x.threads(), x.clock(), x.partIds(),
                            point -> Optional.ofNullable(faults.remove(point)).ifPresent(Runnable::run), x.faults()),
                    Duration.ZERO);
            calls = network.start(name);
            ParticipantCall.serve(new PeerCalls() {
                @Override
                public PeerCall open(NodeInfo node, String service, Deadline deadline) {
                    return calls.open(node, service, deadline);
                }

                @Override
                public Ticker ticker() {
                    return calls.ticker();
                }

                @Override
                public Threads threads() {
                    return calls.threads();
                }

                @Override
                public void serve(String service, Consumer<PeerCall> handler) {
                    calls.serve(service, call -> {
                        try {
                            handler.accept(call);
                        } finally {
                            endedCalls.release();
                        }
                    });
                }
            }, inserter, messages -> {
                shipments.incrementAndGet();
                return new Intake.Taken(List.of(target(messages.get()[0] == 1)), List.of(), () -> {});
            });
        }

        InsertTarget target(boolean isHashed) {
            return new InsertTarget(rig.table, ReplicaRig.rows(0, ROWS), "", 0,
                    Optional.of(new BlockHash(1, 2)).filter(_ -> isHashed));
        }

        NodeInfo info() {
            return NodeInfo.of(rig.name, "installation", "instance", "test", 0, Map.of(), Map.of())
                    .withFormatLevel(formatLevel);
        }

        /** Prepares rows in the shards of these nodes. */
        PreparedParts prepare(boolean isHashed, Node... nodes) {
            String token = "token-" + ++tokens;
            Participants holders = new Participants(inserter.context(), calls, token);
            Stream.of(nodes)
                    .filter(node -> node != this)
                    .forEach(node -> holders.send(new ShardRows(node.shard, List.of(node.info()),
                            out -> out.accept(new byte[] {(byte) (isHashed ? 1 : 0)}))));
            PreparedParts parts = inserter.prepare(token,
                    List.of(nodes).contains(this) ? List.of(target(isHashed)) : List.of());
            parts.alsoCommit(holders);
            if (isHashed) {
                parts.spread(
                        Map.of(new BlockHash(1, 2), Stream.of(a, b, c).map(node -> node.rig.table.path()).toList()));
            }
            try {
                holders.awaitPrepared();
            } catch (RuntimeException e) {
                parts.close();
                throw e;
            }
            return parts;
        }

        CommitOutcome insert(Node... nodes) {
            try (PreparedParts parts = prepare(false, nodes)) {
                return parts.commit(List.of());
            }
        }

        int fenceVersion() {
            return rig.fence.renewedFenceToken().version();
        }
    }

    private void awaitCalls(int count) {
        try {
            assertThat(endedCalls.tryAcquire(count, 60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** In blocks, for each shard; and nothing is left prepared. */
    private void assertStored(long... blocks) {
        List<Node> nodes = List.of(a, b, c);
        for (int i = 0; i < blocks.length; i++) {
            ReplicaRig rig = nodes.get(i).rig;
            for (int round = 0; round < 3; round++) {
                rig.ticker.advance(Duration.ofMinutes(1));
                rig.follow();
            }
            assertThat(rig.table.storage().rowCount()).as(rig.name).isEqualTo(blocks[i] * ROWS);
            assertThat(rig.table.storage().prepared()).as(rig.name).isEmpty();
            assertThat(rig.disk.parts()).as(rig.name).hasSize((int) blocks[i]);
        }
    }

    @Test
    void partsForATableThatHasClosedAreDeletedWithoutAWait() {
        faults.put(ShardCommitFailpoints.BEFORE_PREPARE, () -> b.rig.table.close(false));
        long startNs = b.rig.ticker.nanoTime();

        assertThatThrownBy(() -> a.insert(b)).hasMessageContaining("it is CLOSED");

        awaitCalls(1);
        assertThat(b.rig.ticker.nanoTime()).isEqualTo(startNs);
        assertThat(b.rig.disk.parts()).isEmpty();
    }

    @Test
    void aStrictQuorumIsNotSentToANodeThatWouldTakeItForNone() {
        b.formatLevel = 8;
        Participants holders = new Participants(a.inserter.context(), a.calls, "token");
        holders.send(new ShardRows(b.shard, List.of(b.info()), out -> out.accept(new byte[] {0})));
        holders.awaitPrepared();

        assertThatThrownBy(() -> holders.beginQuorum(new Quorum(2, true)::atLeastMajority, List.of()))
                .hasMessageContaining("needs all nodes upgraded");

        holders.release(true);
        awaitCalls(1);
    }

    @Test
    void neitherACommitNorItsAbandonmentRaisesAFence() {
        int before = b.fenceVersion();
        assertThat(a.insert(a, b, c)).isInstanceOf(CommitOutcome.Committed.class);
        a.prepare(false, a, b, c).close();
        awaitCalls(4);

        assertStored(1, 1, 1);
        assertThat(b.fenceVersion()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOST_BEFORE_APPLY", "LOST_AFTER_APPLY", "DELAYED"})
    void aLostReplyIsSettledInTheLogsOfOtherShards(MultiFault fault) {
        faults.put(ShardCommitFailpoints.BEFORE_COMMIT, () -> a.rig.znodes.failNextMulti(fault));
        assertThat(a.insert(b, c)).isInstanceOf(CommitOutcome.Committed.class);
        zooKeeper.deliverDelayed();
        awaitCalls(2);

        assertStored(0, 1, 1);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, " + PartFact.OWN_LOG_INDEX})
    void afterALostReplyPartsGetABlockNumberOnlyIfTheLogStillHasTheirEntry(long firstKeptIndex, long block) {
        try (PreparedParts parts = a.prepare(true, a, b)) {
            AtomicInteger sent = new AtomicInteger();
            a.rig.znodes
                    .injectFaults(_ -> sent.getAndIncrement() == 0 ? MultiFault.LOST_AFTER_APPLY : MultiFault.NOT_SENT);
            assertThatThrownBy(() -> parts.commit(List.of())).isInstanceOf(UnknownOutcomeException.class);
            a.rig.znodes.injectFaults(_ -> MultiFault.NONE);
            for (Node node : List.of(a, b)) {
                node.rig.insert(1);
                node.rig.insert(1);
                assertThat((long) new TableLog(node.rig.znodes, node.rig.table.path()).truncateBelow(firstKeptIndex))
                        .isEqualTo(firstKeptIndex);
            }
            assertThat(parts.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
        awaitCalls(1);

        for (Node node : List.of(a, b)) {
            assertThat(node.rig.table.storage().prepared()).filteredOn(part -> part.fact().rowCount() == ROWS)
                    .extracting(part -> part.fact().minBlock())
                    .containsExactly(block);
        }
    }

    @ParameterizedTest
    @CsvSource({"hold.2.before,0", "hold.2.after,0", "hold.3.before,0", "hold.3.after,1", "hold.4.before,1",
        "hold.4.after,1",
        "hold.5.before,1"})
    void aBrokenCallLeavesTheBlockInAllShardsOrInNone(String point, int blocks) {
        faults.put(point, () -> network.cutOff("b"));
        if (blocks == 1) {
            assertThat(a.insert(a, b)).isInstanceOf(CommitOutcome.Committed.class);
        } else {
            assertThatThrownBy(() -> a.insert(a, b))
                    .isInstanceOfAny(ShardAwayException.class, StaleBlockException.class)
                    .hasMessageContaining("shard 02");
        }
        awaitCalls(1);

        assertStored(blocks, blocks);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCommitOfADeadWriterCountsOnlyIfItComesBeforeTheHolderJudges(boolean isInTime) {
        PreparedParts parts = a.prepare(false, b, c);
        a.rig.znodes.injectFaults(ops -> ops.size() > 1 ? MultiFault.DELAYED : MultiFault.NOT_SENT);
        assertThatThrownBy(() -> parts.commit(List.of())).isInstanceOf(UnknownOutcomeException.class);
        network.cutOff("a");
        awaitCalls(2);
        if (!isInTime) {
            b.rig.follow();
        }
        zooKeeper.deliverDelayed();

        assertStored(0, isInTime ? 1 : 0, isInTime ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHolderThatIsKilledFindsItsPartsDecidedAtItsNextStart(boolean isCommitted) {
        Runnable kill = () -> {
            b.rig.znodes.kill();
            network.cutOff("b");
            awaitCalls(1);
        };
        faults.put(isCommitted ? ShardCommitFailpoints.AFTER_COMMIT : ShardCommitFailpoints.BEFORE_COMMIT, kill);
        if (isCommitted) {
            assertThat(a.insert(a, b)).isInstanceOf(CommitOutcome.Committed.class);
        } else {
            assertThatThrownBy(() -> a.insert(a, b)).isInstanceOf(StaleBlockException.class);
        }
        b.rig.disk.crash(new SplittableRandom(1));
        zooKeeper.endSession(b.rig.znodes.sessionId());
        b = new Node("b", "02", b.rig.disk);

        assertStored(isCommitted ? 1 : 0, isCommitted ? 1 : 0);
    }

    @Test
    void nodesThatHoldForEachOtherRenewStalePledgesWithoutTheRows() {
        try (PreparedParts ofA = a.prepare(false, a, b); PreparedParts ofB = b.prepare(false, a, b)) {
            a.rig.znodes.failNextMulti(MultiFault.LOST_BEFORE_APPLY);
            b.rig.znodes.failNextMulti(MultiFault.LOST_BEFORE_APPLY);
            assertThat(ofA.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
            assertThat(ofB.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
        awaitCalls(2);

        assertStored(2, 2);
        assertThat(shipments).hasValue(2);
    }

    @Test
    void partsThatWereJudgedAfterADetachGetNoNewPledge() {
        try (PreparedParts parts = a.prepare(false, a, b)) {
            TableReplica attached = b.rig.reopen();
            ReplicaRig.follow(attached);
            assertThat(attached.storage().prepared()).isEmpty();

            assertThatThrownBy(() -> parts.commit(List.of())).isInstanceOf(StaleBlockException.class);
        }
        assertStored(0);
    }

    @Test
    void anotherTableAtThePathDoesNotGetTheParts() {
        TablePath path = b.rig.table.path();
        try (PreparedParts parts = a.prepare(false, a, b)) {
            new Tables(c.rig.znodes).drop(path, b.rig.table.tableId().toString());
            assertThat(new Tables(c.rig.znodes).create(path, "another", new TableSchema(0, "a UInt64"))).isTrue();

            assertThatThrownBy(() -> parts.commit(List.of())).isInstanceOf(StaleBlockException.class);
        }
        assertThat(new TableLog(c.rig.znodes, path).lastIndex()).isEmpty();
        assertStored(0);
    }

    @Test
    void theNextReplicaHoldsWhenOneIsLostBeforeItsAnswer() {
        Node b2 = new Node("b2", "02", new MemoryDisk());
        faults.put(ShardCommitFailpoints.AFTER_PREPARE, () -> Stream.of("b", "b2").forEach(network::breakCalls));
        Participants holders = new Participants(a.inserter.context(), a.calls, "token");
        holders.send(new ShardRows("02", List.of(b.info(), b2.info()), out -> out.accept(new byte[1])));
        try (PreparedParts parts = a.inserter.prepare("token", List.of())) {
            parts.alsoCommit(holders);
            holders.awaitPrepared();
            assertThat(parts.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
        }
        awaitCalls(2);
        Stream.of(b, b2).forEach(node -> node.rig.follow());

        assertThat(shipments).hasValue(2);
        assertThat(b.rig.table.storage().partSet()).hasSize(1);
        assertThat(Stream.of(b, b2).flatMap(node -> node.rig.disk.parts().stream())).hasSize(1);
    }

    @Test
    void twoRepeatsThatGoToDifferentShardsAtOnceAreStoredOnce() {
        try (PreparedParts first = a.prepare(true, a); PreparedParts second = b.prepare(true, b, c)) {
            AtomicBoolean isDone = new AtomicBoolean();
            second.guardBy(_ -> { // after it has looked for the hash
                if (!isDone.getAndSet(true)) {
                    assertThat(first.commit(List.of())).isInstanceOf(CommitOutcome.Committed.class);
                }
                return List.of();
            });
            assertThat(second.commit(List.of())).isInstanceOf(CommitOutcome.Duplicate.class);
        }
        awaitCalls(1);

        assertStored(1, 0, 0);
    }

    private Versioned<Placement> place(Node node) {
        return place(node, _ -> {});
    }

    private Versioned<Placement> place(Node node, Consumer<List<String>> require) {
        Stream.of(a, b)
                .map(each -> Topologies.of(each.rig.znodes, each.rig.ticker, each.rig.fence, each.shard))
                .forEach(Topologies::enter);
        return new FirstPlacement(node.rig.znodes, node.rig.ticker, node.rig.fence, node.rig.replicas.placements(),
                Topologies.of(node.rig.znodes, node.rig.ticker, node.rig.fence, node.shard))
                .ensure(ReplicaRig.TABLE, "a", () -> Map.of(a.rig.table.path(), "01", b.rig.table.path(), "02"),
                        require);
    }

    private static void insertDirectly(Node node, Optional<Placement> assumed, boolean hasStrays) {
        PlacementGuard guard = new PlacementGuard(node.rig.replicas.placements(), node.rig.ticker);
        guard.add(ReplicaRig.TABLE, assumed, hasStrays);
        try (PreparedParts parts = node.prepare(false, node)) {
            parts.guardBy(guard);
            var _ = parts.commit(List.of());
        }
    }

    @Test
    void theFirstPlacementGivesNoSlotToAShardThatIsRemovedMeanwhile() {
        AtomicInteger looks = new AtomicInteger();
        Placement made = place(a, _ -> {
            if (looks.incrementAndGet() == 2) { // after the shards were read for the placement
                Topologies.of(a.rig.znodes, a.rig.ticker, a.rig.fence, a.shard).remove("02");
            }
        }).value();

        assertThat(made.slots()).containsOnly("01");
    }

    @Test
    void aWriterThatKnewOfNoPlacementMeetsTheNewOne() {
        insertDirectly(a, Optional.empty(), false);
        Placement made = place(b).value();
        assertThat(made).isEqualTo(Placement.allOn("a", "01"));

        assertThatThrownBy(() -> insertDirectly(a, Optional.empty(), false)).isInstanceOf(StaleBlockException.class);
        insertDirectly(a, Optional.of(made), false);
        assertThat(place(b).value().isEnforced()).isTrue();
        insertDirectly(b, Optional.of(made), true);
        assertThat(place(a).value().isEnforced()).isFalse();
        assertStored(2, 1);
    }

    @Test
    void aFrozenPlacementIsWaitedForAndAChangedOneMakesTheBlockStale() {
        Versioned<Placement> made = place(a);
        Placement first = made.value();
        b.rig.znodes.multi(List.of(Placements.write(ReplicaRig.TABLE, first.frozen("b"), made.version())));
        long startNs = a.rig.ticker.nanoTime();
        insertDirectly(a, Optional.of(first), false);
        assertThat(Duration.ofNanos(a.rig.ticker.nanoTime() - startNs))
                .isGreaterThanOrEqualTo(Placements.LONGEST_FREEZE);

        b.rig.znodes.multi(
                List.of(Placements.write(ReplicaRig.TABLE, first.withSlots(List.of(0), "02"), made.version() + 2)));
        assertThatThrownBy(() -> insertDirectly(a, Optional.of(first), false)).isInstanceOf(StaleBlockException.class);
        assertStored(1);
    }

    @Test
    void aPlacementOverRowsOfSeveralShardsIsNotEnforced() {
        insertDirectly(a, Optional.empty(), false);
        insertDirectly(b, Optional.empty(), false);

        Versioned<Placement> made = place(a);
        assertThat(made.value().isEnforced()).isFalse();

        b.rig.znodes.multi(List.of(Placements.write(ReplicaRig.TABLE, made.value().onTrial(), made.version())));
        assertThatThrownBy(() -> insertDirectly(a, Optional.of(made.value()), true))
                .as("rows that nobody has looked at")
                .isInstanceOf(StaleBlockException.class);
        insertDirectly(a, Optional.of(made.value().onTrial()), true);
        assertThat(place(a).value().isGuarded()).isFalse();
    }
}
