package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.RecentLevel;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.session.QueryService;
import io.millrace.database.table.Consumption;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's background work for all mirrors, which are copies of source tables: adapting them to schema changes, TRUNCATEs and
 * snapshots of their sources, and creating a mirror for each new topic of a mirrored database. The thread {@code mirrors} looks for Kafka
 * tables that have work, and starts a thread for each.
 */
public final class Mirrors {
    private static final Logger LOG = LoggerFactory.getLogger(Mirrors.class);
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(3);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
    /**
     * The pause between two checks of a mirror that has stopped at a message, and waits for the user to answer a question about a schema
     * change. It is long, because until the answer comes only a seek past the message can change anything.
     */
    private static final Duration WITH_QUESTION = Duration.ofSeconds(20);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_TASKS = 16;

    /**
     * An error that has kept this node from its work on a mirror. {@code system.mirrors} shows it.
     *
     * @param table the UUID of the Kafka table whose work has failed
     * @param topic the topic of a mirrored database whose tables could not be created; empty for other errors
     */
    public record Problem(String table, String topic, String text) {}

    /**
     * The Kafka tables of mirrors that need background work even if no consumer is stopped at a message, as computed from one version of
     * the table definitions. Such work is looking for new topics, finishing a schema change, or checking an open question to the user.
     *
     * @param pauses by the table's UUID, the pause between two attempts
    * @param withoutNotes the Kafka tables that get their notes when no node has release 0.4 any more
    */
    private record PendingWork(Catalog catalog, Map<UUID, Duration> pauses, List<UUID> withoutNotes) {}

    private final Supplier<Catalog> catalog;
    private final LiveTables tables;
    private final TableServices services;
    private final Map<UUID, List<Problem>> problems = new ConcurrentHashMap<>();
    /** The problems that this node's last turn has found. They outlast another node's turn, so that each is logged only once. */
    private final Map<UUID, List<Problem>> logged = new ConcurrentHashMap<>();
    /** The running task of each Kafka table. Only the thread {@code mirrors} uses this field and the next two. */
    private final Map<UUID, Task> running = new HashMap<>();
    private final Map<UUID, Deadline> nextAttempts = new HashMap<>();
    private PendingWork pending = new PendingWork(Catalog.EMPTY, Map.of(), List.of());
    private volatile @Nullable MirrorNode node;

    public Mirrors(Supplier<Catalog> catalog, LiveTables tables, TableServices services) {
        this.catalog = catalog;
        this.tables = tables;
        this.services = services;
    }

    public Loop start(QueryService statements) {
        MirrorNode started = new MirrorNode(catalog, tables, services, statements);
        node = started;
        RecentLevel level = new RecentLevel(new ClusterLevel(started.context().znodes()), started.context().ticker());
        return started.context()
                .loops()
                .create(LoopSpec.of("mirrors", "following the sources of mirrors", OnFailure.RETRY, INTERVAL),
                        new Loop.Step() {
                            @Override
                            public void run(Loop loop) {
                                startTasks(started, level);
                            }

                            @Override
                            public void end() {
                                stopTasks();
                            }
                        })
                .start();
    }

    /**
     * Returns the services that mirrors use.
     *
     * @throws UserException UNFINISHED (341) if the node is still starting, and {@link #start} has not been called
     */
    public MirrorNode node() {
        MirrorNode started = node;
        if (started == null) {
            throw new UserException(ErrorCode.UNFINISHED,
                    "Mirrors can be created and changed when this node has started");
        }
        return started;
    }

    public List<Problem> problems() {
        return problems.values().stream().flatMap(List::stream).toList();
    }

    private void startTasks(MirrorNode started, RecentLevel level) {
        Map<UUID, Duration> wanted = new HashMap<>(pendingNow());
        if (!pending.withoutNotes().isEmpty() && level.isCurrent()) {
            pending.withoutNotes().forEach(table -> wanted.putIfAbsent(table, DISCOVERY_INTERVAL));
        }
        for (Consumption.Consumed each : tables.consumption().consumed()) {
            if (MirrorTables.isQueue(each.table()) && each.consumers()
                    .stream()
                    .flatMap(consumer -> consumer.assignments().stream())
                    .anyMatch(partition -> partition.phase() == PartitionPhase.DECODER_UNAVAILABLE)) {
                wanted.putIfAbsent(each.table().uuid(), INTERVAL);
            }
        }
        running.values().removeIf(task -> !task.isAlive());
        nextAttempts.values().removeIf(Deadline::isPassed);
        Predicate<UUID> isIdle = table -> !wanted.containsKey(table) && !nextAttempts.containsKey(table)
                && !running.containsKey(table);
        problems.keySet().removeIf(isIdle);
        logged.keySet().removeIf(isIdle);
        if (services.storage().rescue().isOn()) {
            return;
        }
        wanted.forEach((table, pause) -> {
            if (running.size() < MAX_TASKS && !running.containsKey(table) && !nextAttempts.containsKey(table)) {
                nextAttempts.put(table, Deadline.after(started.context().ticker(),
                        problems.containsKey(table) && pause.compareTo(AFTER_FAILURE) < 0 ? AFTER_FAILURE : pause));
                running.put(table,
                        started.context().threads().startLight("mirror-" + table, () -> work(started, table)));
            }
        });
    }

