package io.millrace.storage.cut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.log.CommitScope;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CutMessageTest {
    private static final UUID TABLE = new UUID(1, 2);
    private static final TablePath PATH = TablePath.of(TABLE, "01");

    private static PartFact part(int id, long minBlock, long maxBlock) {
        return new PartFact(new PartId(0, id), "all", 10, 100, new ContentChecksum(1, 2), "f", 1, minBlock, maxBlock, 0,
                List.of(), 9);
    }

    private static IndexedEntry entry(long txn, CommitScope scope) {
        return new IndexedEntry(txn, new LogEntry.PartsAdded("token", "r1", "", 0, Optional.empty(), List.of(), scope),
                0, txn);
    }

    @Test
    void messagesAreThoseOfTheGoldenFile() throws IOException {
        LedgerHistory history = new LedgerHistory();
        history.note(
                entry(40, new CommitScope(2, List.of(new LedgerPosition(new LedgerKey("g", "t", 1), 3, "id", 12, 0, 1,
                        new Counters(12, 12, 0, 0, 0, 0), "01", 5)), Optional.empty())));
        history.note(entry(41, new CommitScope(2, List.of(), Optional.of(PATH))));
        MutationList mutations = new MutationList(
                List.of(new Mutation(10, 1000, new MutationCommand(List.of("DELETE"), List.of(), 0, true, "p"))), 0);
        Capture capture = new Capture(TABLE, PATH, "0a", mutations,
                List.of(new Capture.Part(part(1, 0, 1), true, List.of()),
                        new Capture.Part(part(2, 2, 5), false, List.of(part(3, 2, 3), part(4, 4, 5)))));
        ByteWriter all = new ByteWriter(1024);

        for (CutMessage message : List.of(new CutMessage.Arm("id", List.of(TABLE)), new CutMessage.Collect(),
                new CutMessage.Piece(capture, true), new CutMessage.Missed(TABLE, "lags"),
                new CutMessage.Done(history))) {
            byte[] bytes = CutMessage.CODEC.encode(message);
            assertThat(CutMessage.CODEC.encode(CutMessage.CODEC.decode(bytes))).isEqualTo(bytes);
            all.sized(bytes);
        }

        GoldenFile.check("cut-messages-2.bin", all.copyBytes());
    }

    @Test
    void thePositionOfALedgerKeepsItsRepeats() {
        LedgerPosition position = new LedgerPosition(new LedgerKey("g", "t", 1), 3, "id", 21, 0, 1,
                new Counters(21, 1, 2, 3, 4, 5, 6), "01", 5);
        LedgerHistory history = new LedgerHistory();
        history.note(entry(40, new CommitScope(1, List.of(position), Optional.empty())));

        CutMessage read = CutMessage.CODEC.decode(CutMessage.CODEC.encode(new CutMessage.Done(history)));

        assertThat(LedgerHistory.STORED_AS.toStored().apply(((CutMessage.Done) read).history()).latest())
                .containsExactly(new LedgerHistory.Step(position, 40));
    }

    @Test
    void aLaterVersionIsRefused() {
        assertThatThrownBy(() -> CutMessage.CODEC.decode(new byte[] {2, 2}))
                .isInstanceOf(CorruptionException.class)
                .hasMessageContaining("upgrade");
    }
}
