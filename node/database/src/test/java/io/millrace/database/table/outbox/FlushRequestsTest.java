package io.millrace.database.table.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

final class FlushRequestsTest {
    @Test
    void theIndexOnlyRisesNeedsItsOutboxAndKeepsItsFormat() throws IOException {
        try (Znodes znodes = new MemoryZooKeeper(InstantSource.system()).connect()) {
            TablePath outbox = new TablePath("/tables/t/01");
            FlushRequests requestFlush = new FlushRequests(znodes, outbox);
            znodes.ensurePath(outbox.path());
            assertThat(requestFlush.tryRaise(1)).isFalse();

            znodes.ensurePath(outbox.structure());
            assertThat(requestFlush.tryRaise(5) && requestFlush.tryRaise(1L << 40) && requestFlush.tryRaise(6))
                    .isTrue();

            assertThat(requestFlush.read()).isEqualTo(1L << 40);
            GoldenFile.check("urged-v1.txt",
                    (znodes.read(outbox.urged()).orElseThrow().text() + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
