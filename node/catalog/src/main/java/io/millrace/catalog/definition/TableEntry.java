package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One table or view: its complete CREATE statement (database, UUID and columns filled in) and what that does not say.
 *
 * @param create the statement that SHOW CREATE prints, changed by ALTER
 * @param columns in the table's order; empty for a view without written columns
 * @param nextColumnId the id that the next added column gets
 * @param schemaVersion 0 at creation, one more with each ALTER
 * @param isDetached it exists and keeps its data, but cannot be used until ATTACH
 * @param unread what is stored of a table of kind {@link TableKind#UNREADABLE}, of which {@code create} has the name alone
 * @param history whether a job gives a materialized view the older rows of its source
 */
public record TableEntry(DdlStatement create, TableKind kind, List<CatalogColumn> columns, int nextColumnId,
        int schemaVersion,
        boolean isDetached, @Nullable UnreadDefinition unread, History history) {
    /** Format level 8 has the last two. */
    public enum History {
        NONE,
        /** The job has not ended. Inserts do not run the view. */
        FILLING,
        FILLED
    }

    public TableEntry {
        columns = List.copyOf(columns);
        if ((kind == TableKind.UNREADABLE) != (unread != null)) {
            throw new IllegalArgumentException("kind=" + kind + " unread=" + unread);
        }
    }

    public TableEntry(DdlStatement create, TableKind kind, List<CatalogColumn> columns, int nextColumnId,
            int schemaVersion,
            boolean isDetached, @Nullable UnreadDefinition unread) {
        this(create, kind, columns, nextColumnId, schemaVersion, isDetached, unread, History.NONE);
    }

    TableEntry(DdlStatement create, TableKind kind, List<CatalogColumn> columns, int nextColumnId, int schemaVersion,
            boolean isDetached) {
        this(create, kind, columns, nextColumnId, schemaVersion, isDetached, null);
    }

    static TableEntry unreadable(QualifiedName name, UUID uuid, boolean isDetached, UnreadDefinition unread) {
        return new TableEntry(
                DdlStatement.CreateTable.of(name, uuid, DdlStatement.TableElements.NONE, DdlStatement.Storage.NONE),
                TableKind.UNREADABLE, List.of(), TableEntries.FIRST_COLUMN_ID, 0, isDetached, unread);
    }

    /** @throws UserException UNKNOWN_TABLE (60) saying why no node of this version can use the table */
    public void requireReadable() {
        if (unread != null) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + name()
                    + " cannot be used: this version does not understand its definition. It keeps its data. Cause: "
                    + unread.reason());
        }
    }

    DdlStatement.CreateTableOrView statement() {
        if (create instanceof DdlStatement.CreateTableOrView statement) {
            return statement;
        }
        throw new IllegalStateException("not a table: " + create);
    }

    public QualifiedName name() {
        return statement().name();
    }

    public String database() {
        return Objects.requireNonNull(name().database());
    }

    public UUID uuid() {
        return Objects.requireNonNull(statement().uuid());
    }

    public DdlStatement.Storage storage() {
        return create instanceof DdlStatement.CreateTable t ? t.storage() : DdlStatement.Storage.NONE;
    }

    /** Columns, indexes and constraints as they are written; none for a view. */
    public DdlStatement.TableElements elements() {
        return create instanceof DdlStatement.CreateTable t ? t.definition() : DdlStatement.TableElements.NONE;
    }

    /** The engine as it was written; views have none. */
    public Optional<DdlStatement.Engine> engine() {
        return Optional.ofNullable(storage().engine());
    }

    /** The engine's name as {@code system.tables} shows it. */
    public String engineName() {
        return switch (kind) {
            case VIEW -> "View";
            case MATERIALIZED_VIEW -> "MaterializedView";
            case UNREADABLE -> "Unreadable";
            default -> engine().orElseThrow().name();
        };
    }

    /** Why an earlier release should have refused this definition, a part of which has no effect; empty if it is valid. */
    public Optional<String> ignoredPromise() {
        try {
            TableRules.checkColumns(this, Optional.empty());
            return Optional.empty();
        } catch (UserException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** The table's COMMENT; empty if it has none. */
    public String comment() {
        return Objects.requireNonNullElse(statement().comment(), "");
    }

    /** The hidden table of a materialized view that was made with an engine. */
    public Optional<QualifiedName> innerTable() {
        return TableEntries.innerOf(this);
    }

    /** The query of a view. */
    public Optional<Query> query() {
        return switch (create) {
            case DdlStatement.CreateView v -> Optional.of(v.query());
            case DdlStatement.CreateMaterializedView m -> Optional.of(m.query());
            default -> Optional.empty();
        };
    }

    /** Where a materialized view writes. */
    public Optional<QualifiedName> target() {
        return create instanceof DdlStatement.CreateMaterializedView m ? Optional.ofNullable(m.target())
                : Optional.empty();
    }

    /** The table that gets its rows: the target of a materialized view, or the table behind a Buffer or Distributed table. */
    public Optional<QualifiedName> passesTo() {
        return target().or(() -> TableArguments.destination(this));
    }

    /** The SQL SECURITY of a view or dictionary, if it has that clause. */
    public Optional<ViewSecurity> security() {
        return Optional.ofNullable(ViewSecurity.of(create));
    }

    /** The user as whom it runs; empty for the reader and for the node. */
    public Optional<String> definer() {
        return security().map(ViewSecurity::definer);
    }

    /** Whether it is a plain view with the rights of whoever reads it. */
    public boolean runsAsReader() {
        return kind == TableKind.VIEW
                && security().map(clause -> clause.kind() == ViewSecurity.Kind.INVOKER).orElse(true);
    }

    /** Whether it runs a query with the rights of its {@link #definer}, or else of the node. */
    public boolean hasOwnRights() {
        return (kind.isView() || kind == TableKind.DICTIONARY) && !runsAsReader();
    }

    /** Empty unless it is a refreshable view. */
    public Optional<RefreshClause> refresh() {
        return create instanceof DdlStatement.CreateMaterializedView m ? Optional.ofNullable(m.refresh())
                : Optional.empty();
    }

    public boolean isIncremental() {
        return refresh().filter(RefreshClause::isIncremental).isPresent();
    }

    /** Whether it is an Iceberg table with ORDER BY. Such a table follows an incremental view, and takes no inserts. */
    public boolean isKeyedLake() {
        return kind == TableKind.ICEBERG && storage().orderBy() != null;
    }

    /** The column of that name. */
    public Optional<CatalogColumn> column(String columnName) {
        return columns.stream().filter(c -> c.name().equals(columnName)).findFirst();
    }

    public Optional<CatalogColumn> column(int id) {
        return columns.stream().filter(c -> c.id() == id).findFirst();
    }

    /** Whether each column of an earlier entry is still there, with its name, type and default. */
    public boolean keepsColumnsOf(TableEntry earlier) {
        return earlier.columns.stream()
                .allMatch(
                        old -> column(old.id())
                                .filter(now -> now.name().equals(old.name()) && now.type().equals(old.type())
                                        && now.sinceVersion() == old.sinceVersion()
                                        && now.written().defaultKind() == old.written().defaultKind() && Objects.equals(
                                                now.written().defaultExpression(), old.written().defaultExpression()))
                                .isPresent());
    }

    /** The stored columns that another table has under the same name with another type. */
    public List<CatalogColumn> retypedSince(TableEntry other) {
        return columns.stream()
                .filter(own -> own.isStored()
                        && other.column(own.name()).filter(old -> !old.type().equals(own.type())).isPresent())
                .toList();
    }

    TableEntry detached(boolean detached) {
        return new TableEntry(create, kind, columns, nextColumnId, schemaVersion, detached, unread, history);
    }

    public boolean isFilling() {
        return history == History.FILLING;
    }

    TableEntry with(History other) {
        return new TableEntry(create, kind, columns, nextColumnId, schemaVersion, isDetached, unread, other);
    }

    /** The UUID of a materialized view's hidden table. */
    public static UUID innerIdOf(UUID view) {
        return UUID.nameUUIDFromBytes(("inner/" + view).getBytes(StandardCharsets.UTF_8));
    }
}
