package io.millrace.folders.statement;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.database.session.QueryService;
import io.millrace.database.statement.define.DraftDdl;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.applied.AppliedTable;
import io.millrace.folders.applied.SqlSender;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.plan.Folder;
import io.millrace.folders.plan.Plan;
import io.millrace.folders.plan.Planner;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What the statements for folders use of a node. Thread-safe.
 *
 * @param statements answers once the node takes statements
 */
public record FolderNode(LoggedDdl logged, CurrentCatalog currentCatalog, Supplier<QueryService> statements) {

    /** A plan with what it was made of. */
    record Made(Plan plan, Map<ObjectName, Applied> stored, QueriedRows rows) {}

    Made plan(Folder folder, QueryContext context) {
        Catalog catalog = newestCatalog(context);
        Map<ObjectName, Applied> stored = applied().read();
        QueriedRows rows = new QueriedRows(asNode(), context.principal(), catalog, logged.storage().isOneShard());
        DraftDdl ddl = new DraftDdl(logged, context.forTask(folder.database(), context.allowance()));
        return new Made(new Planner(folder, catalog, stored, ddl, rows).plan(), stored, rows);
    }

    /** A plan from an older catalog would repeat steps that another node has run. */
    Catalog newestCatalog(QueryContext context) {
        return Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(200))
                .call(Deadline.after(logged.storage().ticker(), logged.timeout(context)),
                        List.of(RetriableException.class), () -> {
                            context.checkRunning();
                            return currentCatalog.require();
                        }, (last, _) -> new UserException(ErrorCode.KEEPER_EXCEPTION,
                                "This node cannot tell whether it knows all definitions: " + last.getMessage(), last));
    }

    AppliedTable applied() {
        return new AppliedTable(asNode(), currentCatalog.applied());
    }

    private SqlSender asNode() {
        return new SqlSender(statements.get(), Principal.NODE, Catalog.DEFAULT_DATABASE, SettingValues.DEFAULTS);
    }
}
