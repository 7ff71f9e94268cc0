package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static io.millrace.ingest.consume.LoopFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.Gap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.znode.Versioned;
import io.millrace.ingest.consume.LoopFixture.World;
import io.millrace.ingest.source.TopicIds;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Brokers that tell no ids of topics, begin to, or leave one out. */
final class UntoldTopicIdTest {
    private static final LedgerKey KEY = new LedgerKey("group", TOPIC, 0);

    private final World world = new World();

    private LoopFixture consumer() {
        LoopFixture f = LoopFixture.of(world, "node1");
        f.source.assign(List.of(P0));
        return f;
    }

    @Test
    void idsThatAppearAfterAnUpgradeOfTheBrokersAreAdopted() {
        world.kafka().topicId = TopicIds.UNTOLD;
        LoopFixture before = consumer();
        before.produce(P0, 5);
        before.flush();
        assertThat(before.ledger(P0).topicId()).isEqualTo(TopicIds.UNTOLD);
        world.kafka().topicId = "id-1";
        LoopFixture after = consumer();
        after.produce(P0, 1);
        after.flush();
        world.store().assertOnce(6);
        assertThat(after.ledger(P0).topicId()).isEqualTo("id-1");
        assertThat(after.ledger(P0).formerTopicIds()).isEmpty();
    }

    @Test
    void anIdThatAppearsWhileMessagesComeIsRecordedAndTellsALaterTopicApart() {
        world.kafka().topicId = TopicIds.UNTOLD;
        LoopFixture f = consumer();
        f.produce(P0, 5);
        f.flush();
        world.kafka().topicId = "id-1";
        f.flush();
        f.flush();
        assertThat(f.ledger(P0).topicId()).isEqualTo("id-1");
        world.kafka().recreate("id-2");
        f.produce(P0, 5);
        f.flush();
        f.flush();
        f.flush();
        assertThat(f.ledger(P0).counters().inserted()).isEqualTo(10);
    }

    @Test
    void anAnswerWithoutAnIdChangesNothing() {
        LoopFixture f = consumer();
        f.produce(P0, 5);
        f.flush();
        world.kafka().topicId = TopicIds.UNTOLD;
        f.produce(P0, 2);
        f.flush();
        f.flush();
        LoopFixture other = consumer();
        other.produce(P0, 2);
        other.flush();
        world.kafka().topicId = "id-1";
        other.produce(P0, 1);
        other.flush();
        other.flush();
        world.store().assertOnce(10);
        assertThat(other.ledger(P0).topicId()).isEqualTo("id-1");
        assertThat(other.ledger(P0).formerTopicIds()).isEmpty();
        assertThat(other.ledger(P0).gaps()).isEmpty();
    }

    /** As the first release leaves a ledger after one answer without an id. */
    private void spoil(LoopFixture f, long reread) {
        Versioned<LedgerState> held = f.ledgers.takeOwnership(KEY, "old", "", 0);
        LedgerState state = held.value();
        f.ledgers.replace(KEY, held.version(), new LedgerState(TopicIds.UNTOLD, reread, -1, "old", state.epoch(),
                state.counters().plus(new Counters(reread, reread, 0, 0, 0, 0)),
                List.of(new Gap(0, 0, "TOPIC_RECREATED: topic id id-1 at offset 5 became " + TopicIds.UNTOLD, 1)),
                "spoilt", List.of("id-1")));
    }

    @Test
    void aLedgerWhoseTopicIdWasLostGoesOnWhereItWas() {
        LoopFixture before = consumer();
        before.produce(P0, 5);
        before.flush();
        spoil(before, 0);
        LoopFixture after = consumer();
        after.produce(P0, 3);
        after.flush();
        world.store().assertOnce(8);
        assertThat(after.ledger(P0).topicId()).isEqualTo("id-1");
        assertThat(after.ledger(P0).formerTopicIds()).isEmpty();
    }

    @Test
    void whatWasReadAgainOfItIsNotReadAThirdTime() {
        LoopFixture before = consumer();
        before.produce(P0, 5);
        before.flush();
        spoil(before, 2);
        world.kafka().topicId = TopicIds.UNTOLD;
        LoopFixture after = consumer();
        after.produce(P0, 3);
        after.flush();
        world.store().assertOnce(8);
    }
}
