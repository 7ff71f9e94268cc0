package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.function.Supplier;

/** The error for a backup that is not as it was written. */
final class BackupDamage {
    private BackupDamage() {}

    static UserException of(BackupPlace place, String key, String what) {
        return new UserException(ErrorCode.BACKUP_DAMAGED,
                "Backup " + place + " is damaged: the file " + key + " " + what);
    }

    static <T> T parsing(BackupPlace place, String key, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (CorruptionException | IllegalArgumentException e) {
            Throwable reason = e.getCause() instanceof CorruptionException inner ? inner : e; // the outer message refers to a znode
            UserException damage = of(place, key, "cannot be read: " + reason.getMessage());
            damage.addSuppressed(e);
            throw damage;
        }
    }
}
