package io.millrace.jobs.runner;

import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.znode.Versioned;
import io.millrace.jobs.state.Job;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps a thread with a {@link JobRunner} for each job that this node takes part in. Thread-safe. */
public final class JobRunners implements AutoCloseable {
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(10);

    private final JobServices services;
    private volatile Catalog openedCatalog = Catalog.EMPTY;
    // The lock of this object guards the next three fields.
    private final Map<UUID, Loop> loops = new HashMap<>();
    private @Nullable Loop search;
    /**
     * The service by which jobs write to the DDL log. It is null before {@code start} and after {@code close}, and no job's thread is
     * started then.
     */
    private @Nullable DdlService ddl;

    public JobRunners(JobServices services) {
        this.services = services;
    }

    /** Returns the newest catalog whose tables are open on this node. */
    public Catalog openedCatalog() {
        return openedCatalog;
    }

    /**
     * Starts a runner for each job in the catalog. It also looks once in ZooKeeper for jobs whose views or tables were dropped while this
     * node was down, since those still have to be ended.
     */
    public synchronized void start(DdlService statements) {
        ddl = statements;
        follow(openedCatalog);
        search = services.node()
                .loops()
                .create(LoopSpec.of("jobs", "looking for cancelled jobs", OnFailure.RETRY, SEARCH_INTERVAL)
                        .startingAtOnce()
                        .light(), loop -> {
                            services.znodes()
                                    .readAll()
                                    .stream()
                                    .map(Versioned::value)
                                    .filter(Job::isOpen)
                                    .forEach(job -> join(job.id()));
                            loop.signalStop();
                        })
                .start();
    }

    /**
     * Wakes all runners, and starts one for each new job of the catalog. Call it once the tables of that catalog are open. It never waits.
     */
    public synchronized void follow(Catalog catalog) {
        openedCatalog = catalog;
        loops.values().forEach(Loop::wake);
        catalog.tables().filter(TableEntry::isFilling).forEach(view -> join(view.uuid()));
        catalog.jobs().forEach(job -> join(job.id()));
    }

    /**
     * Makes this node take part in a job, unless it does already. That works even if the job's view or hidden tables are gone from the
     * catalog.
     */
    public synchronized void join(UUID job) {
        DdlService statements = ddl;
        if (statements != null) {
            loops.values().removeIf(Loop::isStopping);
            loops.computeIfAbsent(job, _ -> services.node()
                    .loops()
                    .create(LoopSpec
                            .of("job-" + job, "POPULATE, REBUILD or REPROCESS", OnFailure.RETRY, JobRunner.INTERVAL)
                            .startingAtOnce(),
                            new JobRunner(services, statements, job, this::openedCatalog, this::isClosed))
                    .start());
        }
    }

    private synchronized boolean isClosed() {
        return ddl == null;
    }

    @Override
    public void close() {
        List<Loop> running;
        synchronized (this) {
            ddl = null;
            running = Stream.concat(loops.values().stream(), Stream.ofNullable(search)).toList();
        }
        running.forEach(Loop::signalStop);
        running.forEach(Loop::close);
    }
}
