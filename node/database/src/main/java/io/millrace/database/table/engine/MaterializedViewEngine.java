package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads as its target. Insert plans run its query, and send rows that are inserted into it to the target. */
record MaterializedViewEngine(TableEntry entry, ServerDefaults server, TableResolver resolver) implements TableEngine {
    /** ClickHouse inserts into these. Here they are lists in memory. */
    private static final Set<String> LOGS = Set.of("metric_log", "asynchronous_metric_log",
            "asynchronous_insert_log");
    /**
     * Bound while this thread analyzes the query of a view for its column names. That query may read the view itself, directly or
     * through other views, so the flag ends the recursion. It is a property of the thread's stack, and no argument of one view.
     */
    private static final ScopedValue<Boolean> IS_NAMING = ScopedValue.newInstance();

    @Override
    public void check(Catalog after, boolean isNew) {
        if (isNew && Stream.of(entry.target(), ViewSources.of(entry)).anyMatch(Optional.of(entry.name())::equals)) {
            throw new UserException(ErrorCode.INFINITE_LOOP,
                    "Materialized view " + entry.name() + " cannot be its own source or target");
        }
        if (entry.refresh().isPresent()) {
            return; // no table triggers it
        }
        QualifiedName source = ViewSources.of(entry).orElseThrow();
        if (!SystemTables.DATABASE.equals(source.database()) && after.attached(source).isEmpty()) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE,
                    "Unknown table expression identifier '" + source + "' in scope "
                            + SqlText.format(entry.query().orElseThrow()));
        }
        if (isNew && SystemTables.DATABASE.equals(source.database()) && LOGS.contains(source.name())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A materialized view of " + source
                    + " is not supported: it would get no rows. Copy them with INSERT SELECT");
        }
        if (isNew && ViewSources.isFinal(entry.query().orElseThrow())) {
            throw new UserException(ErrorCode.QUERY_IS_NOT_SUPPORTED_IN_MATERIALIZED_VIEW,
                    "Materialized view " + entry.name() + " cannot read " + source
                            + " with FINAL: it sees only the inserted block");
        }
    }

    @Override
    public void checkUsable(Catalog catalog) {
        catalog.require(entry.target().orElseThrow());
        ViewSources.of(entry)
                .filter(source -> !SystemTables.DATABASE.equals(source.database()))
                .ifPresent(catalog::require);
    }

    @Override
    public TableSource rows() {
        return new NoRows(describe(), entry.target().map(name -> Query.Select.allOf(FromItem.Table.of(name))),
                entry.target(), this::ownNames, this::lendsTarget);
    }

    /** Without this check, anybody who may insert into a table could read it through a view of their own. */
    private boolean lendsTarget() {
        QualifiedName target = entry.target().orElseThrow();
        try {
            return entry.innerTable().isPresent()
                    || server.definers().of(entry).seesWhole(Objects.requireNonNull(target.database()), target.name());
        } catch (UserException e) {
            return false; // without the definer, readers need grants on the target
        }
    }

    /** None for a view with a table of its own, and while its query cannot run. */
    private List<String> ownNames() {
        if (entry.innerTable().isPresent() || IS_NAMING.isBound()) {
            return List.of();
        }
        if (!entry.columns().isEmpty()) {
            return entry.columns().stream().map(CatalogColumn::name).toList();
        }
        try {
            return ScopedValue.where(IS_NAMING, true)
                    .call(() -> SelectExecutor.describe(entry.query().orElseThrow(), server.contextOf(entry),
                            resolver))
                    .names();
        } catch (UserException e) {
            return List.of(); // the rows of the target stay readable when the source is dropped
        }
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        throw new IllegalStateException("rows must go to the target of " + entry.name());
    }
}
