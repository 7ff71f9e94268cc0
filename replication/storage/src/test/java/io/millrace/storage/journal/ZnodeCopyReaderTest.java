package io.millrace.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ZnodeCopyReaderTest {
    /** A node enters the topology after its first znode copy is taken. Until the next one, its cluster could not be recovered unasked. */
    @Test
    void aChangeOfTheTopologyWakesTheKeeperAndOneOfAGroupDoesNot() {
        AtomicInteger wakeUps = new AtomicInteger();
        try (MemoryZnodes znodes = new MemoryZooKeeper(InstantSource.system()).connect();
                ZnodeCopyReader reader = new ZnodeCopyReader(znodes, wakeUps::incrementAndGet)) {
            reader.changed("/kafka/group");
            assertThat(wakeUps).hasValue(0);

            reader.changed(JournalPaths.TOPOLOGY);
            assertThat(wakeUps).hasValue(1);
        }
    }
}
