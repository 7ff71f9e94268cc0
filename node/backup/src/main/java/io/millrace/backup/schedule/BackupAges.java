package io.millrace.backup.schedule;

import io.millrace.backup.job.JobHistory;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.thread.Worker;
import io.millrace.coordination.znode.Watch;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What ZooKeeper last said of the good backups, for gauges and warnings, which must not wait for it. Any thread. */
final class BackupAges implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupAges.class);

    private final DiaryZnode stored;
    private final JobHistory history;
    private final InstantSource clock;
    private final Worker reader;
    private final AtomicBoolean isReadDue = new AtomicBoolean();
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private volatile ScheduleState diary = ScheduleState.EMPTY;
    private volatile OptionalLong manualAtMs = OptionalLong.empty();

    BackupAges(DiaryZnode stored, JobHistory history, Threads threads, InstantSource clock) {
        this.stored = stored;
        this.history = history;
        this.clock = clock;
        reader = new Worker(threads, "backup-ages");
    }

    void showIn(Meters meters) {
        meters.gauges("millrace_backup_age_seconds",
                "Time since the cluster's last good backup began, by what made it.", to -> {
                    diary.lastGood().ifPresent(good -> to.value(ageSeconds(good.atMs()), "made_by", "schedule"));
                    manualAtMs.ifPresent(atMs -> to.value(ageSeconds(atMs), "made_by", "statement"));
                });
    }

    private double ageSeconds(long atMs) {
        return (double) Math.max(0, clock.millis() - atMs) / 1000;
    }

    ScheduleState diary() {
        return diary;
    }

    /** From one thread. Harmless to repeat; each call reads again, since a watch can miss a change. */
    void follow() {
        if (watches.isEmpty()) {
            watches.add(history.watch(this::readSoon));
        }
        if (watches.size() == 1) {
            watches.add(stored.znodes().watch(ScheduleState.PATH, this::readSoon));
        }
        readSoon();
    }

    private void readSoon() {
        if (!isReadDue.getAndSet(true)) {
            try {
                reader.execute(this::read);
            } catch (RejectedExecutionException e) {
                LOG.debug("Closed, so the ages of backups are not read", e);
            }
        }
    }

    private void read() {
        isReadDue.set(false);
        try {
            manualAtMs = history.lastGoodAtMs();
            diary = stored.read();
        } catch (RetriableException e) {
            LOG.debug("The ages of backups stay as they were read last: {}", e.getMessage());
        } catch (CorruptionException e) {
            LOG.error("The ages of backups cannot be read", e);
        }
    }

    @Override
    public void close() {
        watches.forEach(Watch::close);
        reader.close();
    }
}
