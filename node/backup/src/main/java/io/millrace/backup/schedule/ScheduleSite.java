package io.millrace.backup.schedule;

import io.millrace.backup.place.BackupPlace;
import java.util.Optional;

/** What the schedule asks of its node. The calls block, and throw what the statements throw. */
public interface ScheduleSite {

    BackupPlace folder(BackupSchedule schedule);

    boolean hasTables();

    /** Whether that operation runs on any node. */
    boolean isRunning(String operationId);

    void backup(BackupSchedule schedule, BackupPlace place, Optional<BackupPlace> base, String operationId);

    boolean isFinished(BackupPlace place);

    /** Also an unfinished one. Does nothing if there is none. */
    void drop(BackupPlace place);

    /** Asks the call that is running to end. Any thread. */
    void cancel();
}
