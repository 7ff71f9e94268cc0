package io.millrace.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.storage.rocks.DiskException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StoreWatchTest {
    private final DiskException full = new DiskException("no space", true, new IOException());
    private final ManualTicker ticker = new ManualTicker();
    private final ProcessEnd end = new ProcessEnd();
    private Optional<RuntimeException> stop = Optional.empty();
    private boolean hasZooKeeperFailed;
    private boolean hasRoom;
    private final StoreWatch watch = new StoreWatch(() -> stop, () -> hasZooKeeperFailed, () -> hasRoom, ticker, end);

    private void watchFor(Duration time) {
        for (long second = 0; second < time.toSeconds(); second++) {
            watch.look();
            ticker.advance(Duration.ofSeconds(1));
        }
    }

    private int status() throws InterruptedException {
        end.stop();
        return end.await();
    }

    @Test
    void aFullDiskDoesNotEndTheNodeHoweverLongAndOften() throws InterruptedException {
        for (int round = 0; round < 3; round++) {
            stop = Optional.of(full);
            hasRoom = false;
            watchFor(Duration.ofHours(1));
            hasRoom = true;
            watchFor(StoreWatch.RECOVERY_TIMEOUT.minusSeconds(5));
            stop = Optional.empty();
            watchFor(Duration.ofMinutes(5));
        }
        assertThat(status()).isEqualTo(ProcessEnd.STOPPED);
    }

    @Test
    void aStoreThatStaysStoppedWithRoomEndsTheNode() throws InterruptedException {
        stop = Optional.of(full);
        hasRoom = true;
        watchFor(StoreWatch.RECOVERY_TIMEOUT.plusSeconds(5));
        assertThat(status()).isEqualTo(ProcessEnd.DISK_FAILED);
    }

    @Test
    void aFailedEmbeddedZooKeeperIsWaitedOutOnAFullDisk() throws InterruptedException {
        hasZooKeeperFailed = true;
        watchFor(Duration.ofHours(1));
        assertThat(watch.describe(stop)).get().asString().contains("embedded ZooKeeper");
        assertThat(status()).isEqualTo(ProcessEnd.STOPPED);
    }

    @Test
    void aFailedEmbeddedZooKeeperEndsTheNodeWhenThereIsRoom() throws InterruptedException {
        hasZooKeeperFailed = true;
        hasRoom = true;
        watch.look();
        assertThat(status()).isEqualTo(ProcessEnd.DISK_FAILED);
    }

    @Test
    void anyOtherStopEndsTheNodeAtOnce() throws InterruptedException {
        stop = Optional.of(new CorruptionException("found by a compaction"));
        watch.look();
        assertThat(status()).isEqualTo(ProcessEnd.DISK_FAILED);
    }
}
