package io.millrace.database.job;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Refuses what would change or remove rows that a job reads or writes. The log head of the source keeps out the rest: a statement that
 * began before the job, or that names the source as its second table. Any thread.
 */
record JobRefusals(Supplier<Catalog> catalog) implements StatementTask<DdlStatement> {
    @Override
    public boolean takes(DdlStatement statement, QueryContext context) {
        return refusalOf(statement, context).isPresent();
    }

    @Override
    public QueryResult run(DdlStatement statement, StatementCall call) {
        throw refusalOf(statement, call.context()).orElseGet(() -> new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                "A job was using the table until just now. Nothing was done; send the statement again"));
    }

    private Optional<UserException> refusalOf(DdlStatement statement, QueryContext context) {
        Optional<QualifiedName> written = Optional.ofNullable(switch (statement) {
            case DdlStatement.Truncate truncate -> truncate.name();
            case DdlStatement.Optimize optimize -> optimize.name();
            case DdlStatement.DeleteFrom delete -> delete.name();
            case DdlStatement.AlterTable alter when ShardChanges.changesRows(alter) -> alter.name();
            default -> null;
        });
        Catalog now = catalog.get();
        return written.filter(name -> context.temporaryTable(name).isEmpty())
                .map(name -> name.inDatabase(context.currentDatabase()))
                .flatMap(name -> now.tables()
                        .filter(TableEntry::isFilling)
                        .filter(view -> uses(view, ForwardingTables.of(name, now),
                                statement instanceof DdlStatement.Optimize, now))
                        .findFirst()
                        .map(view -> FillingViews.refusal(name, view)));
    }

    /** A merge does no harm to the target. */
    private static boolean uses(TableEntry view, List<QualifiedName> tables, boolean isMerge, Catalog catalog) {
        return !Collections.disjoint(tables, FillingViews.readBy(view, catalog))
                || (!isMerge && !Collections.disjoint(tables, FillingViews.writtenBy(view, catalog)));
    }
}
