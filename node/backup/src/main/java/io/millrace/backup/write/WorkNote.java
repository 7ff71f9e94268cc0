package io.millrace.backup.write;

import io.millrace.backup.format.BackupKey;
import io.millrace.backup.format.BackupLink;
import io.millrace.backup.format.ContentsCodec;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.object.ObjectStore;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says that a backup is being written or deleted.
 *
 * @param key     of the files in its folder
 * @param holders where it may have claims
 */
record WorkNote(boolean isDeleting, Optional<BackupKey.Recipe> key, List<BackupLink> holders) {
    private static final Logger LOG = LoggerFactory.getLogger(WorkNote.class);
    private static final ValueFormat FORMAT = new ValueFormat("backup-note", 1);

    WorkNote {
        holders = holders.stream().distinct().toList();
    }

    static String keyOf(String id) {
        return id + "/note";
    }

    /** One that cannot be read counts as a deletion, so that nothing builds on its files. */
    static Optional<WorkNote> read(ObjectStore store, String id) {
        return store.get(keyOf(id)).map(bytes -> {
            try {
                Fields f = FORMAT.decode(new String(bytes, StandardCharsets.UTF_8), keyOf(id));
                return new WorkNote(f.booleanValue("deleting"),
                        ContentsCodec.optional(f, "key").map(BackupKey.Recipe::of),
                        f.objects("holders").stream().map(BackupLink::of).toList());
            } catch (CorruptionException | IllegalArgumentException e) {
                LOG.warn("{}/{} cannot be read: {}", store.location(), keyOf(id), e.getMessage());
                return new WorkNote(true, Optional.empty(), List.of());
            }
        });
    }

    String encode() {
        Fields f = new Fields().with("deleting", isDeleting)
                .withObjects("holders", holders.stream().map(BackupLink::fields).toList());
        key.ifPresent(recipe -> f.with("key", recipe.fields()));
        return FORMAT.encode(f);
    }

    void write(ObjectStore store, String id) {
        store.put(keyOf(id), encode().getBytes(StandardCharsets.UTF_8));
    }

    WorkNote with(List<BackupLink> more) {
        return new WorkNote(isDeleting, key, Stream.concat(holders.stream(), more.stream()).toList());
    }
}
