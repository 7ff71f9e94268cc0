package io.millrace.backup.schedule;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.values.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the schedule has done, and what follows from that. Pure.
 *
 * @param entries the oldest first
 * @param failureCount since the last success
 * @param error of the last attempt; empty after a success
 * @param retryAtMs no attempt begins earlier
 */
record ScheduleState(List<Entry> entries, @Stored("failures") int failureCount, String error, long retryAtMs) {
    private static final String PATH = "/cluster/backups/schedule";
    static final ScheduleState EMPTY = new ScheduleState(List.of(), 0, "", 0);
    /** Then a new backup is begun, in case the fault lies in what the unfinished one has. */
    static final int MAX_ATTEMPTS = 10;
    private static final Duration FIRST_RETRY = Duration.ofMinutes(1);
    private static final Duration LONGEST_RETRY = Duration.ofHours(1);
    /** Beside those that are kept there may be some that only a node which is gone could delete. */
    private static final int MAX_ENTRIES = BackupSchedule.MAX_KEPT + 250;
    static final JsonCodec<ScheduleState> CODEC = JsonCodec.of("backup-schedule", 1, ScheduleState.class);
    /** Errors that the base backup may have caused. A full backup needs no base. */
    private static final Set<ErrorCode> OF_BASE = Set.of(ErrorCode.BACKUP_NOT_FOUND, ErrorCode.BACKUP_DAMAGED,
            ErrorCode.NO_BASE_BACKUP,
            ErrorCode.WRONG_BASE_BACKUP, ErrorCode.BACKUP_VERSION_NOT_SUPPORTED, ErrorCode.WRONG_PASSWORD);

    ScheduleState {
        entries = List.copyOf(entries);
    }

    /** Where it is stored. Without the znode it is {@link #EMPTY}. */
    static StoredValue<ScheduleState> znode(WriterFence fence) {
        return new StoredValue<>(fence, PATH, CODEC);
    }

    /**
     * Where backups lie.
     *
     * @param place its text
     * @param node that has the directory; empty if all nodes reach it
     */
    record Folder(String place, String node) {}

    /**
     * One backup.
     *
     * @param atMs when the attempt began that finished it; until then, when the first did
     * @param base the name of its base; empty for a full backup
     * @param fullAtMs when the full backup began that it is or goes back to
     */
    record Entry(String name, @Stored(inline = true) Folder folder, long atMs, String base, long fullAtMs,
            @Stored("attempts") int attemptCount, boolean isGood) {
        /** Of the last attempt. */
        String operationId() {
            return "scheduled-" + name + (attemptCount > 1 ? "-" + attemptCount : "");
        }
    }

    Optional<Entry> lastGood() {
        return entries.reversed().stream().filter(Entry::isGood).findFirst();
    }

    Optional<Entry> unfinished() {
        return entries.isEmpty() || entries.getLast().isGood ? Optional.empty() : Optional.of(entries.getLast());
    }

    /** When the next attempt may begin. */
    long dueAtMs(BackupSchedule schedule) {
        return unfinished().isPresent() ? retryAtMs
                : Math.max(retryAtMs, lastGood().map(good -> schedule.slotAfter(good.atMs)).orElse(0L));
    }

    /** Step 1. Afterwards {@link #unfinished} is what to run. */
    ScheduleState attempted(BackupSchedule schedule, Folder folder, String newName, long nowMs) {
        Optional<Entry> begun = unfinished()
                .filter(entry -> entry.folder.equals(folder) && entry.attemptCount < MAX_ATTEMPTS);
        if (begun.isPresent()) {
            Entry old = begun.get();
            return with(new Entry(old.name, folder, old.atMs, old.base, old.fullAtMs, old.attemptCount + 1, false));
        }
        Optional<Entry> base = lastGood().filter(good -> good.folder.equals(folder)
                && schedule.slotOf(nowMs) - schedule.slotOf(good.fullAtMs) < schedule.fullEvery().toMillis());
        return with(new Entry(newName, folder, nowMs, base.map(Entry::name).orElse(""),
                base.map(Entry::fullAtMs).orElse(nowMs), 1, false));
    }

    /** Step 3. Backups at a former place are forgotten, and so never deleted. */
    ScheduleState succeeded(Entry entry, long atMs) {
        Entry good = new Entry(entry.name, entry.folder, atMs, entry.base, entry.base.isEmpty() ? atMs : entry.fullAtMs,
                entry.attemptCount, true);
        return new ScheduleState(
                with(good).entries.stream().filter(each -> each.folder.place.equals(entry.folder.place)).toList(), 0,
                "", 0);
    }

    /** Step 3. A backup that somebody has cancelled waits for the next slot. */
    ScheduleState failed(BackupSchedule schedule, ErrorCode code, String why, long nowMs) {
        Optional<Entry> increment = unfinished().filter(entry -> !entry.base.isEmpty());
        if (increment.isPresent() && OF_BASE.contains(code)) {
            Entry old = increment.get();
            return with(new Entry(old.name, old.folder, old.atMs, "", old.atMs, old.attemptCount, false));
        }
        long pauseMs = Math.min(FIRST_RETRY.toMillis() << Math.min(failureCount, 10), LONGEST_RETRY.toMillis());
        long nextSlot = schedule.slotAfter(nowMs);
        return new ScheduleState(entries, failureCount + 1, why,
                code == ErrorCode.QUERY_WAS_CANCELLED ? nextSlot : Math.min(nowMs + pauseMs, nextSlot));
    }

    /** Step 4, the oldest first. Good backups expire only while the schedule works. */
    List<Entry> expired(BackupSchedule schedule, Folder folder, long nowMs) {
        List<Entry> expired = new ArrayList<>();
        int newerCount = 0;
        for (Entry entry : entries.reversed()) {
            boolean isOver = entry.isGood
                    ? failureCount == 0 && newerCount >= schedule.keep()
                            && nowMs - entry.atMs >= schedule.keepFor().toMillis()
                    : !entry.equals(entries.getLast());
            if (isOver && entry.folder.equals(folder)) {
                expired.add(entry);
            }
            newerCount += entry.isGood && entry.folder.place.equals(folder.place) ? 1 : 0;
        }
        return expired.reversed();
    }

    ScheduleState without(Entry entry) {
        return new ScheduleState(entries.stream().filter(each -> !each.name.equals(entry.name)).toList(), failureCount,
                error, retryAtMs);
    }

    /** In the place of the entry with its name, or as the last. */
    private ScheduleState with(Entry entry) {
        List<Entry> next = new ArrayList<>(entries);
        next.replaceAll(each -> each.name.equals(entry.name) ? entry : each);
        if (!next.contains(entry)) {
            next.add(entry);
        }
        return new ScheduleState(next.subList(Math.max(0, next.size() - MAX_ENTRIES), next.size()), failureCount, error,
                retryAtMs);
    }
}
