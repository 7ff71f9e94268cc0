package io.millrace.backup.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.GoldenFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LoadMessageTest {
    @Test
    void messagesAreThoseOfTheGoldenFile() throws IOException {
        UUID staged = new UUID(1, 2);
        UUID other = new UUID(3, 4);
        List<LoadMessage.Outcome> outcomes = List.of(new LoadMessage.Outcome(staged, 7, 6, 5));
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (LoadMessage message : List.of(
                new LoadMessage.Load("aGFuZGxl",
                        List.of(new LoadMessage.Task(staged, other, List.of("2", "1"), Optional.empty(),
                                Optional.empty()),
                                new LoadMessage.Task(staged, other, List.of(""), Optional.of(Set.of("b", "a")),
                                        Optional.of(new UUID(5, 6))))),
                new LoadMessage.Await(outcomes),
                new LoadMessage.Copy(List.of(new LoadMessage.Twin(staged, other, Set.of("a")))),
                new LoadMessage.Offer(), new LoadMessage.Apply(), new LoadMessage.Read(1, 2),
                new LoadMessage.Notice("text"),
                new LoadMessage.Done(outcomes),
                new LoadMessage.TokenGiven(new FenceToken("n1", 3), List.of(new JointCommit.Entries(
                        new TablePath("/t/1"),
                        other,
                        Map.of("a", 4),
                        List.of(new LogEntry.PartsDropped("token", "r1", List.of(new PartId(5, 6)), "RESTORE"))))))) {
            assertThat(LoadMessage.CODEC.decode(LoadMessage.CODEC.encode(message))).isEqualTo(message);
            all.write(LoadMessage.CODEC.encode(message));
            all.write('\n');
        }
        GoldenFile.check("load-call-2.txt", all.toByteArray());
    }
}
