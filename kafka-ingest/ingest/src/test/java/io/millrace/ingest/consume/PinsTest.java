package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.ShardState;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.pin.ShardRule;
import io.millrace.ingest.settings.ShardShare;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node {@code a} is in shard 01 and {@code b} in 02. The group assigns without regard to shards, so the ledgers alone keep the keys. */
final class PinsTest {
    private static final Shard FIRST = shard("01", "a", ShardState.ACTIVE, true);
    private static final Shard SECOND = shard("02", "b", ShardState.ACTIVE, true);

    private final World world = new World();
    private final LoopFixture a = LoopFixture.of(world, "a");
    private final LoopFixture b = LoopFixture.of(world, "b");

    private static Shard shard(String name, String node, ShardState state, boolean isLive) {
        return new Shard(name, Integer.parseInt(name), 1, state, List.of(new ShardNode(node,
                Optional.of(NodeInfo.of(node, "i", "p", "1", 0, Map.of(), Map.of())).filter(_ -> isLive))));
    }

    private static ShardRule pinned(String own, Shard... shards) {
        return new ShardRule(own, List.of(shards), "db.latest", true, ShardShare.ALL, false);
    }

    private static ShardRule plain(String own, Shard... shards) {
        return new ShardRule(own, List.of(shards), "", true, ShardShare.ALL, false);
    }

    /** Reads three more messages of P0 if it may, and gives it up. Returns whether it did. */
    private boolean reads(LoopFixture node, ShardRule rule) {
        node.rule = rule;
        node.produce(P0, 3);
        node.source.assign(List.of(P0));
        node.flush();
        node.source.revoke(List.of(P0));
        node.steps(1);
        return world.store().rowCount() == world.kafka().end(P0);
    }

    @Test
    void aTopicPartitionWaitsForItsShardWithoutRebalancesAndSaysWhy() {
        assertThat(reads(b, pinned("02", FIRST, SECOND))).isTrue();
        a.rule = pinned("01", FIRST, shard("02", "b", ShardState.ACTIVE, false));
        a.steps(1);
        int rejoins = a.source.rejoins;
        a.produce(P0, 2);
        a.produce(P1, 2);
        a.source.assign(List.of(P0, P1));
        IntStream.range(0, 10).forEach(_ -> a.flush());

        world.store().assertOnce(5);
        assertThat(a.phase(P0)).isEqualTo(PartitionPhase.WAITING_FOR_SHARD);
        assertThat(a.log.status().stateReason()).contains("events-0", "shard 02", "db.latest", "no live node");
        assertThat(a.source.rejoins).isEqualTo(rejoins);

        a.rule = pinned("01", FIRST, SECOND);
        IntStream.range(0, 10).forEach(_ -> a.flush());
        assertThat(a.source.rejoins).as("one rebalance when the shard is back").isEqualTo(rejoins + 1);

        a.rule = pinned("01", FIRST);
        a.flush();
        world.store().assertOnce(7);
        assertThat(a.ledger(P0).shard()).as("after its shard is gone for good").isEqualTo("01");
    }

    @Test
    void aLedgerOfOneShardNamesNoneAndStaysWithItsOwnersShard() {
        assertThat(reads(b, pinned("02", SECOND))).isTrue();
        assertThat(b.ledger(P0).shard()).isEmpty();

        assertThat(reads(a, pinned("01", FIRST, SECOND))).isFalse();
        assertThat(reads(b, pinned("02", FIRST, SECOND))).isTrue();
        assertThat(b.ledger(P0).shard()).isEqualTo("02");
    }

    @Test
    void homesAreKeptBesideThePreviousRelease() {
        Shard older = new Shard("02", 2, 1, ShardState.ACTIVE, List.of(new ShardNode("b",
                Optional.of(SECOND.liveNodes().getFirst().withFormatLevel(FormatLevel.PREVIOUS)))));
        assertThat(reads(b, ShardRule.NONE)).isTrue();
        assertThat(reads(a, pinned("01", FIRST, older))).isFalse();
    }

    @Test
    void theLedgerOfADroppedNodeStaysWithTheFirstShard() {
        assertThat(reads(LoopFixture.of(world, "dropped"), pinned("01", FIRST))).isTrue();

        assertThat(reads(b, pinned("02", FIRST, SECOND))).isFalse();
        assertThat(reads(a, pinned("01", FIRST, SECOND))).isTrue();
    }

    @Test
    void withoutMessagesItMayGoAnywhere() {
        a.rule = pinned("01", FIRST, SECOND);
        a.source.assign(List.of(P0));
        a.flush();

        assertThat(reads(b, pinned("02", FIRST, SECOND))).isTrue();
    }

