package io.millrace.database.statement.define;

import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.ddl.TableHost;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.ColumnTypes;
import io.millrace.catalog.definition.Completion;
import io.millrace.catalog.definition.NestedColumns;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.insert.Inserts;
import io.millrace.database.table.definition.Definitions;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/** DDL on the temporary tables of a session. None of it reaches the DDL log. */
public record TemporaryTableDdl(CatalogHolder catalog, TableResolver tables, TableHost host, Inserts inserts,
        MemoryBudget memory) implements StatementTask<DdlStatement> {
    @Override
    public boolean takes(DdlStatement statement, QueryContext context) {
        return TemporaryTable.isTargetOf(statement, context);
    }

    @Override
    public QueryResult run(DdlStatement statement, StatementCall call) {
        switch (statement) {
            case DdlStatement.CreateTable s -> create(s, call);
            case DdlStatement.Drop s -> drop(s, call);
            case DdlStatement.Truncate s -> TemporaryTable.find(s.name(), call.context()).orElseThrow().close();
            default -> throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A temporary table can be changed only by INSERT, TRUNCATE and DROP. To name another table, write its database");
        }
        return call.done();
    }

    private void drop(DdlStatement.Drop drop, StatementCall call) {
        QueryContext context = call.context();
        for (QualifiedName name : drop.names()) {
            boolean isMissing = context.temporaryTable(name).isEmpty();
            if (isMissing && !drop.temporary()) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "Table " + name + " is not temporary; drop it with a statement of its own");
            }
            if (isMissing && !drop.ifExists()) {
                throw missing(name);
            }
        }
        drop.names()
                .stream()
                .filter(name -> name.database() == null)
                .forEach(name -> call.session().dropTable(name.name()));
    }

    private static UserException missing(QualifiedName name) {
        return new UserException(ErrorCode.UNKNOWN_TABLE, "Temporary table " + name + " doesn't exist");
    }

    private void create(DdlStatement.CreateTable create, StatementCall call) {
        QueryContext context = call.context();
        check(create);
        String name = create.name().name();
        boolean isThere = call.session().tables().containsKey(name);
        if (isThere && create.ifNotExists()) {
            return;
        }
        if (isThere && create.mode() == DdlStatement.CreateMode.CREATE) {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS, "Temporary table " + name + " already exists");
        }
        if (!isThere && create.mode() == DdlStatement.CreateMode.REPLACE) {
            throw missing(create.name());
        }
        TableEntry entry = entryOf(create, call);
        TemporaryTable table = new TemporaryTable(name, Definitions.of(entry, List.of()).columns(), Optional.of(entry),
                new Allowance(memory, 0, 0, false));
        try {
            if (create.as() instanceof DdlStatement.CreateSource.OfQuery source && source.withRows()) {
                inserts.fill(table, source.query(), context);
            }
        } catch (RuntimeException | Error e) {
            table.close();
            throw e;
        }
        call.session().putTable(table);
    }

    private static void check(DdlStatement.CreateTable create) {
        if (create.name().database() != null) {
            throw new UserException(ErrorCode.BAD_DATABASE_FOR_TEMPORARY_TABLE,
                    "Temporary table " + create.name() + " cannot be in a database");
        }
        if (create.cluster() != null) {
            throw new UserException(ErrorCode.INCORRECT_QUERY, "A temporary table cannot be created ON CLUSTER");
        }
        DdlStatement.Engine engine = create.storage().engine();
        if (engine != null && !engine.name().equals(TemporaryTable.ENGINE)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Engine " + engine.name() + " is not supported for a temporary table; use Memory");
        }
    }

    /** Completes and checks the definition as that of a Memory table in an empty catalog. */
    private TableEntry entryOf(DdlStatement.CreateTable create, StatementCall call) {
        QueryContext context = call.context();
        QualifiedName name = create.name().inDatabase(Catalog.DEFAULT_DATABASE);
        DdlStatement.Storage s = create.storage();
        DdlStatement.Storage storage = s.withEngine(
                Objects.requireNonNullElse(s.engine(), new DdlStatement.Engine(TemporaryTable.ENGINE, null)));
        Optional<TableEntry> model = create.as() instanceof DdlStatement.CreateSource.OfTable other
                && create.definition().isEmpty()
                        ? TemporaryTable.find(other.name(), context).flatMap(TemporaryTable::entry)
                        : Optional.empty();
        DdlStatement plain = new DdlStatement.CreateTable(DdlStatement.CreateMode.CREATE, false, false, name, null,
                null, model.map(TableEntry::elements).orElse(create.definition()), storage,
                model.isPresent() ? null : create.as(), create.comment());
        DdlStatement flat = new NestedColumns(catalog.catalog(), call.session().database(),
                context.settings()).flatten(plain);
        CatalogStep step = CatalogMachine.propose(Catalog.EMPTY,
                new Completion(catalog.catalog(), call.session().database(), UUID::randomUUID, types(context))
                        .complete(flat));
        host.check(Catalog.EMPTY, step);
        return step.next().require(name);
    }

    private ColumnTypes types(QueryContext context) {
        return new ColumnTypes() {
            @Override
            public List<DdlStatement.ColumnDefinition> ofQuery(Query query) {
                return Definitions.written(SelectExecutor.describe(query, context, tables));
            }

            @Override
            public TypeName ofExpression(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
                return host.typeOf(expression, columns);
            }
        };
    }
}
