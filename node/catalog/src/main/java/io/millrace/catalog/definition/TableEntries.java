package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.NullableType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Makes catalog entries of complete CREATE statements, and refuses by name what no entry can hold. */
final class TableEntries {
    static final int FIRST_COLUMN_ID = 1;

    static final Comparator<TableEntry> VIEWS_FIRST = Comparator
            .comparingInt((TableEntry t) -> t.kind() == TableKind.MATERIALIZED_VIEW ? 0
                    : t.kind().has(TableKind.Feature.STREAM) ? 1 : 2);

    private TableEntries() {}

    /** The entries of one CREATE: the inner table of a materialized view first, the named one last. */
    static List<TableEntry> of(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateTable s -> List.of(table(s));
            case DdlStatement.CreateView s -> List.of(entry(s, TableKind.VIEW));
            case DdlStatement.CreateMaterializedView s -> materializedView(s);
            default -> throw new IllegalStateException("not a CREATE of a table: " + statement);
        };
    }

    private static List<TableEntry> materializedView(DdlStatement.CreateMaterializedView s) {
        if (s.refresh() == null && ViewSources.of(s.query()).isEmpty()) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                    "Materialized view " + s.name() + " reads from no table, so no insert could ever run it");
        }
        if (s.target() != null) {
            return List.of(view(s, s.target()));
        }
        if (s.storage().engine() == null) {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "You must specify where to save results of a MaterializedView query:"
                            + " either ENGINE or an existing table in a TO clause");
        }
        QualifiedName inner = innerName(Objects.requireNonNull(s.name().database()), Objects.requireNonNull(s.uuid()));
        UUID uuid = TableEntry.innerIdOf(Objects.requireNonNull(s.uuid()));
        TableEntry table = table(DdlStatement.CreateTable.of(inner, uuid, s.definition(), s.storage()));
        return List.of(table, view(s, inner));
    }

    /** Without OR REPLACE, so that the stored definition is one that earlier releases read. */
    private static TableEntry view(DdlStatement.CreateMaterializedView s, QualifiedName target) {
        // The columns of an incremental view follow its sources, and only its hidden table records them.
        boolean isIncremental = s.refresh() != null && s.refresh().isIncremental();
        return entry(
                new DdlStatement.CreateMaterializedView(false, s.ifNotExists(), s.name(), s.uuid(), s.cluster(), target,
                        isIncremental ? DdlStatement.TableElements.NONE : s.definition(), DdlStatement.Storage.NONE,
                        false, s.refresh(), s.query(), s.comment(),
                        s.security()),
                TableKind.MATERIALIZED_VIEW).with(s.populate() ? TableEntry.History.FILLING : TableEntry.History.NONE);
    }

    /** The hidden table of a materialized view created with an engine. */
    static Optional<QualifiedName> innerOf(TableEntry view) {
        if (view.kind() == TableKind.UNREADABLE) {
            return Optional.of(innerName(view.database(), view.uuid())); // if there is one
        }
        return view.target().filter(t -> t.equals(innerName(view.database(), view.uuid())));
    }

    static QualifiedName innerName(String database, UUID viewUuid) {
        return QualifiedName.of(database, ".inner_id." + viewUuid);
    }

    private static TableEntry table(DdlStatement.CreateTable s) {
        if (s.temporary()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Temporary tables are not supported");
        }
        DdlStatement.Engine engine = s.storage().engine();
        if (engine == null) {
            throw new UserException(ErrorCode.ENGINE_REQUIRED, "Table " + s.name() + " needs an ENGINE clause");
        }
        TableKind kind = EngineName.require(engine.name()).kind();
        if (s.definition().columns().isEmpty()) {
            throw new UserException(ErrorCode.INCORRECT_QUERY,
                    "Incorrect CREATE query: required list of column descriptions or AS section or SELECT.");
        }
        TableRules.checkTable(s, engine, kind);
        return entry(s, kind);
    }

    private static TableEntry entry(DdlStatement.CreateTableOrView create, TableKind kind) {
        List<CatalogColumn> columns = new ArrayList<>();
        Set<String> names = new HashSet<>();
        int id = FIRST_COLUMN_ID;
        for (DdlStatement.ColumnDefinition column : create.definition().columns()) {
            if (!names.add(column.name())) {
                throw new UserException(ErrorCode.DUPLICATE_COLUMN, "Cannot add column " + column.name()
                        + ": column with this name already exists");
            }
            columns.add(new CatalogColumn(id++, typeOf(column), column));
        }
        return new TableEntry(create, kind, columns, id, 0, false);
    }

    /** The resolved type of a column, NULL and NOT NULL applied. */
    static DataType typeOf(DdlStatement.ColumnDefinition column) {
        TypeName written = column.type();
        if (written == null) {
            throw new UserException(ErrorCode.EMPTY_LIST_OF_COLUMNS_QUERIED,
                    "Column " + column.name() + " has no type; write one beside its default");
        }
        DataType type = DataTypes.parseDeclared(written.toString());
        if (!Boolean.TRUE.equals(column.nullable())) {
            return type;
        }
        return switch (type) {
            case NullableType n -> n;
            case LowCardinalityType lc when lc.inner() instanceof NullableType -> lc;
            case LowCardinalityType lc -> new LowCardinalityType(new NullableType(lc.inner()));
            case DataType a when !a.canBeNullable() -> throw new UserException(ErrorCode.ILLEGAL_TYPE_OF_ARGUMENT,
                    "Nested type " + a.text() + " cannot be inside Nullable type");
            default -> new NullableType(type);
        };
    }

    static TableEntry renamed(TableEntry t, QualifiedName to) {
        DdlStatement.CreateTableOrView old = t.statement();
        DdlStatement create = old.with(to, old.definition(), old.storage(), old.comment());
        return new TableEntry(create, t.kind(), t.columns(), t.nextColumnId(), t.schemaVersion(), t.isDetached())
                .with(t.history());
    }
}
