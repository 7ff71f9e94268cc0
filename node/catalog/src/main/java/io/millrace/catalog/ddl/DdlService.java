package io.millrace.catalog.ddl;

import io.millrace.catalog.access.change.AccessChange;
import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.ColumnTypes;
import io.millrace.catalog.definition.Completion;
import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ShadowStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.FaultHandler;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeBehind;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 1, 2 and 4 of DDL, for the node that got the statement. Any thread; a call blocks until all live nodes have answered. */
public final class DdlService {
    private static final Logger LOG = LoggerFactory.getLogger(DdlService.class);
    /** How often to check that the nodes that have not answered are still live. */
    private static final Duration RECHECK = Duration.ofSeconds(1);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    /** The limit for an ALTER that other statements keep overtaking. */
    private static final int MAX_TRIES = 10;
    private static final Duration FREE_TIMEOUT = Duration.ofSeconds(10);

    private final String node;
    private final DdlLog log;
    private final Members members;
    private final ClusterLevel level;
    private final CatalogHolder holder;
    private final TableHost host;
    private final DdlApplier applier;
    private final Ticker ticker;
    private final InstantSource clock;
    private final Supplier<UUID> newTableIds;
    private final FaultHandler faults;
    private final Failpoints failpoints;

    public DdlService(String node, DdlLog log, Members members, ClusterLevel level, CatalogHolder holder,
            TableHost host,
            DdlApplier applier,
            Ticker ticker, InstantSource clock, Supplier<UUID> newTableIds, FaultHandler faults,
            Failpoints failpoints) {
        this.node = node;
        this.log = log;
        this.members = members;
        this.level = level;
        this.holder = holder;
        this.host = host;
        this.applier = applier;
        this.ticker = ticker;
        this.clock = clock;
        this.newTableIds = newTableIds;
        this.faults = faults;
        this.failpoints = failpoints;
    }

    /**
     * Runs a statement on every node.
     *
     * @param database the session's
     * @param columnsOf the columns a query answers, for CREATE … AS SELECT
     * @return the statement as it was logged
     * @throws UserException refused, or failed on some node; TIMEOUT_EXCEEDED (159) when a live node did not answer in time,
     *         though it will apply the statement
     */
    public DdlStatement execute(DdlStatement statement, String database, Duration timeout,
            Function<Query, List<DdlStatement.ColumnDefinition>> columnsOf) {
        return execute(statement, database, timeout, columnsOf, DdlGuard.NONE);
    }

    public DdlStatement execute(DdlStatement statement, String database, Duration timeout,
            Function<Query, List<DdlStatement.ColumnDefinition>> columnsOf, DdlGuard guard) {
        if (NamedCollection.isDoneByConfiguration(statement, host.collections())) {
            return statement;
        }
        for (int tries = 1;; tries++) {
            try {
                return executeOnce(statement, database, timeout, columnsOf, guard);
            } catch (UserException e) {
                if (e.code() != ErrorCode.CANNOT_ASSIGN_ALTER || tries == MAX_TRIES) {
                    throw e;
                }
                LOG.debug("The statement is checked again: {}", e.getMessage());
            }
        }
    }

    /** The same for an access statement. */
    public void execute(AccessChange change, Duration timeout) {
        int formatLevel = requireLevel(change.statement());
        Deadline deadline = Deadline.after(ticker, timeout);
        long index = append(
                AccessEntries.encode(change, UUID.randomUUID().toString(), node).withFormatLevel(formatLevel),
                deadline);
        failpoints.reach(DdlFailpoints.AFTER_APPEND);
        await(index, deadline, timeout, "The statement is logged and every node will run it, but ");
    }

    /** Refuses a statement that does not fit the catalog, or the rows of this node. Logs nothing. */
    public void check(DdlStatement statement, String database,
            Function<Query, List<DdlStatement.ColumnDefinition>> columnsOf, DdlGuard guard) {
        Catalog catalog = holder.catalog();
        CatalogStep step = CatalogMachine.propose(catalog,
                new Completion(catalog, database, newTableIds, types(columnsOf)).complete(statement));
        guard.check().accept(catalog, step);
        host.check(catalog, step);
    }

