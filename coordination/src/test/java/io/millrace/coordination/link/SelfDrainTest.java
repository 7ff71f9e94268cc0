package io.millrace.coordination.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SelfDrainTest {
    private static final Optional<Trouble> CUT = Optional
            .of(new Trouble(Trouble.Kind.PEERS, "cannot exchange parts with b"));
    private static final Optional<Trouble> WELL = Optional.empty();

    private SelfDrain drain = SelfDrain.NONE;
    private long nowNs;
    private boolean isReplaced = true;

    /** Looks once a second, and returns whether the node is drained afterwards. */
    private boolean look(Optional<Trouble> found, int times) {
        for (int i = 0; i < times; i++) {
            nowNs += Duration.ofSeconds(1).toNanos();
            drain = drain.next(found, isReplaced, nowNs);
        }
        return drain.isDrained();
    }

    @Test
    void shortTroubleAndAPauseOfTheProcessDrainNobody() {
        assertThat(look(CUT, 5)).isFalse();
        assertThat(look(WELL, 1)).isFalse();
        assertThat(look(CUT, 1)).isFalse();
        nowNs += Duration.ofMinutes(1).toNanos();
        assertThat(look(CUT, 1)).isFalse();
        assertThat(look(CUT, 1)).isTrue();
        assertThat(drain.insertRefusal()).isEqualTo(CUT);
    }

    @Test
    void restsLongerEachTimeAndForgetsAfterAWhile() {
        for (int restSeconds : new int[] {0, 10, 20, 40, 80, 120, 120}) {
            assertThat(look(CUT, 6)).isTrue();
            assertThat(look(WELL, restSeconds)).isTrue();
            assertThat(look(WELL, 1)).isFalse();
        }
        assertThat(look(WELL, 301)).isFalse();
        assertThat(look(CUT, 6)).isTrue();
        assertThat(look(WELL, 1)).isFalse();
    }

    @Test
    void neitherLeavesNorRestsWithoutAnotherNodeAtWork() {
        assertThat(List.of(look(CUT, 6), look(WELL, 1), look(CUT, 6), look(WELL, 1))).containsExactly(true, false, true,
                true);
        assertThat(drain.insertRefusal()).isEmpty();
        assertThat(drain.whyUnready(Optional.empty()))
                .hasValueSatisfying(why -> assertThat(why).contains("waits 10 s"));

        isReplaced = false;
        assertThat(look(WELL, 1)).isFalse();
        assertThat(look(CUT, 60)).isFalse();
    }

    @Test
    void aNodeWithoutZooKeeperStaysReadyUnlessAnotherGoesOn() {
        assertThat(look(Optional.of(Trouble.NO_ZOOKEEPER), 10)).isFalse();
        assertThat(look(Optional.of(Trouble.NO_ZOOKEEPER), 1)).isTrue();

        assertThat(drain.whyUnready(Optional.empty())).isEmpty();
        assertThat(drain.whyUnready(Optional.of("b")))
                .contains("this node cannot reach ZooKeeper, and node b goes on without it");
    }
}
