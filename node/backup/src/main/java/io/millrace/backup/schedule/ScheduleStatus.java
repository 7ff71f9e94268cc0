package io.millrace.backup.schedule;

import io.millrace.backup.operation.OperationHistory;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Worker;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.coordination.znode.Watch;
import io.millrace.storage.replica.ReplicaContext;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ages of the last good backups and the failure of the schedule, for gauges and warnings. Those must not wait for ZooKeeper, so it
 * keeps what was read last. Any thread.
 */
public final class ScheduleStatus {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleStatus.class);

    private final Supplier<Optional<BackupSchedule>> config;
    private final StoredValue<ScheduleState> stored;
    private final RescueMode rescue;
    private final OperationHistory history;
    private final InstantSource clock;
    private final Worker reader;
    private final AtomicBoolean isReadDue = new AtomicBoolean();
    private final List<Watch> watches = new CopyOnWriteArrayList<>();
    private volatile ScheduleState state = ScheduleState.EMPTY;
    private volatile OptionalLong manualAtMs = OptionalLong.empty();
    /** A failure that only this node knows of. */
    private volatile Optional<String> problem = Optional.empty();

    public ScheduleStatus(Supplier<Optional<BackupSchedule>> config, ReplicaContext node, OperationHistory history,
            Meters meters) {
        this.config = config;
        this.stored = ScheduleState.znode(node.fence());
        this.rescue = node.fence().rescue();
        this.history = history;
        this.clock = node.clock();
        this.reader = new Worker(node.threads(), "backup-ages");
        meters.gauges("millrace_backup_age_seconds",
                "Time since the cluster's last good backup began, by what made it.", to -> {
                    state.lastGood().ifPresent(good -> to.value(ageSeconds(good.atMs()), "made_by", "schedule"));
                    manualAtMs.ifPresent(atMs -> to.value(ageSeconds(atMs), "made_by", "statement"));
                });
        meters.gauge("millrace_backup_schedule_interval_seconds", "Time between two scheduled backups.",
                () -> config.get().map(schedule -> (double) schedule.every().toSeconds()).orElse(Double.NaN));
        meters.gauge("millrace_backup_schedule_failing",
                "1 while the schedule of backups fails; system.warnings says why.",
                () -> config.get().isEmpty() ? Double.NaN : warning().isPresent() ? 1 : 0);
    }

    private double ageSeconds(long atMs) {
        return (double) Math.max(0, clock.millis() - atMs) / 1000;
    }

    /** Why the schedule fails. Empty on a node without one. Does not wait. */
    public Optional<String> warning() {
        return config.get()
                .flatMap(_ -> Optional.of(state.error())
                        .filter(error -> !error.isEmpty())
                        .or(() -> rescue.isOn() ? Optional.of("this node is in rescue mode") : problem));
    }

    /** @param found empty when this node has no failure any more */
    void report(Optional<String> found) {
        problem = found;
    }

    /** From one thread. Harmless to repeat; each call reads again, since a watch can miss a change. */
    void follow() {
        if (watches.isEmpty()) {
            watches.add(history.watch(this::readSoon));
        }
        if (watches.size() == 1) {
            watches.add(stored.watch(this::readSoon));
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
            state = stored.read().orElse(ScheduleState.EMPTY);
        } catch (RetriableException e) {
            LOG.debug("The ages of backups stay as they were read last: {}", e.getMessage());
        } catch (CorruptionException e) {
            LOG.error("The ages of backups cannot be read", e);
        }
    }

    void close() {
        watches.forEach(Watch::close);
        reader.close();
    }
}
