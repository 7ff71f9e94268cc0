package io.millrace.database.statement.oncluster;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StatementNeeds;
import io.millrace.database.statement.oncluster.OnClusterAttributes.Kind;
import io.millrace.database.table.distributed.RowOrigin;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.mutation.SharedValues;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.Rights;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An ON CLUSTER statement that changes rows and needs other nodes: checks it here and in the shards, then queues it for all shards. */
public record AllShards(ShardChanges changes) implements StatementTask<Statement> {

    private static final Logger LOG = LoggerFactory.getLogger(AllShards.class);
    private static final int MAX_TRIES = 100;

    @Override
    public boolean takes(Statement statement, QueryContext context) {
        if (!OnClusterStatement.isOnCluster(statement) || !ShardChanges.changesRows(statement)
                || onCluster().storage().rescue().isOn()
                || (statement instanceof DdlStatement ddl && TemporaryTable.isTargetOf(ddl, context))) {
            return false;
        }
        Topology topology = onCluster().storage().topologies().fresh();
        if (OnClusterStatement.isForEachReplica(statement)) {
            return !topology.isOneShard() || topology.own().nodes().size() > 1;
        }
        return !topology.isOneShard() && isForEachShard(statement, context);
    }

    /** False if the table is one log for all shards, has no parts, or does not exist. */
    private boolean isForEachShard(Statement statement, QueryContext context) {
        if (statement instanceof Statement.Kill kill) {
            return kill.mode() != Statement.KillMode.TEST;
        }
        Catalog catalog = catalog(statement, context);
        Set<Boolean> ofShard = tablesOf(statement, catalog, context).stream()
                .map(table -> ShardPaths.isSharded(table)
                        || (table.kind().has(TableKind.Feature.OUTBOX) && statement instanceof DdlStatement.Truncate)) // it has an outbox
                .collect(Collectors.toSet());
        if (ofShard.size() > 1) {
            throw OnClusterStatement.refused(
                    "Passing parts between a table of each shard and one that all shards share",
                    "Use INSERT … SELECT");
        }
        boolean isViewWithTo = statement instanceof DdlStatement.Truncate truncate
                && catalog.attached(truncate.name().inDatabase(context.currentDatabase()))
                        .filter(table -> table.target().isPresent() && table.innerTable().isEmpty())
                        .isPresent();
        return ofShard.contains(true) && !isViewWithTo;
    }

    @Override
    public QueryResult run(Statement written, StatementCall call) {
        QueryContext context = call.context();
        OnClusterStatement.check(written);
        Statement statement = written instanceof DdlStatement.AlterTable alter ? afterDefinitions(alter, call)
                : written;
        Catalog catalog = catalog(statement, context);
        List<TableEntry> tables = tablesOf(statement, catalog, context);
        if (tables.stream().noneMatch(table -> table.kind().has(TableKind.Feature.PARTS))) {
            checkWithoutMutation(statement, catalog, context);
        }
        SharedValues values = SharedValues.collecting(query -> isShared(query, catalog, context));
        var _ = changes.prepare(statement, context, values);
        boolean isMaintenance = OnClusterStatement.isMaintenance(statement);
        if (!isMaintenance && (values.isPartial() || OnClusterStatement.dependsOnRows(statement))) {
            checkInShards(statement, OnClusterAttributes.of(Kind.CHECK, statement, catalog, context).with(values),
                    catalog,
                    context);
        }
        HostReport report = give(statement,
                OnClusterAttributes.of(isMaintenance ? Kind.MAINTAIN : Kind.CHANGE, statement, catalog, context)
                        .with(values),
                catalog, isMaintenance ? tables.getFirst().uuid().toString() : "", context);
        if (report.judge(context) && ShardChanges.isMutation(statement) && !report.notes().isEmpty()
                && context.settings().get(QuerySettings.MUTATIONS_SYNC) == 2
                && context.settings().get(QuerySettings.DISTRIBUTED_DDL_OUTPUT_MODE).equals("throw")) {
            throw new UserException(ErrorCode.UNFINISHED, "The mutation is done in all live shards. " + report.notes());
        }
        tables.forEach(this::showHere);
        return report.answer(call);
    }