    private DdlStatement executeOnce(DdlStatement statement, String database, Duration timeout,
            Function<Query, List<DdlStatement.ColumnDefinition>> columnsOf, DdlGuard guard) {
        Catalog catalog = holder.catalog();
        // step 1
        DdlStatement complete = new Completion(catalog, database, newTableIds, types(columnsOf))
                .complete(statement);
        CatalogStep step = CatalogMachine.propose(catalog, complete);
        guard.check().accept(catalog, step);
        Optional<DdlStatement> strict = StrictDates.marked(complete, catalog, step.next(), host.collections());
        if (strict.isPresent()) {
            return executeOnce(strict.get(), database, timeout, columnsOf, guard);
        }
        host.check(catalog, step);
        int formatLevel = requireLevel(complete);
        StatementTerms terms = StatementTerms.of(catalog, complete, step, clock.instant());
        provideDeadLetters(step, timeout);
        // step 2
        Deadline deadline = Deadline.after(ticker, timeout);
        if (!(complete instanceof DdlStatement.Undrop)) {
            free(dropped -> step.effects()
                    .stream()
                    .anyMatch(effect -> effect instanceof CatalogStep.Effect.Appeared(TableEntry table)
                            && host.sharePlace(table, dropped.table())),
                    deadline);
        }
        LoggedStatement entry = entry(complete, terms, formatLevel);
        long index = guard.needsInPlace().test(complete) ? appendInPlace(entry, complete, catalog, guard, deadline)
                : append(entry, deadline);
        failpoints.reach(DdlFailpoints.AFTER_APPEND);
        // step 5
        await(index, deadline, timeout, "The statement is logged and every node will run it, but ");
        return complete;
    }

    /** Creates the dead-letter tables that a step needs, if they would be missing after it. */
    void provideDeadLetters(CatalogStep step, Duration timeout) {
        if (!DeadLetterTables.areIn(step.next()) && host.needsDeadLetters(step)) {
            DeadLetterTables.statements()
                    .filter(each -> !(each instanceof DdlStatement.CreateTable create)
                            || step.next().entry(create.name()).isEmpty())
                    .forEach(create -> execute(create, Catalog.DEFAULT_DATABASE, timeout, _ -> List.of()));
        }
    }

    /**
     * For expressions and types that every node has to read, although they are not in the DDL log.
     *
     * @throws UserException SUPPORT_IS_DISABLED (344) naming the nodes that are behind
     */
    public void requireLevelOf(List<Expression> expressions, List<TypeName> types) {
        requireLevel(List.of(expressions, types));
    }

    /** Returns the format level that a syntax tree needs; all nodes have it. */
    int requireLevel(Object tree) {
        return PreviousRelease.INSTANCE.lacks(tree).map(this::requireLevelFor).orElse(FormatLevel.PREVIOUS);
    }

