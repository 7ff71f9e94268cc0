package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.P1;
import static io.millrace.ingest.consume.LoopFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.ingest.consume.LoopFixture.World;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Topics that are deleted and created again under a consumer, and brokers that know of it sooner or later. */
final class RecreatedTopicTest {
    private final World world = new World();

    @Test
    void aTopicRecreatedUnderOurFeetIsNoticedBeforeTheCommit() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.flush();
        f.produce(P0, 2);
        f.steps(2);
        world.kafka().topicId = "id-2";
        f.flush();
        f.flush();
        // Everything in the new topic counts as new.
        assertThat(f.ledger(P0).topicId()).isEqualTo("id-2");
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(7);
        assertThat(f.ledger(P0).counters().inserted()).isEqualTo(12);
        assertThat(f.ledger(P0).gaps()).singleElement()
                .satisfies(gap -> assertThat(gap.reason()).startsWith("TOPIC_RECREATED"));
    }

    @Test
    void aRecreatedTopicIsNoticedAlthoughOnlySomeOfItsLedgersAreOfTheOldOne() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.ledgers.takeOwnership(new LedgerKey("group", TOPIC, 0), "before", "id-2", 0);
        f.ledgers.takeOwnership(new LedgerKey("group", TOPIC, 1), "before", "id-1", 0);
        world.kafka().topicId = "id-1";
        f.source.assign(List.of(P1));
        f.steps(2);
        world.kafka().topicId = "id-2";
        f.source.assign(List.of(P0));
        f.produce(P0, 3);
        f.produce(P1, 3);
        f.flush();
        f.flush();
        assertThat(f.ledger(P1).topicId()).isEqualTo("id-2");
        assertThat(f.ledger(P1).gaps()).singleElement()
                .satisfies(gap -> assertThat(gap.reason()).startsWith("TOPIC_RECREATED"));
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(3);
        assertThat(f.ledger(P1).nextOffset()).isEqualTo(3);
    }

    @Test
    void aTopicRecreatedWithAsManyMessagesAsWereReadIsNoticedWithoutANewOne() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.flush();
        world.kafka().recreate("id-2");
        f.produce(P0, 5);
        for (int i = 0; i < 4; i++) {
            f.flush();
        }
        assertThat(f.ledger(P0).topicId()).isEqualTo("id-2");
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(5);
        assertThat(f.ledger(P0).counters().inserted()).isEqualTo(10);
    }

    @Test
    void theAnswerOfABrokerThatLagsDoesNotTakeALedgerBackToATopicThatIsGone() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.flush();
        world.kafka().recreate("id-2");
        f.produce(P0, 3);
        for (int i = 0; i < 4; i++) {
            f.flush();
        }
        assertThat(f.ledger(P0).formerTopicIds()).containsExactly("id-1");
        world.kafka().topicId = "id-1";
        for (int i = 0; i < 4; i++) {
            f.flush();
        }
        assertThat(f.ledger(P0).topicId()).isEqualTo("id-2");
        assertThat(f.exceptions()).contains("a lagging broker");
        world.kafka().topicId = "id-2";
        f.produce(P0, 1);
        for (int i = 0; i < 8; i++) {
            f.flush();
        }
        assertThat(f.ledger(P0).topicId()).isEqualTo("id-2");
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(4);
        assertThat(f.ledger(P0).counters().inserted()).isEqualTo(9);
    }

    @Test
    void anAnswerFromBeforeTheLedgerWasTakenDoesNotTakeItBack() {
        LoopFixture f = LoopFixture.of(world, "node1");
        var other = f.ledgers.takeOwnership(new LedgerKey("group", TOPIC, 0), "other", "id-2", 7);
        assertThat(other.value().formerTopicIds()).isEmpty();
        world.kafka().topicId = "id-2";
        for (int i = 0; i < 8; i++) {
            world.kafka().append(P0, "{\"v\":1}");
        }
        world.kafka().answers.add("id-1");
        f.source.assign(List.of(P0));
        for (int i = 0; i < 4; i++) {
            f.flush();
        }
        assertThat(f.ledger(P0).topicId()).isEqualTo("id-2");
        assertThat(f.ledger(P0).gaps()).isEmpty();
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(8);
        assertThat(f.ledger(P0).counters().consumed()).isEqualTo(1);
    }

    @Test
    void theIdsOfTopicsAreAskedForOnceInAWhile() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0, P1));
        f.steps(3);
        int before = world.kafka().lookups;
        for (int i = 0; i < 10; i++) {
            f.flush(); // 8 s
        }
        assertThat(world.kafka().lookups - before).isBetween(6, 8);
        world.kafka().lookupFailures = 1;
        f.flush();
        f.flush();
        assertThat(f.exceptions()).contains("cannot check for recreated topics");
        assertThat(f.phase(P0)).isEqualTo(PartitionPhase.RUNNING);
    }

    @Test
    void aCommitWaitsUntilItIsKnownOfWhichTopicItsMessagesAre() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.steps(2);
        world.kafka().lookupFailures = 3;
        f.flush();
        f.flush();
        assertThat(f.exceptions()).contains("the check of topic ids");
        world.store().assertOnce(5);
        // The same, but it is another topic by then: its messages are not counted for the one before.
        world.kafka().recreate("id-2");
        f.produce(P0, 7);
        f.steps(2);
        world.kafka().lookupFailures = 3;
        f.flush();
        f.flush();
        assertThat(f.ledger(P0).topicId()).isEqualTo("id-2");
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(7);
        assertThat(f.ledger(P0).counters().inserted()).isEqualTo(12);
    }

    @Test
    void aTopicThatIsUnknownForAMomentHoldsTheCommitUp() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.isByHand = true;
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.flush();
        world.kafka().topicId = null;
        world.ticker().onSleep = () -> world.kafka().topicId = "id-1";
        f.commitOne();
        f.isByHand = false;
        f.steps(2);
        world.store().assertOnce(5);
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(5);
    }

    @Test
    void whatWasReadOfATopicThatIsGoneIsDroppedAndTheOthersGoOn() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        f.produce(P0, 5);
        f.flush();
        f.produce(P0, 2);
        f.steps(2);
        // Created again and deleted: whose the two messages are, nobody can say.
        world.kafka().topicId = null;
        f.flush();
        f.flush();
        assertThat(f.exceptions()).contains("topic events does not exist any more");
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(5);
        assertThat(f.phase(P0)).isEqualTo(PartitionPhase.ACQUIRING);
        world.kafka().recreate("id-3");
        f.produce(P0, 4);
        f.flush();
        f.flush();
        assertThat(f.ledger(P0).topicId()).isEqualTo("id-3");
        assertThat(f.ledger(P0).nextOffset()).isEqualTo(4);
        assertThat(f.ledger(P0).counters().inserted()).isEqualTo(9);
    }
}
