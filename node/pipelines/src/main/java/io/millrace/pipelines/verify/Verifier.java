package io.millrace.pipelines.verify;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Watch;
import io.millrace.database.resource.QueryResources;
import io.millrace.pipelines.mirror.MirrorNode;
import io.millrace.pipelines.source.SourceAddress;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps this node's copy of the verifications current, and runs those that are due while the node has the lease. The thread {@code mirror-verifier} owns it,
 * and starts a thread for each verification.
 */
public final class Verifier implements Loop.Step {

    private static final Logger LOG = LoggerFactory.getLogger(Verifier.class);
    private static final String LEASE = "mirror-verification";
    private static final Duration INTERVAL = Duration.ofMillis(250);
    /** Requests and verdicts are announced. These intervals are for a lost notice, and for the progress that {@code system.mirrors} shows. */
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    /** They take turns at their source. Most of them wait for a proof, which the tables of a database can do together. */
    private static final int MOST_TASKS = 32;
    private static final int MOST_UNASKED_TASKS = 4;

    private record Run(Task task, Allowance allowance, boolean isRequested) {}

    /** A mirror with what is needed to schedule it, worked out once for each catalog. */
    private record Scheduled(SourcedMirror mirror, String occasion, boolean isChanging, boolean asks) {}

    private final MirrorNode node;
    private final Verifications verifications;
    private final QueryResources resources;
    private final Map<SourceAddress, SharedSource> sources = new ConcurrentHashMap<>();
    private final AtomicBoolean isAnnounced = new AtomicBoolean();
    /** The mirrors whose task has failed, each with the end of its pause. */
    private final Map<UUID, Deadline> pauses = new ConcurrentHashMap<>();
    private final Map<UUID, Run> running = new HashMap<>();
    private Catalog catalog = Catalog.EMPTY;
    private volatile List<Scheduled> mirrors = List.of();
    private @Nullable Watch watch;
    private Deadline nextRefresh;

    private Verifier(MirrorNode node, Verifications verifications, QueryResources resources) {
        this.node = node;
        this.verifications = verifications;
        this.resources = resources;
        this.nextRefresh = Deadline.after(node.context().ticker(), Duration.ZERO);
    }

    public static Loop start(MirrorNode node, Verifications verifications, QueryResources resources, Meters meters) {
        Verifier verifier = new Verifier(node, verifications, resources);
        verifier.gauge(meters, "millrace_mirror_last_equal_seconds",
                "When a mirror was last found equal to its source, as Unix time; 0 if never.",
                verification -> verification.lastEqualMs() / 1000.0);
        verifier.gauge(meters, "millrace_mirror_differs", "1 if a mirror is known to differ from its source.",
                verification -> verification.differing().isPresent() ? 1 : 0);
        return node.context()
                .loops()
                .create(LoopSpec.of("mirror-verifier", "comparing mirrors with their sources", OnFailure.RETRY,
                        INTERVAL), verifier)
                .start();
    }

    private void gauge(Meters meters, String name, String help, ToDoubleFunction<Verification> value) {
        meters.gauges(name, help,
                to -> mirrors.stream()
                        .map(Scheduled::mirror)
                        .forEach(mirror -> to.value(value.applyAsDouble(verifications.recent(mirror.id())),
                                "database", mirror.tables().target().database(), "table",
                                mirror.tables().target().name().name())));
    }

    @Override
    public void run(Loop loop) {
        readCatalog();
        boolean hasEnded = running.values().removeIf(run -> !run.task().isAlive());
        sources.values().forEach(source -> source.release(true));
        if (node.services().storage().rescue().isOn()
                || (mirrors.isEmpty() && verifications.recentTables().isEmpty())) {
            running.values().forEach(Verifier::stop);
            loop.releaseLease();
            return;
        }
        if (watch == null) {
            watch = verifications.watch(() -> {
                isAnnounced.set(true);
                loop.wake();
            });
        }
        if (isAnnounced.getAndSet(false) || hasEnded || nextRefresh.isPassed()) {
            // If this fails, the next step must not start a task from an old copy.
            nextRefresh = Deadline.after(node.context().ticker(), Duration.ZERO);
            verifications.refresh();
            boolean isAnyRunning = mirrors.stream()
                    .anyMatch(each -> verifications.recent(each.mirror().id()).running().isPresent());
            nextRefresh = Deadline.after(node.context().ticker(),
                    isAnyRunning || !running.isEmpty() ? PROGRESS_INTERVAL : REFRESH_INTERVAL);
        }
        if (loop.holdsLease(() -> new Leases(node.context().znodes(), node.context().ephemerals()).contend(LEASE,
                node.services().storage().nodeName()))) {
            startTasks();
            removeUnused();
        } else {
            running.values().forEach(Verifier::stop);
        }
    }

