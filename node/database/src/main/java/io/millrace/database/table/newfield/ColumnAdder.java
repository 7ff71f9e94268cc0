package io.millrace.database.table.newfield;

import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps in {@code package-info}, for one table at a time on a thread of its own. Any thread. */
public final class ColumnAdder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ColumnAdder.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final String STOPPING = "This node is stopping, and adds no columns";

    private final TableServices services;
    private final Supplier<Catalog> catalogs;
    private final Function<TableEntry, TableEngine> engines;
    private final QueryService statements;
    private final Leases leases;
    private final BooleanSupplier isAtEndOfLog;
    /** The latest job of each table, until a caller has seen its outcome. Guarded by this. */
    private final Map<UUID, FutureTask<Void>> jobs = new HashMap<>();
    private boolean isClosed;

    /** @param isAtEndOfLog asks ZooKeeper whether the tables have followed the whole DDL log */
    ColumnAdder(TableServices services, Supplier<Catalog> catalogs, Function<TableEntry, TableEngine> engines,
            QueryService statements, Leases leases,
            BooleanSupplier isAtEndOfLog) {
        this.services = services;
        this.catalogs = catalogs;
        this.engines = engines;
        this.statements = statements;
        this.leases = leases;
        this.isAtEndOfLog = isAtEndOfLog;
    }

    /**
     * Begins to add the columns, unless some are being added to this table, and waits for a while. The caller finds out from the catalog
     * what has come of it.
     *
     * @throws RuntimeException why the columns could not be added
     */
    void add(TableEntry source, int limit, List<UnknownField> fields, Duration wait) {
        FutureTask<Void> job = jobOf(source, limit, fields);
        try {
            job.get(wait.toNanos(), TimeUnit.NANOSECONDS);
            forget(source, job);
        } catch (TimeoutException e) {
            LOG.debug("Columns are still being added to {}", source.name());
        } catch (ExecutionException e) {
            forget(source, job);
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (CancellationException e) {
            throw new UserException(ErrorCode.ABORTED, STOPPING, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UserException(ErrorCode.ABORTED, "The wait for new columns was interrupted", e);
        }
    }

    private synchronized FutureTask<Void> jobOf(TableEntry source, int limit, List<UnknownField> fields) {
        if (isClosed) {
            throw new UserException(ErrorCode.ABORTED, STOPPING);
        }
        jobs.values().removeIf(job -> job.state() == Future.State.SUCCESS);
        return jobs.computeIfAbsent(source.uuid(), _ -> {
            FutureTask<Void> job = new FutureTask<>(() -> run(source, limit, fields), null);
            Thread.ofVirtual().name("new-columns-" + source.name()).start(job);
            return job;
        });
    }

    private synchronized void forget(TableEntry source, FutureTask<Void> job) {
        jobs.remove(source.uuid(), job);
    }

    private void run(TableEntry source, int limit, List<UnknownField> fields) {
        // step 1
        try (Hold lease = leases.contend("new-columns-" + source.uuid(), services.storage().nodeName())) {
            await(() -> lease.state() == HoldState.HELD || !isCurrent(source, catalogs.get()),
                    "another node is adding some");
            await(isAtEndOfLog, "this node has not applied the whole DDL log");
            boolean isDone = false;
            while (!isDone) {
                isDone = !alterNext(source, limit, fields);
            }
        } catch (RetriableException e) {
            // On a retriable error a consumer would keep its block, and so block the ALTER of the node that succeeds.
            throw new UserException(ErrorCode.UNFINISHED,
                    "New columns cannot be added to " + source.name() + " now: " + e.getMessage(), e);
        }
    }

    private void await(BooleanSupplier condition, String otherwise) {
        Deadline deadline = Deadline.after(services.storage().ticker(), TIMEOUT);
        if (!Retry.every(PAUSE).await(deadline, condition, () -> {})) {
            throw new RetriableException(otherwise);
        }
    }

    /** If not, the fields were found with other columns or settings than the table has now. */
    static boolean isCurrent(TableEntry source, Catalog catalog) {
        return catalog.attached(source.name()).filter(source::equals).isPresent();
    }

    /** Steps 2 and 3. False if nothing is left to do. */
    private boolean alterNext(TableEntry source, int limit, List<UnknownField> fields) {
        Catalog catalog = catalogs.get();
        if (!isCurrent(source, catalog)) {
            return false;
        }
        ColumnPath way = new ColumnPath(catalog, source);
        Map<String, String> columns = new FieldAdmission(way, limit, engines).admit(fields);
        List<ColumnPath.Stop> lacking = way.stops()
                .stream()
                .filter(stop -> lacks(stop.table(), columns.keySet()))
                .toList();
        if (lacking.isEmpty()) {
            return false;
        }
        requireOpen(way, services.server().definers());
        ColumnPath.Stop stop = lacking.getFirst();
        Failpoints failpoints = services.storage().context().failpoints();
        boolean isSource = stop.table().equals(source);
        if (!isSource) {
            failpoints.reach(NewColumnFailpoints.BEFORE_TARGET);
        }
        alter(stop, columns);
        failpoints.reach(isSource ? NewColumnFailpoints.AFTER_SOURCE : NewColumnFailpoints.AFTER_TARGET);
        return true;
    }

    private static boolean lacks(TableEntry table, Set<String> columns) {
        return columns.stream().anyMatch(name -> table.column(name).isEmpty());
    }

    /**
     * Each definer on the path to a table needs the right on it. Else a view behind its target would alter a table for it.
     *
     * @throws UserException why columns cannot take this path now
     */
    static void requireOpen(ColumnPath way, Definers definers) {
        way.obstacle().ifPresent(why -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, why);
        });
        for (ColumnPath.Stop stop : way.stops()) {
            for (TableEntry view : stop.views()) {
                Principal definer = definers.of(view);
                if (!stop.isInnerTableOf(view) && !definer.may(stop.need())) {
                    throw new UserException(ErrorCode.ACCESS_DENIED,
                            "New columns cannot be added through view " + view.name()
                                    + ": its definer " + definer.user() + " needs the grant " + stop.need().text());
                }
            }
        }
    }

    /** As any statement, so that it is checked and audited as one. */
    private void alter(ColumnPath.Stop stop, Map<String, String> columns) {
        TableEntry view = stop.views().getLast();
        Principal author = stop.isInnerTableOf(view) ? Principal.NODE : services.server().definers().of(view);
        List<AlterAction> actions = new ArrayList<>();
        columns.forEach(
                (name, type) -> actions.add(new AlterAction.AddColumn(true, new DdlStatement.ColumnDefinition(name,
                        SqlParser.parseType(type), null, null, null, FieldAdmission.COMMENT, List.of(), null), null)));
        QualifiedName table = stop.table().name();
        String text = SqlText.format(new DdlStatement.AlterTable(table, null, actions));
        statements.execute(new QueryRequest(UUID.randomUUID().toString(), new Session(stop.table().database()), author,
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), SettingValues.DEFAULTS, Map.of()))
                .close();
        if (catalogs.get().attached(table).filter(now -> lacks(now, columns.keySet())).isPresent()) {
            throw new RetriableException(table + " lacks some of " + columns.keySet() + " after they were added");
        }
        LOG.info("Added columns to {} for new fields of Kafka messages: {}", table, columns);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        jobs.values().forEach(job -> job.cancel(true));
    }
}
