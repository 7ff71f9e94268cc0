package io.millrace.backup.operation;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One BACKUP or RESTORE at one moment: a row of {@code system.backups}. It has no secret.
 *
 * @param endedAtMs 0 while it runs
 * @param error with its code; empty unless it has failed or was cancelled
 */
public record BackupOperation(@Stored(inline = true) Start start, Status status, String phase,
        @Stored(inline = true) Counts counts, List<String> notices, String error, long endedAtMs) {
    static final JsonCodec<BackupOperation> CODEC = JsonCodec.of("backup-job", 1, BackupOperation.class);

    public BackupOperation {
        notices = List.copyOf(notices);
    }

    /** ClickHouse's, in the order of its numbers. */
    public enum Status {
        CREATING_BACKUP, BACKUP_CREATED, BACKUP_FAILED, RESTORING, RESTORED, RESTORE_FAILED, BACKUP_CANCELLED,
        RESTORE_CANCELLED;

        /** The type of its column. */
        public static final String TYPE = IntStream.range(0, values().length)
                .mapToObj(number -> "'" + values()[number] + "' = " + number)
                .collect(Collectors.joining(", ", "Enum8(", ")"));

        public boolean isRunning() {
            return this == CREATING_BACKUP || this == RESTORING;
        }
    }

    public enum Kind {
        BACKUP(Status.CREATING_BACKUP, Status.BACKUP_CREATED, Status.BACKUP_FAILED, Status.BACKUP_CANCELLED),
        RESTORE(Status.RESTORING, Status.RESTORED, Status.RESTORE_FAILED, Status.RESTORE_CANCELLED);

        public final Status running;
        public final Status done;
        public final Status failed;
        public final Status cancelled;

        Kind(Status running, Status done, Status failed, Status cancelled) {
            this.running = running;
            this.done = done;
            this.failed = failed;
            this.cancelled = cancelled;
        }
    }

    /**
     * What was asked for.
     *
     * @param place as people read it
     * @param base empty without one
     * @param settings as they were written, but for the password
     */
    public record Request(String id, Kind kind, String place, String base, Map<String, String> settings) {
        public Request {
            settings = Map.copyOf(settings);
        }
    }

    /**
     * What never changes. Two operations with one id differ in it.
     *
     * @param instanceId the run of the node's process
     */
    public record Start(@Stored(inline = true) Request wanted, String queryId, String user, String node,
            String instanceId,
            @Stored("startedAtMs") long atMs) {}

    /** Files and their bytes. */
    public record Amount(long files, long bytes) {
        public static final Amount NONE = new Amount(0, 0);

        public Amount plus(long moreFiles, long moreBytes) {
            return new Amount(files + moreFiles, bytes + moreBytes);
        }
    }

    /** @param skipped what the base or an earlier attempt had */
    public record Counts(Amount expected, Amount copied, Amount skipped) {
        public static final Counts NONE = new Counts(Amount.NONE, Amount.NONE, Amount.NONE);
    }

    public static BackupOperation begun(Start start) {
        return new BackupOperation(start, start.wanted().kind().running, "", Counts.NONE, List.of(), "", 0);
    }

    public String id() {
        return start.wanted().id();
    }

    public Kind kind() {
        return start.wanted().kind();
    }

    public boolean isRunning() {
        return status.isRunning();
    }

    /** As in {@code system.backups}. */
    public boolean isShownTo(Principal viewer) {
        return start.user().equals(viewer.user())
                || viewer.may(new Need(Privilege.SELECT, GrantTarget.table("system", "backups")));
    }

    /** An operation that has not succeeded keeps the phase that it was in. */
    public BackupOperation ended(Status outcome, String why, long atMs) {
        return new BackupOperation(start, outcome, outcome == kind().done ? "" : phase, counts, notices, why, atMs);
    }
}
