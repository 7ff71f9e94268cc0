package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MemoryZooKeeper;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica whose disk has only its reserve left. */
class DiskReserveTest {
    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));
    private final ReplicaRig writer = ReplicaRig.following(zooKeeper, "n1");
    private final ReplicaRig full = ReplicaRig.following(zooKeeper, "n2");

    private void replicate() {
        writer.ephemerals.round();
        writer.follow();
        full.fetchFrom(writer);
        full.follow();
        full.fetch();
        full.follow();
    }

    @Test
    void fetchesWaitUntilThereIsRoomWhileDropsGoOn() {
        writer.insert(3);
        replicate();
        PartId old = full.onlyPart();
        full.store.room().keepFree(Long.MAX_VALUE);
        writer.insert(5);
        replicate();
        assertThat(full.table.storage().rowCount()).isEqualTo(3);
        assertThat(full.replicas.fetches().getFirst().lastError()).contains("No space left");

        writer.drop(List.of(old));
        replicate();
        assertThat(full.table.storage().rowCount()).isZero();

        full.store.room().keepFree(0);
        full.ticker.advance(Duration.ofMinutes(1));
        replicate();
        assertThat(full.table.storage().rowCount()).isEqualTo(5);
    }

    @Test
    void aDropThatTheFullDiskHasRefusedFreesTheSpaceLater() {
        writer.insert(3);
        writer.follow();
        writer.threads.whenJoined(name -> {
            writer.disk.setFull(true);
            writer.threads.run(name, 0);
        });
        writer.replicas.drop(ReplicaRig.TABLE, ReplicaRig.PATH);
        assertThat(writer.store.records(ReplicaRig.TABLE)).hasSize(1);

        writer.disk.setFull(false);
        writer.replicas.finishDrops();
        assertThat(writer.store.records(ReplicaRig.TABLE)).isEmpty();
    }
}
