package io.millrace.database.statement.oncluster;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.ddl.DdlResult;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.coordination.oncluster.ClusterWork;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.session.UserErrors;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StatementNeeds;
import io.millrace.database.statement.oncluster.OnClusterAttributes.Kind;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.mutation.SharedValues;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.shardcommit.ShardAwayException;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs ON CLUSTER statements in this node's shard, each with its original user, settings and time. Any thread. */
public final class OnClusterExecution implements ClusterWork {

    private static final Logger LOG = LoggerFactory.getLogger(OnClusterExecution.class);
    /** Turns waiting off while the changes are made. The follow-up work does the waiting, where it blocks no later statement. */
    private static final SettingValues NO_WAITING = SettingValues.DEFAULTS.with(QuerySettings.MUTATIONS_SYNC, "0")
            .with(QuerySettings.LIGHTWEIGHT_DELETES_SYNC, "0")
            .with(QuerySettings.ALTER_SYNC, "0");
    private static final Set<ErrorCode> PASSING = Set.of(ErrorCode.ABORTED, ErrorCode.TABLE_IS_READ_ONLY,
            ErrorCode.KEEPER_EXCEPTION, ErrorCode.MEMORY_LIMIT_EXCEEDED);
    private static final long ALL_LIVE = 3;

    private final ShardChanges changes;
    private final LiveTables tables;
    private final QueryResources resources;
    private final LongSupplier ddlIndex;
    private final Set<QueryContext> running = ConcurrentHashMap.newKeySet();
    private volatile boolean isCancelled;

    public OnClusterExecution(ShardChanges changes, QueryResources resources, LongSupplier ddlIndex) {
        this.changes = changes;
        this.tables = changes.logged().tables();
        this.resources = resources;
        this.ddlIndex = ddlIndex;
    }

    @Override
    public long ddlIndex() {
        return ddlIndex.getAsLong();
    }

    @Override
    public void change(ClusterStatement order, Consumer<List<Runnable>> make) {
        OnClusterAttributes terms = OnClusterAttributes.of(order);
        if (terms.kind() != Kind.MAINTAIN) {
            terms.renamed(statementOf(order), catalog())
                    .ifPresent(statement -> within(terms, principalOf(statement, terms),
                            terms.settings().with(NO_WAITING), context -> {
                                // Only a new node can be past the statement's DDL index: it begins with a snapshot.
                                if (ShardChanges.isMutation(statement) && catalog().ddlIndex() > order.ddlIndex()) {
                                    StatementNeeds.check(statement,
                                            new RequestScope(context, catalog(), tables::collections));
                                }
                                make.accept(changesOf(statement, terms, context));
                            }));
        }
    }

    /**
     * The node that got the statement has checked its grants, and no later REVOKE stops it. Only conditions need rights here: for the
     * tables that they read, and for the row filter. Later DDL statements wait for this one, so each shard finds the initiator's rights.
     */
    private Principal principalOf(Statement statement, OnClusterAttributes terms) {
        return terms.kind() == Kind.CHECK || ShardChanges.isMutation(statement) || statement instanceof Statement.Kill
                ? tables.principals().resolve(terms.principal())
                : terms.principal();
    }

    private List<Runnable> changesOf(Statement statement, OnClusterAttributes terms, QueryContext context) {
        return switch (terms.kind()) {
            case CHANGE, MAINTAIN -> changes.prepare(statement, context, SharedValues.of(terms.values()));
            case FOLLOW -> changes.afterAlter(terms.afterAlter(), tableOf(statement, context));
            case CHECK -> List.of(() -> check(statement, terms, context));
        };
    }

    private void check(Statement statement, OnClusterAttributes terms, QueryContext context) {
        if (ShardChanges.changesRows(statement)) {
            changes.check(statement, context, SharedValues.of(terms.values()));
        } else if (statement instanceof DdlStatement.AlterTable alter) {
            changes.beforeAlter(alter, tableOf(alter, context), context);
        } else {
            changes.logged().check((DdlStatement) statement, context);
        }
    }

