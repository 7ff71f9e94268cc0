package io.millrace.ingest.consume;

import static io.millrace.ingest.consume.LoopFixture.P0;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ingest.consume.LoopFixture.World;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LagWatchTest {
    private static final long PRODUCED_MS = 1_700_000_000_123L;

    private final World world = new World();
    private final LoopFixture f = LoopFixture.of(world, "node1");
    private final FakeLogProbe probe = new FakeLogProbe(world.kafka());
    private long nowMs = PRODUCED_MS;
    private final LagWatch watch = new LagWatch(probe, world.kafka(), () -> Instant.ofEpochMilli(nowMs),
            Duration.ofSeconds(15));

    @BeforeEach
    void assign() {
        f.source.assign(List.of(P0));
    }

    private ConsumerStatus.Standing tenSecondsLater() {
        f.flush();
        nowMs += 10_000;
        watch.look(List.of(f.log.status()));
        return watch.complete(f.log.status()).assignments().getFirst().standing();
    }

    @Test
    void aWorkingConsumerCostsNoQuestion() {
        for (int i = 0; i < 5; i++) {
            f.produce(P0, 1);
            tenSecondsLater();
            assertThat(probe.isOpen).isFalse();
        }
    }

    @Test
    void theLagGrowsWhilePausedAndTheFirstMessageIsFetchedOnce() {
        f.pauses.give(ConsumerCommand.STOP);
        f.produce(P0, 2);
        assertThat(tenSecondsLater().lagMessages()).hasValue(2L);
        f.produce(P0, 3);
        assertThat(tenSecondsLater().lagMessages()).hasValue(5L);
        assertThat(tenSecondsLater().lagSeconds(nowMs)).hasValue(30.0);
        assertThat(probe.fetches).isOne();
        f.pauses.give(ConsumerCommand.START);
        tenSecondsLater();
        assertThat(probe.isOpen).isFalse();
    }

    @Test
    void markersAndDeletedMessagesAreNoLag() {
        f.pauses.give(ConsumerCommand.STOP);
        world.kafka().appendHole(P0);
        assertThat(tenSecondsLater().lagMessages()).hasValue(0L);
        assertThat(tenSecondsLater().lagSeconds(nowMs)).hasValue(0.0);
        f.produce(P0, 3);
        assertThat(tenSecondsLater().lagMessages()).hasValue(3L);
        world.kafka().deleteBefore(P0, 4);
        assertThat(tenSecondsLater().lagMessages()).hasValue(0L);
        assertThat(tenSecondsLater().lagSeconds(nowMs)).hasValue(0.0);
    }

    @Test
    void nothingWaitingIsNoLagUntilThatIsOldNews() {
        f.pauses.give(ConsumerCommand.STOP);
        ConsumerStatus.Standing idle = tenSecondsLater();
        assertThat(idle.lagSeconds(nowMs + 5000)).hasValue(0.0);
        assertThat(idle.lagSeconds(nowMs + 60_000)).as("no broker has answered since").hasValue(60.0);
    }

    @Test
    void aCommitThatHangsIsNoticed() {
        f.isByHand = true;
        f.produce(P0, 2);
        tenSecondsLater();
        tenSecondsLater();
        assertThat(tenSecondsLater().lagMessages()).hasValue(2L);
    }
}
