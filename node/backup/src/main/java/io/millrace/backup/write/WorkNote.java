package io.millrace.backup.write;

import io.millrace.backup.format.BackupKey;
import io.millrace.backup.format.BackupLink;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.object.ObjectStore;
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
record WorkNote(boolean isDeleting, @Stored(last = true) Optional<BackupKey.Recipe> key, List<BackupLink> holders) {
    private static final Logger LOG = LoggerFactory.getLogger(WorkNote.class);
    static final JsonCodec<WorkNote> CODEC = JsonCodec.of("backup-note", 1, WorkNote.class);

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
                return CODEC.decode(bytes);
            } catch (CorruptionException e) {
                LOG.warn("{}/{} cannot be read: {}", store.location(), keyOf(id), e.getMessage());
                return new WorkNote(true, Optional.empty(), List.of());
            }
        });
    }

    void write(ObjectStore store, String id) {
        store.put(keyOf(id), CODEC.encode(this));
    }

    WorkNote with(List<BackupLink> more) {
        return new WorkNote(isDeleting, key, Stream.concat(holders.stream(), more.stream()).toList());
    }
}
