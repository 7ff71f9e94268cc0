package io.millrace.storage.shardcommit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.commit.LogPosition;
import io.millrace.coordination.commit.TargetCommit;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.FenceToken;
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

final class ShardCommitCodecTest {
    @Test
    void messagesKeepTheirBytes() throws IOException {
        UUID table = new UUID(1, 2);
        PartFact part = PartFact.inserted(new PartId(3, 4), "all", 5, 6, new ContentChecksum(7, 8), "sum", 9,
                List.of());
        TargetCommit target = new TargetCommit(new LogPosition(TablePath.of(table, "02"), table.toString(), 41),
                new LogEntry.PartsAdded("token", "r1", "view", 1, Optional.empty(), List.of(part)));
        Quorum quorum = new Quorum(2, true);
        ByteWriter all = new ByteWriter(0);
        for (ShardCommitMessage message : List.of(new ShardCommitMessage.Prepare("token"),
                new ShardCommitMessage.Prepared(new FenceToken("n2", 3),
                        List.of(target)),
                new ShardCommitMessage.Renew(),
                new ShardCommitMessage.BeginQuorum(quorum, new TreeMap<>(Map.of("/kafka/g/t/0", 4L))),
                new ShardCommitMessage.Apply(
                        List.of(new TargetResult.Logged(42), new TargetResult.AlreadyThere("other"))),
                new ShardCommitMessage.AwaitCopies(quorum, Duration.ofSeconds(5)), new ShardCommitMessage.Discard(),
                new ShardCommitMessage.Done(),
                new ShardCommitMessage.Failed(ShardCommitMessage.Failed.Kind.USER, ErrorCode.TOO_FEW_LIVE_REPLICAS,
                        "why"))) {
            byte[] bytes = ShardCommitMessage.CODEC.encode(message);
            assertThat(ShardCommitMessage.CODEC.decode(bytes)).isEqualTo(message);
            all.sized(bytes);
        }
        GoldenFile.check("hold-messages-1.bin", all.copyBytes());
    }

    @Test
    void anotherVersionIsRefused() {
        assertThatThrownBy(() -> ShardCommitMessage.CODEC.decode(new byte[] {2, 'd'}))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("version 2");
    }
}
