package io.millrace.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RelayMessagesTest {
    @Test
    void theHandleAndTheRequestKeepTheirForm() throws IOException {
        String id = "0123456789abcdef0123456789abcdef";
        BackupFile file = new BackupFile(id, "contents-" + id, 3, 4, id);
        BackupPlace place = new BackupPlace(BackupPlace.Engine.FILE, "", "a", List.of(), false);
        BackupKey key = JsonCodec.bare(BackupKey.class, BackupKey.IN_MESSAGES)
                .from(new Fields().with("salt", id).with("iterations", 2).with("check", "").with("secret", id + id));
        BackupLink base = new BackupLink("f".repeat(32), "../base");
        byte[] handle = ReaderHandle.CODEC.encode(new ReaderHandle("reader",
                NodeInfo.of("n1", "i", "j", "1.0", 0, Map.of(), Map.of()).withFormatLevel(8), place,
                new BackupHead(id, Instant.EPOCH, "1.0", 8, Optional.of(base), List.of(base), Optional.of(key.recipe()),
                        file, Optional.empty(),
                        1, 2, 3, 4),
                Map.of(id, place), Optional.of(key)));
        assertThat(ReaderHandle.CODEC.encode(ReaderHandle.CODEC.decode(handle))).isEqualTo(handle);
        GoldenFile.check("backup-reader-level-8-v1.txt", handle); // the node and the head in it tell their level
        assertThat(ReaderHandle.CODEC.decode(GoldenFile.read("backup-reader-v1.txt")).head())
                .usingRecursiveComparison()
                .ignoringFields("formatLevel")
                .isEqualTo(ReaderHandle.CODEC.decode(handle).head());
        GoldenFile.check("backup-read-v1.txt",
                BackupRelay.Request.CODEC.encode(new BackupRelay.Request("reader", file, 36)));
    }
}
