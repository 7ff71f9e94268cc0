package io.millrace.coordination.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StoredValueTest {
    private record Count(long value) {}

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    private final MemoryZnodes znodes = zooKeeper.connect();
    private final StoredValue<Count> count = of(znodes, "a", "first");

    private static StoredValue<Count> of(Znodes session, String node, String instance) {
        return new StoredValue<>(
                WriterFence.open(session, new ManualTicker(), node, node, instance, Duration.ofSeconds(5)),
                "/some/count", JsonCodec.of("count", 1, Count.class));
    }

    private static Optional<Count> increment(Optional<Count> before) {
        return Optional.of(new Count(before.map(Count::value).orElse(0L) + 1));
    }

    @ParameterizedTest
    @EnumSource
    void anUpdateIsAppliedOnceWhateverHappensToItsRequest(MultiFault fault) {
        count.update(StoredValueTest::increment);
        znodes.failNextMulti(fault);
        assertThat(count.update(StoredValueTest::increment)).contains(new Count(2));
        zooKeeper.deliverDelayed();
        assertThat(count.read()).contains(new Count(2));
    }

    @Test
    void anUpdateIsRepeatedOnTheValueOfAWriterThatCameFirst() {
        StoredValue<Count> other = of(zooKeeper.connect(), "b", "first");
        assertThat(count.update(before -> {
            if (before.isEmpty()) {
                other.update(StoredValueTest::increment);
            }
            return increment(before);
        })).contains(new Count(2));
    }

    @Test
    void nothingIsWrittenByASupersededProcessOrBesideAFailingOperation() {
        assertThatThrownBy(() -> count.replace(Optional.empty(), new Count(1),
                () -> List.of(new ZnodeOp.Check("/missing", Znodes.ANY_VERSION))))
                .isInstanceOf(RetriableException.class);
        StoredValue<Count> successor = of(zooKeeper.connect(), "a", "second");
        assertThatThrownBy(() -> count.update(StoredValueTest::increment)).isInstanceOf(SupersededException.class);
        assertThat(successor.read()).isEmpty();
    }
}