    /** Queues the statement behind all DDL statements, unless those since the check have changed its meaning or who may send it. */
    private HostReport give(Statement statement, OnClusterAttributes terms, Catalog checked, String lane,
            QueryContext context) {
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            Catalog place = tries == 0 ? checked : catalog(statement, context);
            requireSameMeaning(statement, terms, checked, place, context);
            Optional<HostReport> report = onCluster().giveInPlace(statement, terms, place, lane, context);
            if (report.isPresent()) {
                return report.get();
            }
        }
        throw overtaken("DDL statements kept coming");
    }

    /** A stopped shard cannot refuse the statement. Nor can a late one, if the user does not wait for such shards. */
    private void checkInShards(Statement statement, OnClusterAttributes terms, Catalog checked, QueryContext context) {
        try {
            onCluster().check(statement, terms, checked, context,
                    shard -> OnClusterStatement.needsRowsInEachShard(statement, context)
                            || (shard.isLate() && HostReport.isLateAnError(context)));
        } catch (UserException e) {
            requireSameMeaning(statement, terms, checked, catalog(statement, context), context);
            throw e;
        }
    }

    private void requireSameMeaning(Statement statement, OnClusterAttributes terms, Catalog checked, Catalog now,
            QueryContext context) {
        requireSameRights(context.principal());
        for (QualifiedName name : terms.tables().keySet()) {
            if (!now.attached(name).equals(checked.attached(name))) {
                throw overtaken("table " + name + " was changed");
            }
        }
        StatementNeeds.check(statement, new RequestScope(context, now, changes.logged().tables()::collections));
    }

    private void requireSameRights(Principal initiator) {
        Rights now = changes.logged().tables().principals().resolve(initiator).rights();
        if (!now.grants().equals(initiator.rights().grants())
                || !now.rowFilters().equals(initiator.rights().rowFilters())) {
            throw overtaken("the user's rights or the row policies were changed");
        }
    }

    private static UserException overtaken(String what) {
        return new UserException(ErrorCode.ABORTED,
                "No rows were changed, because " + what + " while the statement was checked. Send it again");
    }

    /** Runs the commands that change the definition, and returns the others. */
    private Statement afterDefinitions(DdlStatement.AlterTable alter, StatementCall call) {
        List<AlterAction> definitions = ShardChanges.definitionsIn(alter);
        if (definitions.isEmpty()) {
            return alter;
        }
        changes.logged().run(new DdlStatement.AlterTable(alter.name(), alter.cluster(), definitions), call).close();
        return new DdlStatement.AlterTable(alter.name(), alter.cluster(),
                alter.actions().stream().filter(AlterAction.Rewrite.class::isInstance).toList());
    }

    /** These statements keep no values, and have no single transaction that could show that they were run. */
    private static void checkWithoutMutation(Statement statement, Catalog catalog, QueryContext context) {
        if (SyntaxTrees.any(statement, AlterAction.UpdateRows.class::isInstance)) {
            throw OnClusterStatement.refused("UPDATE of a table that is no MergeTree table",
                    "Send it to one node of each shard");
        }
        if (RowOrigin.in(statement, context.currentDatabase(), catalog).contains(RowOrigin.WHOLE_CLUSTER)) {
            throw OnClusterStatement.refused("Reading other shards in this statement", "Write the values into it");
        }
    }

    private static boolean isShared(Query query, Catalog catalog, QueryContext context) {
        Set<RowOrigin> origins = RowOrigin.in(query, context.currentDatabase(), catalog);
        if (origins.contains(RowOrigin.OWN_SHARD) && origins.size() > 1) {
            throw OnClusterStatement.refused("A subquery that reads a shard's own table together with a Distributed or"
                    + " Memory table or a dictionary", "Make it read only Distributed tables, or only the shard's own");
        }
        return !origins.contains(RowOrigin.OWN_SHARD);
    }

    /** Another replica may have run the statement, and the client's next query comes here. */
    private void showHere(TableEntry table) {
        try {
            changes.logged().tables().catchUp(table);
        } catch (RetriableException | UserException e) {
            LOG.info("This node may not show the change of {} yet: {}", table.name(), e.getMessage());
        }
    }

    private Catalog catalog(Statement statement, QueryContext context) {
        return changes.currentCatalog(OnClusterStatement.tableOf(statement)
                .map(name -> name.inDatabase(context.currentDatabase()))
                .orElse(QualifiedName.of(Catalog.DEFAULT_DATABASE, "mutations")), context);
    }

    private static List<TableEntry> tablesOf(Statement statement, Catalog catalog, QueryContext context) {
        return Stream
                .concat(OnClusterStatement.tableOf(statement).stream(), OnClusterStatement.otherTablesOf(statement))
                .flatMap(name -> catalog.attached(name.inDatabase(context.currentDatabase())).stream())
                .map(table -> OnClusterStatement.storing(table, catalog))
                .toList();
    }

    private OnClusterContext onCluster() {
        return new OnClusterContext(changes.logged());
    }
}