    private void readCatalog() {
        Catalog now = node.catalog().get();
        if (now.ddlIndex() != catalog.ddlIndex()) {
            mirrors = SourcedMirror.all(now)
                    .stream()
                    .map(mirror -> new Scheduled(mirror, mirror.occasion(), mirror.state().hasWork(),
                            mirror.state().question() != null))
                    .toList();
            catalog = now;
        }
    }

    private void startTasks() {
        long nowMs = node.context().links().clock().millis();
        pauses.values().removeIf(Deadline::isPassed);
        for (Scheduled each : mirrors) {
            Verification verification = verifications.recent(each.mirror().id());
            Run run = running.get(each.mirror().id());
            if (run != null && verification.isRequested() && !run.isRequested()) {
                stop(run);
            }
            // A question holds the mirror up, and takes only a look at the catalog.
            boolean hasRoom = running.size() < MOST_TASKS && (verification.isRequested() || each.asks()
                    || (!each.isChanging() && running.values()
                            .stream()
                            .filter(other -> !other.isRequested())
                            .count() < MOST_UNASKED_TASKS));
            if (run == null && hasRoom && !pauses.containsKey(each.mirror().id())
                    && verification.isDue(each.occasion(), each.mirror().settings().interval(), nowMs)) {
                Allowance allowance = resources
                        .newContext(Principal.NODE,
                                node.services().contexts().get().settings().with(QuerySettings.MAX_EXECUTION_TIME, "0"))
                        .build()
                        .allowance();
                running.put(each.mirror().id(),
                        new Run(node.context()
                                .threads()
                                .start("verify-" + each.mirror().id(), () -> verify(each.mirror(), allowance)),
                                allowance, verification.isRequested()));
            }
        }
    }

    private void verify(SourcedMirror mirror, Allowance allowance) {
        try (allowance) {
            try {
                new TableVerification(node, verifications,
                        address -> sources.computeIfAbsent(address,
                                _ -> new SharedSource(address, node.context().ticker())),
                        mirror, allowance).run();
            } catch (RuntimeException e) {
                if (!allowance.isCancelled()) {
                    pauses.put(mirror.id(), Deadline.after(node.context().ticker(), AFTER_FAILURE));
                    LOG.atLevel(e instanceof RetriableException || e instanceof StoredRun.TakenOver ? Level.DEBUG
                            : Level.WARN)
                            .setCause(e)
                            .log("The verification of mirror {} was interrupted, and will go on",
                                    mirror.tables().target().name());
                }
            }
        }
    }

    /** A mirror that has lost its source loses its verdict too. A detached one keeps it. */
    private void removeUnused() {
        Set<UUID> unused = new HashSet<>(verifications.recentTables());
        mirrors.forEach(each -> unused.remove(each.mirror().id()));
        unused.removeIf(queue -> running.containsKey(queue)
                || catalog.byUuid(queue).filter(TableEntry::isDetached).isPresent());
        if (!unused.isEmpty() && node.currentCatalog().require().ddlIndex() == catalog.ddlIndex()) {
            isAnnounced.set(true);
            unused.forEach(verifications::remove);
        }
    }

    private static void stop(Run run) {
        run.allowance().cancel();
    }

    @Override
    public void end() {
        try (Watch _ = watch) {
            running.values().forEach(Verifier::stop);
            running.values().forEach(run -> run.task().interrupt());
            Deadline deadline = Deadline.after(node.context().ticker(), STOP_TIMEOUT);
            for (Run run : running.values()) {
                var _ = run.task().join(Duration.ofNanos(Math.max(1, deadline.remainingNs())));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            sources.values().forEach(source -> source.release(false));
        }
    }
}
