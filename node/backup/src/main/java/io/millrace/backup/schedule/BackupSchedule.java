package io.millrace.backup.schedule;

import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.BackupElement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The configuration {@code backups.schedule}.
 *
 * @param to the folder that gets the backups
 * @param offset of the slots from midnight UTC
 * @param fullEvery between two backups without a base; zero if all are such
 * @param keep so many good backups stay, whatever their age
 * @param keepFor younger backups stay, whatever their number
 */
public record BackupSchedule(List<BackupElement> what, BackupClause.Place to, Optional<String> password, Duration every,
        Duration offset,
        Duration fullEvery, int keep, Duration keepFor) {
    /** The state of the schedule must fit into a znode. */
    public static final int MAX_KEPT = 750;

    public BackupSchedule {
        what = List.copyOf(what);
        if (keep < 1 || !every.isPositive()) {
            throw new IllegalArgumentException("keep=" + keep + " every=" + every);
        }
    }

    /** Such a backup fails if a table is missing, where one of a database or of all would be empty. */
    boolean namesEachTable() {
        return what.stream().allMatch(BackupElement.Table.class::isInstance);
    }

    /** The start of the slot that has this moment. */
    long slotOf(long atMs) {
        return atMs - Math.floorMod(atMs - offset.toMillis(), every.toMillis());
    }

    long slotAfter(long atMs) {
        return slotOf(atMs) + every.toMillis();
    }

    /** Without the password. */
    @Override
    public String toString() {
        return "every " + every + " to " + to;
    }
}
