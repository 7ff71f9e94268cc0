package io.millrace.database.table.engine;

import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definer.Invoker;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.Definer;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A stored query. Its columns are looked up when somebody asks, since the tables that it reads may come, go and change. */
record ViewEngine(TableEntry entry, ServerDefaults server, TableResolver resolver) implements TableEngine {
    private static final String INNER = "_view";

    @Override
    public TableDefinition describe() {
        return describe(server.definers().of(entry));
    }

    private TableDefinition describe(Principal principal) {
        TableDefinition shape = Definitions.of(entry, List.of());
        return new TableDefinition(shape.database(), shape.name(), shape.uuid(), shape.engine(),
                fields(principal).stream().map(this::withComment).toList(),
                List.of(),
                List.of(),
                List.of(), null);
    }

    private ColumnDefinition withComment(Field field) {
        return new ColumnDefinition(field.name(), field.declaredType(), ColumnDefinition.Kind.PLAIN, null,
                entry.column(field.name()).map(column -> column.written().comment()).orElse(""));
    }

    /** None while they depend on parameters. */
    private List<Field> fields(Principal principal) {
        try {
            return SelectExecutor.describe(query(entry), server.contexts().get().as(principal), resolver).fields();
        } catch (UserException e) {
            if (e.code() == ErrorCode.UNKNOWN_QUERY_PARAMETER && query(entry).hasParameters()) {
                return List.of();
            }
            throw Definers.explained(entry, e);
        }
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        describe();
    }

    @Override
    public void checkUsable(Catalog catalog) {
        describe();
    }

    @Override
    public void checkWritable() {
        throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                "Method write is not supported by storage View: " + entry.name());
    }

    @Override
    public TableSource rows() {
        return rows(this::describe);
    }

    private TableSource rows(Supplier<TableDefinition> description) {
        return new TableSource() {
            @Override
            public TableDefinition definition() {
                return description.get();
            }

            @Override
            public TableSource openedFor(Principal reader) {
                return rows(() -> Invoker.during(reader, () -> describe()));
            }

            @Override
            public Optional<Definer> definer() {
                // The definer of a mirror's status view is there to create tables. Each reader gets what system.mirrors shows to it.
                return entry.runsAsReader() || MirrorTables.isStatusView(entry) ? Optional.empty()
                        : Optional.of(new Definer(server.definers().of(entry), server.contexts().get().settings(),
                                server.zone(), entry.database()));
            }

            @Override
            public BlockStream scan(ScanRequest request, QueryContext context) {
                throw new IllegalStateException("a view is read through its query: " + entry.name());
            }

            @Override
            public Optional<Query> viewQuery() {
                return Optional.of(query(entry));
            }
        };
    }

    /** The query that reading the view runs: what was written, converted to the columns that were written. */
    private static Query query(TableEntry view) {
        Query written = view.query().orElseThrow();
        if (view.columns().isEmpty()) {
            return written;
        }
        List<Expression> columns = new ArrayList<>();
        for (CatalogColumn column : view.columns()) {
            Expression value = Expression.Identifier.of(INNER, column.name());
            columns.add(new Expression.Aliased(
                    SmallRows.cast(value, column.type()), column.name()));
        }
        return SmallRows.select(columns, new FromItem.QuerySource(written, INNER), null);
    }
}
