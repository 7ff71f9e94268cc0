package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.member.NodeInfo;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What another node needs to read an open backup.
 *
 * @param id      names the reader on {@code node}
 * @param holders their places, by id
 */
record ReaderHandle(String id, NodeInfo node, BackupPlace place, BackupHead head, Map<String, BackupPlace> holders,
        Optional<BackupKey> key) {
    /** A head needs a place only for its error messages, and the handle has a checksum of its own. */
    private static final BackupPlace NO_PLACE = new BackupPlace(BackupPlace.Engine.FILE, "", "", List.of(), false);
    static final JsonCodec<ReaderHandle> CODEC = JsonCodec.of("backup-reader", 1, ReaderHandle.class,
            NodeInfo.CODEC.asText(),
            StoredAs.text(BackupHead.class, head -> new String(head.encode(), StandardCharsets.UTF_8),
                    text -> BackupHead.decode(text.getBytes(StandardCharsets.UTF_8), NO_PLACE)),
            BackupPlace.IN_MESSAGES, BackupKey.IN_MESSAGES);

    ReaderHandle {
        holders = Map.copyOf(holders);
    }
}
