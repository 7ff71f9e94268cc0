package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.member.NodeInfo;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What another node needs to read an open backup.
 *
 * @param id      names the reader on {@code node}
 * @param holders their places, by id
 */
record ReaderHandle(String id, NodeInfo node, BackupPlace place, BackupHead head, Optional<BackupKey> key,
        Map<String, BackupPlace> holders) {
    private static final ValueFormat FORMAT = new ValueFormat("backup-reader", 1);

    byte[] encode() {
        Map<String, String> places = new TreeMap<>();
        holders.forEach((holder, at) -> places.put(holder, at.encode()));
        Fields f = new Fields().with("id", id)
                .with("node", node.encode())
                .with("place", place.encode())
                .with("head", new String(head.encode(), StandardCharsets.UTF_8))
                .withMap("holders", places);
        key.ifPresent(each -> f.with("key", each.fields()));
        return FORMAT.encode(f).getBytes(StandardCharsets.UTF_8);
    }

    static ReaderHandle decode(byte[] bytes) {
        Fields f = FORMAT.decode(new String(bytes, StandardCharsets.UTF_8), "the handle of a backup");
        BackupPlace place = BackupPlace.decode(f.string("place"));
        Map<String, BackupPlace> holders = new TreeMap<>();
        f.map("holders").forEach((holder, at) -> holders.put(holder, BackupPlace.decode(at)));
        return new ReaderHandle(f.string("id"), NodeInfo.CODEC.parse(f.string("node"), "the handle of a backup"), place,
                BackupHead.decode(f.string("head").getBytes(StandardCharsets.UTF_8), place),
                ContentsCodec.optional(f, "key").map(BackupKey::of), holders);
    }
}
