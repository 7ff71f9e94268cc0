package io.millrace.backup.write;

import io.millrace.backup.format.BackupHead;
import io.millrace.backup.place.BackupPlace;
import java.util.Optional;

/**
 * What a place has.
 *
 * @param head    present if it is finished
 * @param problem why it is unreadable; else empty
 */
public record ListedBackup(BackupPlace place, State state, Optional<BackupHead> head, String problem) {
    public enum State {
        FINISHED,
        /** It is being written, or can be resumed. */
        UNFINISHED,
        /** Files stay for increments, or the deletion has not ended. */
        DELETED,
        /** Its manifest is damaged, or of a later release. */
        UNREADABLE
    }
}
