package io.millrace.database.refresh;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.system.RefreshStatus;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The refreshable views of this node, each with a virtual thread. Any thread. */
public final class Refreshes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Refreshes.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final RefreshServices shared;
    private final Map<UUID, RefreshTask> tasks = new ConcurrentHashMap<>();
    // Guarded by this.
    private final List<Loop> loops = new ArrayList<>();
    private boolean isClosed;

    public Refreshes(LiveTables tables, TableServices services, CurrentCatalog catalog, QueryResources resources,
            Meters meters, Supplier<Optional<IncrementalRounds>> rounds) {
        this.shared = RefreshServices.of(tables, services, catalog, resources, meters, rounds);
        tables.kafkaWaits()
                .waitForViewsBy((view, deadline, statement) -> commands().awaitRound(view, deadline, statement));
        meters.gauges("millrace_view_delay_seconds",
                "How long ago the last committed round of an incremental view began.",
                ofRounds(status -> status.delayMs(shared.nowMs()) / 1000.0));
        meters.gauges("millrace_view_round_seconds",
                "The time that the rounds of an incremental view have taken, on all nodes.",
                ofRounds(status -> status.round().totals().durationMs() / 1000.0));
        meters.gauges("millrace_view_full_computations",
                "Rounds of an incremental view that have run its whole query, on all nodes.",
                ofRounds(status -> (double) status.round().totals().fullComputations()));
        meters.gauge("ClickHouseMetrics_RefreshableViews", "Refreshable views.", tasks::size);
        meters.gauge("ClickHouseMetrics_RefreshingViews", "Refreshes that run on this node.",
                () -> (double) all().stream().filter(RefreshTask::isBusy).count());
        meters.gauges("millrace_view_refresh_failing", "1 if the last attempt to refresh the view failed, on any node.",
                to -> all().stream()
                        .map(RefreshTask::status)
                        .forEach(status -> to.value(
                                status.error().isEmpty() || status.error().equals(RefreshTask.CANCELLED) ? 0 : 1,
                                "database", status.view().database(), "table", status.view().name().name())));
    }

    private Meters.Series ofRounds(ToDoubleFunction<RefreshStatus> value) {
        return to -> all().stream()
                .map(RefreshTask::status)
                .filter(RefreshStatus::hasRounds)
                .forEach(status -> to.value(value.applyAsDouble(status), "database", status.view().database(), "table",
                        status.view().name().name()));
    }

    /** Starts and ends tasks, once the catalog's tables are open. Never waits. */
    public synchronized void follow(Catalog catalog) {
        if (isClosed) {
            return;
        }
        Set<UUID> gone = new HashSet<>(tasks.keySet());
        catalog.tables().filter(table -> table.refresh().isPresent() && !table.isDetached()).forEach(view -> {
            gone.remove(view.uuid());
            tasks.computeIfAbsent(view.uuid(), _ -> start(view, catalog)).follow(view, catalog);
        });
        gone.forEach(view -> Objects.requireNonNull(tasks.remove(view)).close(true));
        loops.removeIf(loop -> !loop.isAlive());
    }

    private RefreshTask start(TableEntry view, Catalog catalog) {
        RefreshTask task = new RefreshTask(shared, view, catalog);
        loops.add(task.loop().start());
        return task;
    }

    /** Deletes the states of dropped views. */
    public void sweep() {
        RefreshZnode.sweep(shared.node(), shared.catalog());
    }

    /** The statuses as they were last read; does not ask ZooKeeper. */
    public List<RefreshStatus> statuses() {
        for (RefreshTask task : all()) {
            try {
                if (shared.node().znodes().sessionState().isConnected()) {
                    task.read();
                }
            } catch (RetriableException | UnknownOutcomeException | CorruptionException e) {
                LOG.debug("The state of {} cannot be read: {}", task.entry().name(), e.getMessage());
            }
        }
        return all().stream()
                .map(RefreshTask::status)
                .sorted(Comparator.comparing(status -> status.view().name().toString()))
                .toList();
    }

    /** The views that are being refreshed on this node. */
    public List<String> busyViews() {
        return all().stream().filter(RefreshTask::isBusy).map(task -> task.entry().name().toString()).sorted().toList();
    }

    public RefreshCommands commands() {
        return new RefreshCommands(shared, this::all);
    }

    private List<RefreshTask> all() {
        return List.copyOf(tasks.values());
    }

    @Override
    public void close() {
        List<Loop> running;
        synchronized (this) {
            isClosed = true;
            running = List.copyOf(loops);
        }
        all().forEach(task -> task.close(false));
        Deadline deadline = Deadline.after(shared.node().ticker(), STOP_TIMEOUT);
        running.forEach(loop -> loop.stop(Duration.ofNanos(Math.max(1, deadline.remainingNs()))));
    }
}
