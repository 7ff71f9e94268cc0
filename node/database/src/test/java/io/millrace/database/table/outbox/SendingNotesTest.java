package io.millrace.database.table.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

final class SendingNotesTest {
    @Test
    void theNoteKeepsItsFormatAndGoesWithItsOutbox() throws IOException {
        try (Znodes znodes = new MemoryZooKeeper(InstantSource.system()).connect()) {
            TablePath outbox = new TablePath("/tables/t/01");
            var _ = new Tables(znodes).create(outbox, "life", new TableSchema(0, "sender"));
            SendingNotes notes = new SendingNotes(znodes, outbox);
            notes.update(note -> note.beforeSending("events/id", 3, 9));
            notes.update(note -> note.beforeSending("events/id", 4, 7).allowingRepeatsUpTo(2));
            assertThat(notes.read()).isEqualTo(new SendingNote("events/id", 4, 9, 2));
            GoldenFile.check("sending-v1.txt", (znodes.read(outbox.schema() + "/sending").orElseThrow().text() + "\n")
                    .getBytes(StandardCharsets.UTF_8));

            var _ = new Tables(znodes).drop(outbox, "life");
            assertThatThrownBy(() -> notes.update(note -> note)).isInstanceOf(RetriableException.class);
            assertThat(znodes.exists(outbox.path())).isFalse();
        }
    }
}
