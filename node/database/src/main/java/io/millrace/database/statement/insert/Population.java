package io.millrace.database.statement.insert;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definer.PrivilegeEscalation;
import io.millrace.catalog.definer.SecurityClauses;
import io.millrace.catalog.definition.NameQualifier;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A POPULATE that no job can do. The source is read as it was before the view existed, so no row arrives twice. As in ClickHouse,
 * rows that are inserted while the view is being created are missed.
 */
public record Population(CatalogHolder catalog, LiveTables tables, Definers definers,
        StatementTask<DdlStatement> ddl)
        implements
            StatementTask<DdlStatement.CreateMaterializedView> {
    private static final String JOB_NEEDS = "if its source is a MergeTree or Kafka table, and its target is a MergeTree, Distributed, Null, Kafka"
            + " or Iceberg table";

    @Override
    public boolean takes(DdlStatement.CreateMaterializedView statement, QueryContext context) {
        return statement.populate();
    }

    @Override
    public QueryResult run(DdlStatement.CreateMaterializedView written, StatementCall call) {
        QueryContext context = call.context();
        DdlStatement.CreateMaterializedView s = new SecurityClauses(context.principal(), context.settings())
                .complete(written);
        if (s.target() != null) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: a materialized view can have both TO and POPULATE only " + JOB_NEEDS);
        }
        if (s.query() instanceof Query.Union) { // its later branches would be opened after the view exists
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "POPULATE with UNION is not supported");
        }
        QualifiedName name = s.name().inDatabase(context.currentDatabase());
        UUID uuid = Objects.requireNonNullElseGet(s.uuid(), UUID::randomUUID);
        DdlStatement create = new DdlStatement.CreateMaterializedView(s.orReplace(), s.ifNotExists(), name, uuid,
                s.cluster(), null,
                s.definition(), s.storage(),
                false, null, s.query(), s.comment(), s.security());
        if (!s.orReplace() && catalog.catalog().entry(name).isPresent()) {
            return ddl.run(create, call);
        }
        ExactlyOnce.allowWeaker(context.settings(), context::notice,
                name + " misses rows that are inserted while it is being created. POPULATE is an exact job only "
                        + JOB_NEEDS + ".");
        QueryContext asDefiner = asDefiner(s.security(), context);
        ViewSources.of(NameQualifier.qualify(s.query(), context.currentDatabase(), Set.of()))
                .flatMap(catalog.catalog()::attached)
                .ifPresent(tables::catchUp);
        try (SelectResult rows = SelectExecutor.execute(s.query(), asDefiner, tables)) {
            Block first = rows.next();
            ddl.run(create, call);
            TableEntry view = catalog.catalog().require(name);
            if (view.uuid().equals(uuid)) { // with IF NOT EXISTS, another node may have been first
                fill(view, first, rows, asDefiner);
            }
        }
        return call.done();
    }

    /** The existing rows are read as the definer, so they are those that the view would have got. */
    private QueryContext asDefiner(@Nullable ViewSecurity security, QueryContext context) {
        Optional<String> definer = Optional.ofNullable(security).map(ViewSecurity::definer);
        if (definer.isEmpty() || definer.get().equals(context.principal().user())) {
            return context;
        }
        PrivilegeEscalation.requireMayActAs(context.principal(), definer);
        return context.as(definers.named(definer.get()));
    }

    private void fill(TableEntry view, @Nullable Block first, SelectResult rest, QueryContext context) {
        Query query = view.query().orElseThrow();
        TableWriter writer = tables.inserts()
                .writer(view,
                        Inserts.options(new Statement.InsertSource.FromQuery(query), context.settings()),
                        context.settings());
        context.usage().followWrites(writer::writtenRows, writer::writtenBytes);
        BlockGatherer gathered = new BlockGatherer(SelectExecutor.describe(query, context, tables),
                context.allowance());
        try {
            for (Block block = first; block != null; block = rest.next()) {
                gathered.add(block);
                if (gathered.sizeBytes() >= Inserts.mostBlockBytes(context)) {
                    Inserts.write(gathered, null, writer);
                }
            }
            Inserts.write(gathered, null, writer);
        } catch (UserException e) {
            throw new UserException(e.code(), "View " + view.name()
                    + " is created, but lacks older rows; drop it and try again. Cause: " + e.getMessage(), e);
        }
    }
}
