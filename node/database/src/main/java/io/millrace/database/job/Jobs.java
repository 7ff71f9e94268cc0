package io.millrace.database.job;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.system.RowTable;
import io.millrace.database.table.LiveTables;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The jobs that this node takes part in, each with a thread. Any thread. */
public final class Jobs implements AutoCloseable {
    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(10);

    private final JobServices shared;
    private volatile Catalog followed = Catalog.EMPTY;
    private volatile Map<QualifiedName, TableEntry> incomplete = Map.of();
    // Guarded by this.
    private final Map<UUID, Loop> loops = new HashMap<>();
    private @Nullable Loop search;
    /** Null before the start and after the close. */
    private @Nullable DdlService ddl;

    public Jobs(LiveTables tables, CurrentCatalog catalog, QueryResources resources) {
        ReplicaContext node = tables.services().storage().context();
        this.shared = new JobServices(tables, catalog, resources,
                new JobZnodes(node.znodes(), node.fence()));
    }

    /** Also looks once for jobs whose views or tables were dropped while this node was down. */
    public synchronized void start(DdlService statements) {
        ddl = statements;
        follow(followed);
        search = shared.node()
                .loops()
                .create(LoopSpec.of("jobs", "looking for cancelled jobs", OnFailure.RETRY, SEARCH_INTERVAL)
                        .startingAtOnce()
                        .light(), loop -> {
                            shared.znodes()
                                    .readAll()
                                    .stream()
                                    .map(Versioned::value)
                                    .filter(Job::isOpen)
                                    .forEach(job -> join(job.id()));
                            loop.signalStop();
                        })
                .start();
    }

    /** Call it once the catalog's tables are open. Never waits. */
    public synchronized void follow(Catalog catalog) {
        followed = catalog;
        incomplete = FillingViews.incomplete(catalog);
        loops.values().forEach(Loop::wake);
        catalog.tables().filter(TableEntry::isFilling).forEach(view -> join(view.uuid()));
        catalog.jobs().forEach(job -> join(job.id()));
    }

    private synchronized void join(UUID job) {
        DdlService statements = ddl;
        if (statements != null) {
            loops.values().removeIf(Loop::isStopping);
            loops.computeIfAbsent(job, _ -> shared.node()
                    .loops()
                    .create(LoopSpec
                            .of("job-" + job, "POPULATE, REBUILD or REPROCESS", OnFailure.RETRY, JobTask.INTERVAL)
                            .startingAtOnce(),
                            new JobTask(shared, statements, job, () -> followed, this::isClosed))
                    .start());
        }
    }

    private synchronized boolean isClosed() {
        return ddl == null;
    }

    /** @param inexact runs the POPULATE that no job can do */
    public StatementTask<DdlStatement.CreateMaterializedView> populate(LoggedDdl logged,
            StatementTask<DdlStatement.CreateMaterializedView> inexact) {
        return new PopulateByJob(shared, logged, this::join, inexact);
    }

    /** Before the tasks that change rows, and before that of EXPLAIN. */
    public void addStatements(StatementTasks tasks, LoggedDdl logged) {
        ShadowStatements statements = new ShadowStatements(shared, logged, this::join);
        tasks.add(DdlStatement.class, new JobRefusals(shared.catalog().applied()));
        tasks.add(JobStatement.class, statements);
        tasks.add(Statement.Explain.class,
                new JobExplanation(shared, statements, new PopulateByJob(shared, logged, this::join, logged::run)));
    }

    /** A SELECT that also says which of its tables still lack rows. */
    public StatementTask<Statement.SelectStatement> withNotices(StatementTask<Statement.SelectStatement> select) {
        return (statement, call) -> {
            Map<QualifiedName, TableEntry> lacking = incomplete;
            QueryResult rows = select.run(statement, call);
            if (!lacking.isEmpty()) {
                call.context()
                        .usage()
                        .tables()
                        .stream()
                        .filter(name -> ForwardingTables.of(name, followed).stream().anyMatch(lacking::containsKey))
                        .limit(1)
                        .forEach(name -> call.context()
                                .notice("The answer is incomplete: " + name
                                        + " is still being populated. See system.jobs."));
            }
            return rows;
        };
    }

    public RowTable table() {
        return JobTable.of(shared, () -> followed);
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
