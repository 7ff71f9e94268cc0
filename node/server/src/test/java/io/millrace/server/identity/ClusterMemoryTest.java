package io.millrace.server.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.server.identity.ClusterMemory.KnownStatement;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartStore;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/** The texts are golden: never edit one, add a version. */
final class ClusterMemoryTest {
    private static final String ID = """
            {"millrace":"known-cluster/1","id":"c0ffee"}
            #dd7df8ee""";
    private static final String STATEMENT = """
            {"millrace":"known-statement/1","index":7,"token":"t"}
            #6949a61a""";
    private static final String SHARD = """
            {"millrace":"known-shard/1","name":"02"}
            #50cfc419""";

    @Test
    void keepsItsFormat() {
        try (PartStore store = PartStore.open(new MemoryDisk().open(), Failpoints.NONE, InstantSource.system())) {
            MetaSpace space = store.space("cluster");
            ClusterMemory memory = new ClusterMemory(store.space(ClusterMemory.SPACE));
            memory.remember("c0ffee");
            memory.remember(new KnownStatement(7, "t"));
            assertThat(space.get("id")).asString(StandardCharsets.UTF_8).isEqualTo(ID);
            assertThat(space.get("statement")).asString(StandardCharsets.UTF_8).isEqualTo(STATEMENT);
            memory.rememberShard("02");
            assertThat(space.get("shard")).asString(StandardCharsets.UTF_8).isEqualTo(SHARD);
            assertThat(memory.shard()).hasValue("02");
            assertThat(memory.clusterId()).hasValue("c0ffee");
            assertThat(memory.statement()).hasValue(new KnownStatement(7, "t"));
        }
    }
}
