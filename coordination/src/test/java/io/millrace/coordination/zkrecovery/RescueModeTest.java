package io.millrace.coordination.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RescueModeTest {
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final MemoryZnodes znodes = zooKeeper.connect();
    private final RescueMode rescue = new RescueMode();

    private Optional<String> lacks(String path) {
        return znodes.exists(path) ? Optional.empty() : Optional.of(path + " is missing");
    }

    @Test
    void aServerThatLagsIsNoFinding() {
        znodes.lagBehind(10);
        zooKeeper.connect().ensurePath("/there");
        assertThat(lacks("/there")).isPresent();
        rescue.enterIfFound(znodes, () -> lacks("/there"));
        assertThat(rescue.isOn()).isFalse();
    }

    @Test
    void theFirstFindingStaysAndIsToldOnce() {
        List<String> told = new ArrayList<>();
        rescue.whenEntered(() -> told.add("early"));
        assertThatThrownBy(() -> rescue.enterIfFound(znodes, () -> lacks("/gone"))).hasMessageContaining("/gone");
        assertThat(rescue.enter("of something else")).hasMessageContaining("/gone");
        rescue.whenEntered(() -> told.add("late"));
        assertThat(told).containsExactly("early", "late");
        assertThatThrownBy(rescue::requireOff).isInstanceOf(RescueModeException.class);
    }

    @Test
    void aFenceThatGoesWithinASessionWasDeletedByHand() {
        WriterFence fence = deletedFence();
        assertThatThrownBy(() -> fence.writeOnce(List.of())).isInstanceOf(RescueModeException.class);
    }

    @Test
    void aFenceThatGoesBetweenSessionsWasRemovedWithItsNode() {
        WriterFence fence = deletedFence();
        znodes.expire();
        assertThatThrownBy(() -> fence.writeOnce(List.of())).isInstanceOf(SupersededException.class);
    }

    private WriterFence deletedFence() {
        WriterFence fence = WriterFence.open(znodes, new ManualTicker(), "a", "disk", "run", Duration.ofSeconds(1));
        zooKeeper.connect().multi(List.of(new ZnodeOp.Delete(KnownWriter.path("a"), Znodes.ANY_VERSION)));
        return fence;
    }
}
