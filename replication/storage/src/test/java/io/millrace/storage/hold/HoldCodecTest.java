package io.millrace.storage.hold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.Pledge;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.GoldenFile;
import io.millrace.storage.quorum.Quorum;
import io.millrace.values.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class HoldCodecTest {
    @Test
    void messagesKeepTheirBytes() throws IOException {
        UUID table = new UUID(1, 2);
        PartFact part = PartFact.inserted(new PartId(3, 4), "all", 5, 6, new ContentChecksum(7, 8), "sum", 9,
                List.of());
        TargetCommit target = new TargetCommit(TablePath.of(table, "02"),
                new LogEntry.PartsAdded("token", "r1", "view", 1, Optional.empty(), List.of(part)));
        Quorum quorum = new Quorum(2, true);
        ByteWriter all = new ByteWriter(0);
        for (HoldMessage message : List.of(new HoldMessage.Prepare("token"),
                new HoldMessage.Prepared(new Pledge("n2", 3), List.of(new HoldMessage.Held(target, table, 41))),
                new HoldMessage.Renew(), new HoldMessage.BeginQuorum(quorum, new TreeMap<>(Map.of("/kafka/g/t/0", 4L))),
                new HoldMessage.Apply(List.of(new TargetResult.Logged(42), new TargetResult.AlreadyThere("other"))),
                new HoldMessage.AwaitCopies(quorum, Duration.ofSeconds(5)), new HoldMessage.Discard(),
                new HoldMessage.Done(),
                new HoldMessage.Failed(HoldMessage.Failed.Kind.USER, ErrorCode.TOO_FEW_LIVE_REPLICAS, "why"))) {
            byte[] bytes = HoldCodec.encode(message);
            assertThat(HoldCodec.decode(bytes)).isEqualTo(message);
            all.sized(bytes);
        }
        GoldenFile.check("hold-messages-1.bin", all.copyBytes());
    }

    @Test
    void anotherVersionIsRefused() {
        assertThatThrownBy(() -> HoldCodec.decode(new byte[] {2, 'd'})).isInstanceOf(CorruptionException.class)
                .hasMessageContaining("version 2");
    }
}