    @Override
    public void rest(ClusterStatement order, OptionalLong logged) {
        OnClusterAttributes terms = OnClusterAttributes.of(order);
        Statement statement = statementOf(order);
        Optional<QualifiedName> name = OnClusterStatement.tableOf(statement);
        Supplier<Optional<TableEntry>> table = () -> name.flatMap(written -> storing(terms, written));
        if (terms.kind() == Kind.CHECK || table.get().isEmpty()) {
            return;
        }
        try {
            within(terms, terms.principal(), terms.settings(), context -> table.get().ifPresent(now -> {
                switch (terms.kind()) {
                    case MAINTAIN -> heavy(() -> terms.renamed(statement, catalog())
                            .ifPresent(renamed -> changesOf(renamed, terms, context).forEach(Runnable::run)), context);
                    case FOLLOW -> follow(terms.afterAlter(), now, logged, context);
                    case CHANGE, CHECK -> await(statement, terms, now, logged, context);
                }
            }));
        } catch (UserException e) {
            if (table.get().isPresent()) { // else it was dropped meanwhile, and nothing is left to do
                throw e;
            }
        }
    }

    private void follow(ShardChanges.AfterAlter after, TableEntry table, OptionalLong logged, QueryContext context) {
        if (after.appliesTtl()) {
            heavy(() -> changes.applyTtl(table, context), context);
        }
        if (!after.rewrite().isEmpty() && !changes.isStopped(table)) {
            awaitMutation(table, logged, ShardChanges.alterSync(context));
        }
    }

    private void await(Statement statement, OnClusterAttributes terms, TableEntry table, OptionalLong logged,
            QueryContext context) {
        if (ShardChanges.isMutation(statement) && table.kind().has(TableKind.Feature.PARTS)) {
            awaitMutation(table, logged, ShardChanges.mutationsSync(statement, context));
        } else if (table.kind().has(TableKind.Feature.REPLICA)
                && (ShardChanges.alterSync(context) >= 2
                        || ShardChanges.mutationsSync(statement, context) >= 2)) {
            changes.awaitReplicas(table);
            OnClusterStatement.otherTablesOf(statement)
                    .forEach(other -> storing(terms, other).ifPresent(changes::awaitReplicas));
        }
    }

    /** The client cannot know which replica runs the statement, so "this replica" means all live ones. */
    private void awaitMutation(TableEntry table, OptionalLong id, long sync) {
        if (sync > 0) {
            changes.awaitMutation(table, id, sync == 1 ? ALL_LIVE : sync);
        }
    }

    private void heavy(Runnable work, QueryContext context) {
        changes.logged().storage().context().threads().runHeavy("order", () -> during(context, work));
    }

    private Optional<TableEntry> storing(OnClusterAttributes terms, QualifiedName name) {
        Catalog catalog = catalog();
        return terms.now(name, catalog).map(table -> OnClusterStatement.storing(table, catalog));
    }

    private TableEntry tableOf(Statement statement, QueryContext context) {
        return catalog()
                .require(OnClusterStatement.tableOf(statement).orElseThrow().inDatabase(context.currentDatabase()));
    }

    private Catalog catalog() {
        return changes.logged().catalog().catalog();
    }

    private static Statement statementOf(ClusterStatement order) {
        return SqlParser.parse(order.statement()).statement();
    }

    private void within(OnClusterAttributes terms, Principal principal, SettingValues settings,
            Consumer<QueryContext> work) {
        QueryContext context = resources.newContext(principal, settings)
                .now(terms.now())
                .serverZone(terms.zone())
                .nodeZone(changes.logged().config().get().zone())
                .currentDatabase(terms.database())
                .hostName(changes.logged().storage().nodeName())
                .queryId(terms.queryId())
                .parameters(terms.parameters())
                .macros(changes.logged().storage().macros().ofNode())
                .userFunctions(catalog().functions())
                .build()
                .useDictionaries(tables);
        running.add(context);
        try (Allowance _ = context.allowance()) {
            if (isCancelled) {
                context.cancel();
            }
            during(context, () -> work.accept(context));
        } finally {
            running.remove(context);
        }
    }

    private static void during(QueryContext context, Runnable work) {
        var _ = context.allowance().during(() -> {
            work.run();
            return true;
        });
    }

    @Override
    public DdlResult describe(Throwable failure) {
        UserException error = UserErrors.of(failure);
        if (error.code() == ErrorCode.LOGICAL_ERROR) {
            LOG.error("An ON CLUSTER statement has failed", failure);
        }
        return new DdlResult(error.code().number(), String.valueOf(error.getMessage()));
    }

    @Override
    public boolean mayPass(Throwable failure) {
        if (failure instanceof UserException && failure.getCause() instanceof ShardAwayException) {
            return false; // a leaving shard goes on refusing rows, and its removal waits for this statement to end
        }
        return failure instanceof RetriableException || failure instanceof UnknownOutcomeException
                || failure instanceof ConflictException
                || (failure instanceof UserException error && PASSING.contains(error.code()));
    }

    @Override
    public void cancel() {
        isCancelled = true;
        running.forEach(QueryContext::cancel);
    }
}
