package io.millrace.backup.schedule;

import io.millrace.backup.operation.StatementWatch;
import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.schedule.ScheduleState.Entry;
import io.millrace.backup.schedule.ScheduleState.Folder;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.session.UserErrors;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 1 to 4. Owned by the thread {@code backup-schedule}. */
record ScheduleRound(StoredValue<ScheduleState> stored, ScheduleSite site, String node, InstantSource clock,
        BooleanSupplier isStopping) {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleRound.class);
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final int RANDOM_CHARS = 8;

    /** Steps 1 to 3, if they are due. Only for the runner. Says whether they were. */
    boolean backUp(BackupSchedule schedule) {
        Optional<Versioned<ScheduleState>> found = stored.readVersioned();
        ScheduleState before = found.map(Versioned::value).orElse(ScheduleState.EMPTY);
        long nowMs = clock.millis();
        // A backup of nothing would pass for the latest good one, and push those with rows out.
        if (nowMs < before.dueAtMs(schedule) || !(schedule.namesEachTable() || site.hasTables())
                || before.unfinished().filter(entry -> site.isRunning(entry.operationId())).isPresent()) {
            return false;
        }
        BackupPlace place;
        try {
            place = site.folder(schedule);
        } catch (UserException e) {
            fail(schedule, e);
            return true;
        }
        String name = NAME.format(Instant.ofEpochMilli(nowMs)) + "-"
                + UUID.randomUUID().toString().substring(0, RANDOM_CHARS);
        ScheduleState after = before.attempted(schedule, folderOf(place), name, nowMs);
        if (stored.replace(found, after, List::of)) { // step 1
            attempt(schedule, place, after.unfinished().orElseThrow(), nowMs);
        }
        return true;
    }

    private void attempt(BackupSchedule schedule, BackupPlace folder, Entry entry, long nowMs) {
        try {
            site.backup(schedule, folder.child(entry.name()),
                    Optional.of(entry.base()).filter(name -> !name.isEmpty()).map(folder::child),
                    entry.operationId()); // step 2
        } catch (RuntimeException e) {
            UserException error = UserErrors.of(e);
            // The code is also that of a backup which another node is still writing.
            if (error.code() == ErrorCode.BACKUP_ALREADY_EXISTS && site.isFinished(folder.child(entry.name()))) {
                update(state -> state.succeeded(entry, entry.atMs()));
            } else {
                fail(schedule, error);
            }
            return;
        }
        update(state -> state.succeeded(entry, nowMs)); // step 3
    }

    private void fail(BackupSchedule schedule, UserException error) {
        if (!isStopping.getAsBoolean()) {
            LOG.warn("The scheduled backup has failed: {}", error.describe());
            update(state -> state.failed(schedule, error.code(), StatementWatch.shortened(error.describe()),
                    clock.millis()));
        }
    }

    /** Step 4. @throws UserException for the first backup that could not be dropped, after all others were tried */
    void dropExpired(BackupSchedule schedule, boolean isRunner) {
        ScheduleState state = state();
        if (state.entries().size() < 2) {
            return;
        }
        BackupPlace place = site.folder(schedule);
        if (place.isShared() && !isRunner) {
            return;
        }
        List<UserException> failures = new ArrayList<>();
        for (Entry entry : state.expired(schedule, folderOf(place), clock.millis())) {
            if (isStopping.getAsBoolean()) {
                return;
            }
            try {
                site.drop(place.child(entry.name()));
                LOG.info("The scheduled backup {} has expired, and is deleted", place.child(entry.name()));
                update(now -> now.without(entry));
            } catch (UserException e) {
                failures.add(new UserException(e.code(),
                        "The expired backup " + entry.name() + " is not deleted: " + e.getMessage(), e));
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    ScheduleState state() {
        return stored.read().orElse(ScheduleState.EMPTY);
    }

    private void update(UnaryOperator<ScheduleState> change) {
        stored.update(state -> Optional.of(change.apply(state.orElse(ScheduleState.EMPTY))));
    }

    private Folder folderOf(BackupPlace place) {
        return new Folder(place.text(), place.isShared() ? "" : node);
    }
}
