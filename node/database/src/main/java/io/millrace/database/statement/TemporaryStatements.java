package io.millrace.database.statement;

import io.millrace.database.table.TableLifecycle;
import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.CatalogMachine;
import io.millrace.database.catalog.CatalogStep;
import io.millrace.database.catalog.ColumnTypes;
import io.millrace.database.catalog.Completion;
import io.millrace.database.catalog.NestedColumns;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.Session;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.Definitions;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** DDL on the temporary tables of a session. None of it reaches the DDL log. Used by one thread, for one statement. */
record TemporaryStatements(Catalog catalog, LiveTables tables, Inserts inserts, MemoryBudget memory, Session session,
        QueryContext context) {
    /** The tables that a request sees without a database, by name. */
    static Map<String, TableSource> visibleTo(QueryRequest request) {
        Map<String, TableSource> visible = new HashMap<>(request.session().tables());
        request.link().externalTables().forEach(table -> visible.put(table.definition().name(), table));
        return visible;
    }

    /** Also true for what {@link #run} refuses: such a statement must not reach a hidden table of the same name. */
    static boolean takes(DdlStatement statement, QueryContext context) {
        return statement instanceof DdlStatement.CreateTable create && create.temporary()
                || statement instanceof DdlStatement.Drop drop && drop.temporary()
                || targets(statement).anyMatch(name -> context.temporaryTable(name).isPresent());
    }

    private static Stream<QualifiedName> targets(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.Drop s when s.kind() == DdlStatement.EntityKind.TABLE -> s.names().stream();
            case DdlStatement.Detach s when s.kind() == DdlStatement.EntityKind.TABLE -> Stream.of(s.name());
            case DdlStatement.Truncate s -> Stream.of(s.name());
            case DdlStatement.AlterTable s -> Stream.of(s.name());
            case DdlStatement.DeleteFrom s -> Stream.of(s.name());
            case DdlStatement.Optimize s -> Stream.of(s.name());
            case DdlStatement.Exchange s -> Stream.of(s.left(), s.right());
            case DdlStatement.Rename s -> s.pairs().stream().map(DdlStatement.RenamePair::from);
            default -> Stream.empty();
        };
    }

    void run(DdlStatement statement) {
        switch (statement) {
            case DdlStatement.CreateTable s -> create(s);
            case DdlStatement.Drop s -> drop(s);
            case DdlStatement.Truncate s -> TemporaryTable.find(s.name(), context).orElseThrow().close();
            default -> throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A temporary table can be changed only by INSERT, TRUNCATE and DROP. To name another table, write its database");
        }
    }

    private void drop(DdlStatement.Drop drop) {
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
        drop.names().stream().filter(name -> name.database() == null).forEach(name -> session.dropTable(name.name()));
    }

    private static UserException missing(QualifiedName name) {
        return new UserException(ErrorCode.UNKNOWN_TABLE, "Temporary table " + name + " doesn't exist");
    }

    private void create(DdlStatement.CreateTable create) {
        check(create);
        String name = create.name().name();
        boolean isThere = session.tables().containsKey(name);
        if (isThere && create.ifNotExists()) {
            return;
        }
        if (isThere && create.mode() == DdlStatement.CreateMode.CREATE) {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS, "Temporary table " + name + " already exists");
        }
        if (!isThere && create.mode() == DdlStatement.CreateMode.REPLACE) {
            throw missing(create.name());
        }
        TableEntry entry = entryOf(create);
        TemporaryTable table = new TemporaryTable(name, Definitions.of(entry, List.of()).columns(), Optional.of(entry),
                new Allowance(memory, 0, 0, false));
        try {
            if (create.as() instanceof DdlStatement.CreateSource.OfQuery source && source.withRows()) {
                inserts.fill(new TemporaryWriter(table, context), source.query(), context);
            }
        } catch (RuntimeException | Error e) {
            table.close();
            throw e;
        }
        session.putTable(table);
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
    private TableEntry entryOf(DdlStatement.CreateTable create) {
        QualifiedName name = create.name().inDatabase(Catalog.DEFAULT_DATABASE);
        DdlStatement.Storage s = create.storage();
        DdlStatement.Storage storage = new DdlStatement.Storage(
                Objects.requireNonNullElse(s.engine(), new DdlStatement.Engine(TemporaryTable.ENGINE, null)),
                s.partitionBy(), s.primaryKey(), s.orderBy(), s.sampleBy(), s.ttl(), s.settings());
        Optional<TableEntry> model = create.as() instanceof DdlStatement.CreateSource.OfTable other
                && create.definition().isEmpty()
                        ? TemporaryTable.find(other.name(), context).flatMap(TemporaryTable::entry)
                        : Optional.empty();
        DdlStatement plain = new DdlStatement.CreateTable(DdlStatement.CreateMode.CREATE, false, false, name, null,
                null, model.map(TableEntry::elements).orElse(create.definition()), storage,
                model.isPresent() ? null : create.as(), create.comment());
        DdlStatement flat = new NestedColumns(catalog, session.database(),
                context.settings()).flatten(plain);
        CatalogStep step = CatalogMachine.propose(Catalog.EMPTY,
                new Completion(catalog, session.database(), UUID::randomUUID, types()).complete(flat));
        new TableLifecycle(tables).check(Catalog.EMPTY, step);
        return step.next().require(name);
    }

    private ColumnTypes types() {
        return new ColumnTypes() {
            @Override
            public List<DdlStatement.ColumnDefinition> ofQuery(Query query) {
                return SelectExecutor.describe(query, context, tables).fields().stream().map(DdlRun::column).toList();
            }

            @Override
            public TypeName ofExpression(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
                return new TableLifecycle(tables).typeOf(expression, columns);
            }
        };
    }
}
