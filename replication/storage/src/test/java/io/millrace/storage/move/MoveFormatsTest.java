package io.millrace.storage.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.GoldenFile;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.values.column.ByteColumn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MoveFormatsTest {
    private static PartRecord part(long id, long sizeBytes) {
        return new PartRecord(new UUID(1, 2),
                PartFact.inserted(new PartId(3, id), "all", 5, sizeBytes, new ContentChecksum(6, 7), "8", 1, List.of()),
                PartState.PREPARED, "move-1", "", 9);
    }

    @Test
    void messagesAreThoseOfTheGoldenFile() throws IOException {
        PartRecord copy = part(4, 100);
        ByteWriter all = new ByteWriter(0);
        Stream.of(new MoveMessage.Open(new UUID(1, 2), "move-1", 3, 4),
                new MoveMessage.Agreed(new TablePath("/t/02"), "r1"),
                new MoveMessage.Begin("all", 5, Optional.empty()),
                new MoveMessage.Rows(List.of(new ByteColumn(new byte[] {7}, 0, 1))),
                new MoveMessage.End(), new MoveMessage.Written(copy), new MoveMessage.Fetch("n1", copy),
                new MoveMessage.Drop(copy.partId()), new MoveMessage.Hold("n1", List.of(copy)),
                new MoveMessage.TokenGiven(new FenceToken("n1", 6)), new MoveMessage.Apply(),
                new MoveMessage.Begin("all", 5, Optional.of("s3"))).forEach(message -> {
                    byte[] bytes = MoveMessage.CODEC.encode(message);
                    assertThat(MoveMessage.CODEC.encode(MoveMessage.CODEC.decode(bytes))).isEqualTo(bytes);
                    all.sized(bytes);
                });
        GoldenFile.check("move-messages-2.bin", all.copyBytes());
    }

    @Test
    void damagedRowsAreRefused() {
        byte[] bytes = MoveMessage.CODEC.encode(new MoveMessage.Rows(List.of(new ByteColumn(new byte[] {7}, 0, 1))));
        bytes[bytes.length - 1] ^= 1;
        assertThatThrownBy(() -> MoveMessage.CODEC.decode(bytes)).isInstanceOf(CorruptionException.class);
    }

    @Test
    void theDeletionIsThatOfTheGoldenFile() throws IOException {
        LogEntry entry = new LogEntry.MutationChanged("move-1", "r1",
                new MutationEvent.Submitted(MutationCommand.ofMove("text", 2, "program")));
        String text = LogEntryCodec.encode(entry);
        GoldenFile.check("move-deletion-1.txt", text.getBytes(StandardCharsets.UTF_8));
        assertThat(LogEntryCodec.decode(text, "")).isEqualTo(entry);
    }

    @Test
    void theMostCopiesLeaveAFifthOfATransactionFree() {
        PartFact large = PartFact.inserted(new PartId(1, 2), "20260101-12", 999_999_999, 99_999_999_999L,
                new ContentChecksum(6, 7), "f".repeat(32), 10, List.of())
                .placed(Optional.of(ColdPlace.of("s3_archive", new UUID(1, 2).toString(), new UUID(3, 4))));
        LogEntry entry = new LogEntry.PartsAdded("move-1", "r1", "", 0, Optional.empty(),
                Collections.nCopies(MoveLimits.DEFAULT.maxCopies(), large));
        assertThat(LogEntryCodec.encode(entry).length()).isLessThan((1 << 20) / 5 * 4);
        assertThat(LogEntryCodec.decode(LogEntryCodec.encode(entry), "")).isEqualTo(entry);
    }

    @Test
    void thePartsThatComeClosestArePicked() {
        List<PartRecord> parts = List.of(part(1, 10), part(2, 100), part(3, 40));
        assertThat(PartPick.closestTo(4, parts, 9)).isEmpty();
        assertThat(PartPick.closestTo(6, parts, 9)).containsExactly(parts.get(0));
        assertThat(PartPick.closestTo(55, parts, 9)).containsExactly(parts.get(2), parts.get(0));
        assertThat(PartPick.closestTo(Long.MAX_VALUE / 4, parts, 2)).containsExactly(parts.get(1), parts.get(2));
    }
}