    /**
     * Returns the Kafka tables of mirrors that need background work even if no consumer is stopped at a message, such as looking for new
     * topics or finishing a schema change. Each comes with the pause between two attempts. The result is computed again only when the
     * catalog has changed.
     */
    private Map<UUID, Duration> pendingNow() {
        Catalog now = catalog.get();
        if (now.ddlIndex() != pending.catalog().ddlIndex()) {
            Map<UUID, Duration> pauses = new HashMap<>();
            now.tables()
                    .filter(table -> !table.isDetached())
                    .forEach(table -> pauseOf(table, now).ifPresent(pause -> pauses.put(table.uuid(), pause)));
            // A table whose pause has changed is tried at once, because the user's answer that it waited for may have come.
            nextAttempts.keySet().removeIf(table -> !Objects.equals(pauses.get(table), pending.pauses().get(table)));
            pending = new PendingWork(now, pauses,
                    now.tables()
                            .filter(table -> !table.isDetached() && lacksNotes(table))
                            .map(TableEntry::uuid)
                            .toList());
        }
        return pending.pauses();
    }

    private static boolean lacksNotes(TableEntry table) {
        try {
            return MirrorTables.isQueue(table) && MirrorTables.historyOf(table).notes() == null;
        } catch (UserException _) {
            return true; // the history cannot be parsed, which the table's task will report
        }
    }

    private static Optional<Duration> pauseOf(TableEntry table, Catalog catalog) {
        if (MirrorTables.statusViewOf(table, catalog).isPresent()) {
            return Optional.of(DISCOVERY_INTERVAL);
        }
        try {
            MirrorState state = MirrorState.of(table);
            return state.question() != null ? Optional.of(WITH_QUESTION)
                    : Optional.of(INTERVAL)
                            .filter(_ -> state.hasWork() || hasSnapshotEnded(table, state, catalog));
        } catch (UserException _) {
            return Optional.of(AFTER_FAILURE); // the state cannot be parsed, which the table's task will report
        }
    }

    private static boolean hasSnapshotEnded(TableEntry table, MirrorState state, Catalog catalog) {
        return (state.snapshot() == MirrorState.Snapshot.RUNNING || state.snapshot() == MirrorState.Snapshot.MISSED)
                && MirrorTables.of(table, catalog)
                        .filter(mirror -> Snapshots.endOfOthers(mirror, catalog).isPresent())
                        .isPresent();
    }

    private void work(MirrorNode started, UUID table) {
        List<Problem> found = new ArrayList<>();
        try {
            boolean hasRun = started.withLease(table, () -> {
                Catalog now = catalog.get();
                now.byUuid(table)
                        .ifPresent(entry -> MirrorTables.statusViewOf(entry, now)
                                .ifPresentOrElse(
                                        status -> new TopicDiscovery(started, entry, status).run()
                                                .forEach((topic, text) -> found
                                                        .add(new Problem(table.toString(), topic, text))),
                                        () -> new Follower(started, MirrorTables.require(entry, now)).follow()));
            });
            if (!hasRun) {
                problems.remove(table); // the holder of the lease reports them
                return;
            }
        } catch (RuntimeException e) {
            if (!(e instanceof UserException || e instanceof RetriableException)) {
                LOG.debug("A mirror's task has failed", e);
            }
            found.add(new Problem(table.toString(), "",
                    e instanceof UserException user ? user.describe() : e.toString()));
        }
        problems.compute(table, (_, _) -> found.isEmpty() ? null : List.copyOf(found));
        List<Problem> before = Objects.requireNonNullElse(logged.put(table, List.copyOf(found)), List.of());
        found.stream()
                .filter(problem -> !before.contains(problem) && !Thread.currentThread().isInterrupted())
                .forEach(problem -> LOG.warn("The mirror of {} waits, and will try again: {}", problem.topic().isEmpty()
                        ? catalog.get().byUuid(table).map(entry -> entry.name().toString()).orElse("a dropped table")
                        : "topic " + problem.topic(), problem.text()));
    }

    private void stopTasks() {
        running.values().forEach(Task::interrupt);
        Deadline deadline = Deadline.after(services.storage().ticker(), STOP_TIMEOUT);
        try {
            for (Task task : running.values()) {
                var _ = task.join(Duration.ofNanos(Math.max(1, deadline.remainingNs())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