    @Test
    void aPlainTableReadsAnywhereAndKeepsTheShardForLater() {
        assertThat(reads(a, pinned("01", FIRST, SECOND))).isTrue();
        assertThat(reads(b, plain("02", FIRST, SECOND))).isTrue();

        assertThat(reads(b, pinned("02", FIRST, SECOND))).isFalse();
    }

    @Test
    void aBlockIsNotCommittedIfTheTableBecomesPinnedWhileItsViewsRun() {
        assertThat(reads(a, pinned("01", FIRST, SECOND))).isTrue();
        b.sink.beforePrepare = _ -> b.rule = pinned("02", FIRST, SECOND);

        assertThat(reads(b, plain("02", FIRST, SECOND))).isFalse();
        assertThat(reads(a, pinned("01", FIRST, SECOND))).isTrue();
        world.store().assertOnce(9);
    }

    @Test
    void theShardOutlastsARecreatedTopic() {
        assertThat(reads(a, pinned("01", FIRST, SECOND))).isTrue();
        world.kafka().topicId = "id-2";
        b.rule = plain("02", FIRST, SECOND);
        b.source.assign(List.of(P0));
        b.flush();

        assertThat(b.ledger(P0).topicId()).isEqualTo("id-2");
        assertThat(b.ledger(P0).shard()).isEqualTo("01");
    }

    @Test
    void aLeavingShardReadsNothingIntoItsOwnTables() {
        Shard leaving = shard("02", "b", ShardState.LEAVING, true);

        assertThat(reads(b, plain("02", FIRST, leaving))).isFalse();
        assertThat(reads(b, plain("02", FIRST))).as("emptied").isFalse();
        assertThat(reads(b, new ShardRule("02", List.of(FIRST, leaving), "", false, ShardShare.ALL, false))).isTrue();
    }

    @Test
    void numbersThatContradictTheLedgerAreToldAndNotObeyed() {
        assertThat(reads(a, pinned("01", FIRST, SECOND))).isTrue();

        assertThat(
                reads(b, new ShardRule("02", List.of(FIRST, SECOND), "db.latest", true, new ShardShare("1", 2), false)))
                .isFalse();
        assertThat(
                reads(a, new ShardRule("01", List.of(FIRST, SECOND), "db.latest", true, new ShardShare("2", 2), false)))
                .isFalse();
        assertThat(List.of(a.exceptions(), b.exceptions())).allSatisfy(
                told -> assertThat(told).contains("kafka_partition_shard_num", "but it stays with shard 01"));
    }

    /** The cluster grows under the stream, and {@code a} hears of it late. Consumers stay zombies for a while, and replies are lost. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void oneShardCommitsAllOfATopicPartitionWhateverTheGroupDoes(long seed) {
        Random random = new Random(seed);
        List<TopicPartition> all = IntStream.range(0, 6)
                .mapToObj(p -> new TopicPartition(LoopFixture.TOPIC, p))
                .toList();
        Map<TopicPartition, LoopFixture> owners = new HashMap<>();
        Map<TopicPartition, LoopFixture> committers = new HashMap<>();
        a.rule = pinned("01", FIRST);
        a.freshRule = pinned("01", FIRST, SECOND);
        b.rule = pinned("02", FIRST, SECOND);
        for (LoopFixture node : List.of(a, b)) {
            node.isByHand = true;
            node.znodes.injectFaults(_ -> random.nextInt(20) == 0 ? MultiFault.LOST_AFTER_APPLY : MultiFault.NONE);
        }
        for (int round = 0; round < 1000; round++) {
            TopicPartition partition = all.get(random.nextInt(round < 200 ? 2 : all.size()));
            LoopFixture node = round < 200 || random.nextBoolean() ? a : b;
            node.produce(partition, 1);
            if (round == 400) {
                a.rule = pinned("01", FIRST, SECOND);
            }
            if (random.nextInt(8) == 0) {
                move(partition, node, owners);
            }
            node.steps(1);
            if (!node.commits.isEmpty() && random.nextBoolean()) {
                List<Long> before = all.stream().map(this::committedOf).toList();
                node.commitOne();
                all.stream()
                        .filter(each -> committedOf(each) > before.get(each.partition()))
                        .forEach(each -> assertThat(committers.computeIfAbsent(each, _ -> node)).as("seed %s", seed)
                                .isSameAs(node));
            }
        }
        assertThat(committers.get(P0)).isNotNull();
        assertThat(committers).containsValue(b);
    }

    private static void move(TopicPartition partition, LoopFixture to, Map<TopicPartition, LoopFixture> owners) {
        LoopFixture from = owners.put(partition, to);
        if (from != to) {
            to.source.assign(List.of(partition));
            if (from != null) {
                from.source.lose(List.of(partition));
            }
        }
    }

    private long committedOf(TopicPartition partition) {
        return a.ledgers.read(new LedgerKey("group", partition.topic(), partition.partition()))
                .map(found -> found.value().nextOffset())
                .orElse(0L);
    }
}
