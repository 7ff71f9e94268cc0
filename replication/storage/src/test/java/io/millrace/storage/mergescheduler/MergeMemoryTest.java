package io.millrace.storage.mergescheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MergeMemoryTest {
    private final MergeMemory memory = new MergeMemory(MergeLimits.of(2, 100).withThreadCount(16));

    @Test
    void moreThreadsShareTheSameMemory() {
        assertThat(Stream.of(100, 60, 60, 40).map(memory::tryReserve)).containsExactly(true, true, false, true);
        memory.release(60);
        assertThat(memory.tryReserve(60)).isTrue();
    }

    @Test
    void oneWideMergeRunsBesideOthers() {
        assertThat(Stream.of(200, 101, 100).map(memory::tryReserve)).containsExactly(true, false, true);
        memory.release(100);
        assertThat(memory.tryReserve(101)).isFalse();
        memory.release(200);
        assertThat(memory.tryReserve(101)).isTrue();
    }
}
