package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.source.TopicIds;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two Kafka clusters with groups and topics of equal names, and one ZooKeeper. */
final class EqualNamesTest {
    private final World here = new World();
    private final World there = new World(new FakeKafka(), here.ticker(), here.zooKeeper(), new StoreSink.Store(),
            here.tokens());

    private static LoopFixture consumer(World world, String cluster, String topicId) {
        world.kafka().cluster = cluster;
        world.kafka().topicId = topicId;
        LoopFixture f = LoopFixture.of(world, "node-" + cluster);
        f.source.assign(List.of(P0));
        return f;
    }

    @Test
    void eachClusterHasLedgersOfItsOwn() {
        LoopFixture first = consumer(here, "here", "id-1");
        LoopFixture second = consumer(there, "there", "id-2");
        first.produce(P0, 15);
        second.produce(P0, 8);
        first.flush();
        second.flush();
        first.produce(P0, 1);
        first.flush();
        here.store().assertOnce(16);
        there.store().assertOnce(8);
        assertThat(first.ledger(P0).nextOffset()).isEqualTo(16);
        assertThat(first.exceptions() + second.exceptions()).isEqualTo("[][]");
    }

    @Test
    void clustersThatTellNoTopicIdsAreKeptApartToo() {
        LoopFixture first = consumer(here, "here", TopicIds.UNTOLD);
        LoopFixture second = consumer(there, "there", TopicIds.UNTOLD);
        first.produce(P0, 15);
        second.produce(P0, 8);
        first.flush();
        second.flush();
        here.store().assertOnce(15);
        there.store().assertOnce(8);
    }

    @Test
    void aClusterThatTellsItsTopicIdLaterGoesOnInItsOwnLedger() {
        LoopFixture first = consumer(here, "here", "id-1");
        first.produce(P0, 15);
        first.flush();
        LoopFixture second = consumer(there, "there", TopicIds.UNTOLD);
        second.produce(P0, 8);
        second.flush();
        LoopFixture third = consumer(there, "there", "id-2");
        third.produce(P0, 1);
        third.flush();
        there.store().assertOnce(9);
    }

    @Test
    void ledgersOfBeforeBelongToTheClusterWhoseTopicTheyCountFor() {
        here.kafka().topicId = "id-1";
        LoopFixture old = LoopFixture.of(here, "old");
        old.source.assign(List.of(P0));
        old.produce(P0, 5);
        old.flush();
        // The other cluster asks first.
        LoopFixture second = consumer(there, "there", "id-2");
        second.produce(P0, 8);
        second.steps(3);
        assertThat(second.exceptions()).contains("belong to another topic");
        LoopFixture first = consumer(here, "here", "id-1");
        first.produce(P0, 2);
        first.flush();
        second.flush();
        second.flush();
        here.store().assertOnce(7);
        there.store().assertOnce(8);
        assertThat(first.ledger(P0).nextOffset()).isEqualTo(7);
    }

    /** Releases that knew no clusters took the other's topic for the same one, created again. */
    @Test
    void aClusterThatLostItsLedgersToAnotherGetsNewOnes() {
        here.kafka().topicId = "id-1";
        LoopFixture old = LoopFixture.of(here, "old");
        old.source.assign(List.of(P0));
        old.produce(P0, 5);
        old.flush();
        there.kafka().topicId = "id-2";
        LoopFixture otherOld = LoopFixture.of(there, "other");
        otherOld.source.assign(List.of(P0));
        otherOld.produce(P0, 8);
        otherOld.flush();
        assertThat(old.ledger(P0).formerTopicIds()).containsExactly("id-1");
        // Who lost them asks first.
        LoopFixture first = consumer(here, "here", "id-1");
        first.produce(P0, 2);
        first.steps(3);
        LoopFixture second = consumer(there, "there", "id-2");
        second.produce(P0, 1);
        second.flush();
        for (int i = 0; i < 6; i++) {
            first.flush();
        }
        there.store().assertOnce(9);
        here.store().assertOnce(7);
    }

    @Test
    void ledgersThatNobodyGoesOnWithDoNotHoldUpAnotherCluster() {
        LoopFixture second = consumer(there, "there", "id-2");
        second.ledgers.takeOwnership(new LedgerKey("group", TOPIC, 0), "old", "id-1", 5);
        second.produce(P0, 8);
        for (int i = 0; i < 6; i++) {
            second.flush();
        }
        there.store().assertOnce(8);
        assertThat(second.ledger(P0).nextOffset()).isEqualTo(5);
    }
}
