package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static io.millrace.ingest.consume.LoopFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.ingest.consume.LoopFixture.World;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** What the first release, which knows one path of ledgers only, leaves to this one. */
final class UpgradeTest {
    private final World here = new World();
    private final World there = new World(new FakeKafka(), here.ticker(), here.zooKeeper(), new StoreSink.Store(),
            here.tokens());

    UpgradeTest() {
        here.kafka().cluster = "here";
        there.kafka().cluster = "there";
        there.kafka().topicId = "id-there";
    }

    private static void minutes(LoopFixture node, int count) {
        for (int i = 0; i < count * 8; i++) {
            node.flush();
        }
    }

    private static void move(TopicPartition partition, LoopFixture from, LoopFixture to) {
        from.source.revoke(List.of(partition));
        from.steps(2);
        to.source.assign(List.of(partition));
        minutes(to, 1);
    }

    @Test
    void aTopicCreatedAgainWhileNobodyConsumedIsReadOnceAfterTheUpgrade() {
        LoopFixture old = FirstRelease.node(here, "node1");
        old.source.assign(List.of(P0));
        old.produce(P0, 5);
        old.flush();
        old.source.revoke(List.of(P0));
        old.steps(2);
        here.kafka().recreate("id-2");
        old.produce(P0, 8);
        LoopFixture upgraded = LoopFixture.of(here, "node2");
        upgraded.source.assign(List.of(P0));
        minutes(upgraded, 1);
        assertThat(here.store().rowCount()).isEqualTo(13);
        upgraded.produce(P0, 1);
        move(P0, upgraded, LoopFixture.of(here, "node1"));
        assertThat(here.store().rowCount()).isEqualTo(14);
    }

    /** The other cluster took its ledger, as the first release does. */
    private LoopFixture robbed() {
        LoopFixture old = FirstRelease.node(here, "node1");
        old.source.assign(List.of(P0));
        old.produce(P0, 5);
        old.flush();
        LoopFixture other = FirstRelease.node(there, "node2");
        other.source.assign(List.of(P0));
        other.produce(P0, 8);
        other.flush();
        assertThat(other.ledger(P0).formerTopicIds()).containsExactly("id-1");
        // Not even the group's offset says where it was.
        here.kafka().committed.clear();
        old.source.revoke(List.of(P0));
        old.steps(2);
        return other;
    }

    @Test
    void aClusterWhoseLedgerWasTakenGoesOnWhereItWasAfterTheUpgrade() {
        LoopFixture other = robbed();
        other.source.revoke(List.of(P0));
        other.steps(2);
        LoopFixture first = LoopFixture.of(here, "node1");
        first.source.assign(List.of(P0));
        first.produce(P0, 2);
        minutes(first, 5);
        assertThat(first.exceptions()).contains("another Kafka cluster");
        LoopFixture second = LoopFixture.of(there, "node2");
        second.source.assign(List.of(P0));
        second.produce(P0, 1);
        minutes(second, 1);
        minutes(first, 2);
        here.store().assertOnce(7);
        there.store().assertOnce(9);
    }

    @Test
    void aLedgerTakenAfterTheNamesWereGivenToItsClusterIsReplaced() {
        LoopFixture first = LoopFixture.of(here, "node1");
        first.source.assign(List.of(P0, P1));
        first.produce(P0, 5);
        first.produce(P1, 4);
        first.flush();
        LoopFixture old = FirstRelease.node(there, "node2");
        old.source.assign(List.of(P0));
        old.produce(P0, 8);
        old.flush();
        old.source.revoke(List.of(P0));
        old.steps(2);
        first.produce(P0, 2);
        first.produce(P1, 1);
        here.kafka().committed.clear();
        minutes(first, 5);
        assertThat(first.exceptions()).contains("another Kafka cluster");
        here.store().assertOnce(12);
        // Whoever took it goes on in a ledger of its own, too, from where it was.
        there.kafka().committed.clear();
        LoopFixture second = LoopFixture.of(there, "node2");
        second.source.assign(List.of(P0));
        second.produce(P0, 1);
        minutes(second, 2);
        there.store().assertOnce(9);
        // Once there, a topic partition stays there.
        LoopFixture third = LoopFixture.of(here, "node3");
        third.produce(P0, 1);
        move(P0, first, third);
        here.store().assertOnce(13);
    }

    @Test
    void aBrokerThatLagsForLongIsNotTakenForAnotherCluster() {
        LoopFixture f = LoopFixture.of(here, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.flush();
        here.kafka().recreate("id-2");
        f.produce(P0, 3);
        minutes(f, 1);
        here.kafka().topicId = "id-1";
        minutes(f, 10);
        assertThat(f.exceptions()).contains("a lagging broker");
        here.kafka().topicId = "id-2";
        f.produce(P0, 1);
        minutes(f, 1);
        assertThat(here.store().rowCount()).isEqualTo(9);
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(4);
    }

    @Test
    void aLaggingBrokerTakenForAnotherClusterDoublesNothingOnceItHasCaughtUp() {
        LoopFixture old = FirstRelease.node(here, "node1");
        old.source.assign(List.of(P0));
        old.produce(P0, 8);
        old.flush();
        here.kafka().recreate("id-2");
        old.produce(P0, 5);
        minutes(old, 1);
        assertThat(here.store().rowCount()).isEqualTo(13);
        old.source.revoke(List.of(P0));
        old.steps(2);
        // Nobody tells any more in which cluster the first release saw the new topic.
        here.kafka().topicId = "id-1";
        LoopFixture upgraded = LoopFixture.of(here, "node1");
        upgraded.source.assign(List.of(P0));
        minutes(upgraded, 2);
        assertThat(upgraded.ledgers.read(new LedgerKey("here", "group", TOPIC, 0))).isPresent();
        here.kafka().topicId = "id-2";
        minutes(upgraded, 2);
        upgraded.produce(P0, 1);
        minutes(upgraded, 1);
        assertThat(here.store().rowCount()).isEqualTo(14);
    }
}