    /** @throws UserException SUPPORT_IS_DISABLED (344) naming the nodes that are behind */
    public int requireLevelFor(String feature) {
        List<NodeBehind> behind = nodesBehind();
        if (!behind.isEmpty()) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED, NodeBehind.refusal(feature, behind));
        }
        return FormatLevel.CURRENT;
    }

    private List<NodeBehind> nodesBehind() {
        try {
            return level.behind();
        } catch (RetriableException e) {
            throw notRun(e);
        }
    }

    private static UserException notRun(RetriableException e) {
        return new UserException(ErrorCode.KEEPER_EXCEPTION,
                "ZooKeeper cannot be reached, so the statement was not run on any node. It may be sent again. Cause: "
                        + e.getMessage(),
                e);
    }

    /**
     * Logs that a view has its history, directly after this catalog and in one transaction with other operations. Does not wait for nodes.
     *
     * @param name that it gets; see {@link FillingViews#finish}
     * @return false if nothing was written, because another statement came first or one of the operations does not fit
     * @throws UserException the catalog refuses it
     */
    public boolean finishFilling(Catalog checked, TableEntry view, QualifiedName name, List<ZnodeOp> alongside,
            Deadline deadline) {
        DdlStatement statement = new DdlStatement.Rename(List.of(new DdlStatement.RenamePair(false, view.name(), name)),
                null);
        StatementTerms terms = StatementTerms.filling(view);
        var _ = terms.apply(checked, statement);
        return tryInPlace(checked, entry(statement, terms, FormatLevel.PREVIOUS), alongside, deadline);
    }

    /** The same for a step of a job that has shadows. */
    public boolean log(Catalog checked, ShadowStep step, List<ZnodeOp> alongside, Deadline deadline) {
        var _ = step.apply(checked);
        return tryInPlace(checked, ShadowEntries.encode(step, UUID.randomUUID().toString(), node), alongside, deadline);
    }

    private boolean tryInPlace(Catalog checked, LoggedStatement entry, List<ZnodeOp> alongside, Deadline deadline) {
        boolean isLogged = log.appendInPlace(checked.ddlIndex(), entry, alongside, deadline).isPresent();
        applier.wake();
        return isLogged;
    }

    /** Refuses a step after which a table could not run. Logs nothing. */
    public void check(Catalog before, CatalogStep step) {
        host.check(before, step);
    }

    /** Waits until all live nodes have applied what the log has now. The errors of statements are left to their authors. */
    public void awaitAll(Duration timeout) {
        try {
            log.lastIndex()
                    .ifPresent(last -> await(last, Deadline.after(ticker, timeout), timeout,
                            "The statement is done, but "));
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                    "The statement is done, but ZooKeeper does not tell whether all nodes have it: " + e.getMessage(),
                    e);
        } catch (UserException e) {
            if (e.code() == ErrorCode.TIMEOUT_EXCEEDED) {
                throw e;
            }
            LOG.debug("The last statement of the log has failed: {}", e.getMessage());
        }
    }

    /** Has every node delete the dropped tables whose time is over. Does not wait for them; harmless to repeat. */
    public void freeExpired(Instant now) {
        try {
            free(dropped -> dropped.keptUntilMs() <= now.toEpochMilli(), Deadline.after(ticker, FREE_TIMEOUT));
        } catch (UserException e) {
            LOG.info("Deleting dropped tables is postponed: {}", e.getMessage());
        }
    }

    void free(Predicate<DroppedTable> isChosen, Deadline deadline) {
        List<TableEntry> tables = holder.catalog()
                .dropped()
                .stream()
                .filter(isChosen)
                .map(DroppedTable::table)
                .toList();
        if (!tables.isEmpty()) {
            DdlStatement drop = new DdlStatement.Drop(DdlStatement.EntityKind.TABLE, false, true,
                    tables.stream().map(TableEntry::name).toList(), null, true);
            append(entry(drop, StatementTerms.freeing(tables), FormatLevel.PREVIOUS), deadline);
        }
    }

    private ColumnTypes types(Function<Query, List<DdlStatement.ColumnDefinition>> columnsOf) {
        return new ColumnTypes() {
            @Override
            public List<DdlStatement.ColumnDefinition> ofQuery(Query query) {
                return columnsOf.apply(query);
            }

            @Override
            public TypeName ofExpression(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
                return host.typeOf(expression, columns);
            }
        };
    }

    /**
     * Waits for this node and for all that were live at first and are the same instance now: one that is gone applies the
     * statement when it starts again.
     *
     * @param ifLate how the message of a timeout begins
     */
    void await(long index, Deadline deadline, Duration timeout, String ifLate) {
        applier.wake();
        Optional<Map<String, String>> first = Optional.empty();
        Set<String> awaited = new TreeSet<>(Set.of(node));
        Map<String, DdlResult> results = new TreeMap<>();
        while (true) {
            Optional<Map<String, String>> live = instances();
            if (first.isEmpty()) {
                first = live;
                live.ifPresent(now -> awaited.addAll(now.keySet()));
            } else if (live.isPresent()) {
                Map<String, String> then = first.get();
                Map<String, String> now = live.get();
                awaited.removeIf(name -> !name.equals(node) && !results.containsKey(name)
                        && !Objects.equals(then.get(name), now.get(name)));
            }
            Duration slice = Duration.ofNanos(Math.max(0, Math.min(RECHECK.toNanos(), deadline.remainingNs())));
            results.putAll(log.awaitResults(index, awaited, Deadline.after(ticker, slice)));
            boolean isComplete = first.isPresent() && results.keySet().containsAll(awaited);
            if (isComplete || deadline.isPassed() || !(first.isPresent() || deadline.sleep(RETRY_PAUSE))
                    || Thread.currentThread().isInterrupted()) {
                judge(awaited, results, timeout, ifLate);
                if (first.isEmpty()) {
                    throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                            ifLate + "ZooKeeper did not list the nodes within " + timeout.toSeconds()
                                    + " s");
                }
                return;
            }
        }
    }

    /** The live nodes' instance ids, by name; empty while they cannot be read. */
    private Optional<Map<String, String>> instances() {
        try {
            return Optional.of(members.live()
                    .stream()
                    .collect(Collectors.toMap(NodeInfo::name, NodeInfo::instanceId)));
        } catch (RetriableException e) {
            LOG.info("The live nodes cannot be listed now: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private LoggedStatement entry(DdlStatement statement, StatementTerms terms, int formatLevel) {
        return LoggedStatement.of(UUID.randomUUID().toString(), node, SqlText.format(statement), terms.attributes())
                .withFormatLevel(formatLevel);
    }

    long append(LoggedStatement statement, Deadline deadline) {
        return appending(() -> log.append(statement, deadline));
    }

    /** Whenever another statement comes first, the guard is asked again with the catalog that has it. */
    private long appendInPlace(LoggedStatement entry, DdlStatement statement, Catalog first, DdlGuard guard,
            Deadline deadline) {
        Retry retry = Retry.doubling(Duration.ofMillis(1), RETRY_PAUSE);
        Catalog checked = first;
        while (true) {
            long checkedIndex = checked.ddlIndex();
            Optional<Long> index = appending(
                    () -> log.appendInPlace(checkedIndex, entry, guard.alongside().get(), deadline));
            if (index.isPresent()) {
                return index.get();
            }
            applier.wake();
            if (!retry.pause(deadline)) {
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                        "This node has not caught up with other statements in"
                                + " time (setting distributed_ddl_task_timeout). Nothing was done; send this one again");
            }
            checked = holder.catalog();
            if (checked.ddlIndex() != checkedIndex) {
                guard.check().accept(checked, CatalogMachine.propose(checked, statement));
            }
        }
    }

    private <T> T appending(Supplier<T> write) {
        try {
            failpoints.reach(DdlFailpoints.BEFORE_APPEND);
            return write.get();
        } catch (SupersededException e) {
            faults.fault("logging a statement", e);
            throw new UserException(ErrorCode.ABORTED, "This node is stopping: " + e.getMessage(), e);
        } catch (RetriableException e) {
            throw notRun(e);
        } catch (UnknownOutcomeException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The connection to ZooKeeper broke while the statement was being"
                            + " logged: it may or may not run. Look with SHOW CREATE or EXISTS before sending it again. Cause: "
                            + e.getMessage(),
                    e);
        }
    }

    private void judge(Set<String> nodes, Map<String, DdlResult> results, Duration timeout, String ifLate) {
        Optional<Map.Entry<String, DdlResult>> failure = Stream
                .concat(Optional.ofNullable(results.get(node)).map(own -> Map.entry(node, own)).stream(),
                        results.entrySet().stream())
                .filter(r -> !r.getValue().isOk())
                .findFirst();
        if (failure.isPresent()) {
            DdlResult result = failure.get().getValue();
            String where = failure.get().getKey().equals(node) ? "" : ". (on node " + failure.get().getKey() + ")";
            throw new UserException(codeOf(result.errorCode()), result.message() + where);
        }
        Set<String> silent = new TreeSet<>(nodes);
        silent.removeAll(results.keySet());
        if (!silent.isEmpty()) {
            throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                    ifLate + String.join(", ", silent) + " did not report within " + timeout.toSeconds()
                            + " s (setting distributed_ddl_task_timeout)");
        }
    }

    /** The code of a failure that another node has reported. */
    public static ErrorCode codeOf(int number) {
        return Stream.of(ErrorCode.values())
                .filter(code -> code.number() == number)
                .findFirst()
                .orElse(ErrorCode.UNKNOWN_EXCEPTION);
    }

    /** Makes the thread {@code ddl} start and stop consumers as they are wanted now. Does not wait. */
    public void followConsumers() {
        applier.configurationChanged();
    }
}
