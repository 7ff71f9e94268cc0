package io.millrace.server.catalog;

import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One command of ALTER TABLE on one entry. Pure. */
final class Alteration {
    private Alteration() {}

    /** @throws UserException when the command cannot be; NOT_IMPLEMENTED (48) by name for what this version has not */
    static TableEntry apply(TableEntry table, AlterAction action) {
        return switch (action) {
            case AlterAction.AddColumn a -> addColumn(table, a);
            case AlterAction.ModifyQuery a -> modifyQuery(table, a.query());
            case AlterAction.CommentColumn a -> commentColumn(table, a);
            case AlterAction.DropColumn a -> throw unsupported("DROP COLUMN");
            case AlterAction.ClearColumn a -> throw unsupported("CLEAR COLUMN");
            case AlterAction.ModifyColumn a -> modifyColumn(table, a);
            case AlterAction.RemoveColumnProperty a -> removeProperty(table, a);
            case AlterAction.RenameColumn a -> throw unsupported("RENAME COLUMN");
            case AlterAction.ModifySetting a -> throw unsupported("MODIFY SETTING");
            case AlterAction.ResetSetting a -> throw unsupported("RESET SETTING");
            case AlterAction.ModifyComment a -> throw unsupported("MODIFY COMMENT");
            case AlterAction.ModifyOrderBy a -> throw unsupported("MODIFY ORDER BY");
            case AlterAction.ModifyTtl a -> withTtl(table, a.ttl());
            case AlterAction.RemoveTtl a -> removeTtl(table);
            case AlterAction.MaterializeTtl _,AlterAction.DropPart _,AlterAction.DropPartition _ ->
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A change of parts cannot be run from the DDL log");
            case AlterAction.DetachPartition a -> throw unsupported("DETACH PARTITION");
            case AlterAction.AttachPartition a -> throw unsupported("ATTACH PARTITION");
            case AlterAction.DeleteRows a -> throw unsupported("DELETE");
            case AlterAction.UpdateRows a -> throw unsupported("UPDATE");
        };
    }

    private static UserException unsupported(String what) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, "ALTER TABLE … " + what + " is not supported");
    }

    private static TableEntry addColumn(TableEntry table, AlterAction.AddColumn a) {
        if (!table.kind().has(TableKind.Feature.ADD_COLUMN)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Alter of type 'ADD_COLUMN' is not supported by storage "
                    + table.engineName() + "; drop and create table " + table.name() + " instead");
        }
        String name = a.column().name();
        if (table.column(name).isPresent()) {
            if (a.ifNotExists()) {
                return table;
            }
            throw new UserException(ErrorCode.DUPLICATE_COLUMN, "Cannot add column " + name
                    + ": column with this name already exists in table " + table.name());
        }
        DataType type = TableEntries.typeOf(a.column());
        List<CatalogColumn> columns = new ArrayList<>(table.columns());
        int at = switch (a.place()) {
            case null -> columns.size();
            case AlterAction.Place.First first -> 0;
            case AlterAction.Place.After after -> columns.indexOf(table.column(after.column())
                    .orElseThrow(() -> new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                            "Wrong column. Cannot find column " + after.column() + " to insert after in table "
                                    + table.name())))
                    + 1;
        };
        columns.add(at, new CatalogColumn(table.nextColumnId(), type, a.column()));
        return withColumns(table, columns, table.nextColumnId() + 1);
    }

    private static TableEntry commentColumn(TableEntry table, AlterAction.CommentColumn a) {
        List<CatalogColumn> columns = new ArrayList<>(table.columns());
        int at = columns.indexOf(table.column(a.column()).orElse(null));
        if (at < 0) {
            if (a.ifExists()) {
                return table;
            }
            throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                    "Wrong column name. Cannot find column " + a.column() + " in table " + table.name());
        }
        CatalogColumn old = columns.get(at);
        DdlStatement.ColumnDefinition w = old.written();
        columns.set(at,
                new CatalogColumn(old.id(), old.declaredType(),
                        new DdlStatement.ColumnDefinition(w.name(), w.type(), w.nullable(),
                                w.defaultKind(), w.defaultExpression(), a.comment(), w.codecs(), w.ttl())));
        return withColumns(table, columns, table.nextColumnId());
    }

    private static TableEntry removeTtl(TableEntry table) {
        if (table.storage().ttl().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table.name() + " has no TTL to remove");
        }
        return withTtl(table, List.of());
    }

    private static TableEntry withTtl(TableEntry table, List<DdlStatement.TtlElement> ttl) {
        TtlClauses.check(ttl, table.kind(), table.name());
        DdlStatement.CreateTable create = (DdlStatement.CreateTable) table.create();
        DdlStatement.Storage old = create.storage();
        DdlStatement.Storage storage = new DdlStatement.Storage(old.engine(), old.partitionBy(), old.primaryKey(),
                old.orderBy(), old.sampleBy(), ttl, old.settings());
        return new TableEntry(
                new DdlStatement.CreateTable(create.mode(), create.temporary(), create.ifNotExists(), create.name(),
                        create.uuid(), create.cluster(), create.definition(), storage, create.as(), create.comment()),
                table.kind(), table.columns(), table.nextColumnId(), table.schemaVersion() + 1, table.isDetached());
    }

    /** Only the TTL can change. The type may be repeated. */
    private static TableEntry modifyColumn(TableEntry table, AlterAction.ModifyColumn a) {
        DdlStatement.ColumnDefinition w = a.column();
        if (w.ttl() == null || a.place() != null || w.nullable() != null || w.defaultKind() != null
                || w.comment() != null || !w.codecs().isEmpty()
                || (w.type() != null && table.column(w.name())
                        .filter(old -> !old.declaredType().equals(TableEntries.typeOf(w)))
                        .isPresent())) {
            throw unsupported("MODIFY COLUMN of anything but the TTL");
        }
        return withColumnTtl(table, w.name(), a.ifExists(), w.ttl());
    }

    private static TableEntry removeProperty(TableEntry table, AlterAction.RemoveColumnProperty a) {
        if (a.property() != AlterAction.ColumnProperty.TTL) {
            throw unsupported("MODIFY COLUMN … REMOVE " + a.property());
        }
        return withColumnTtl(table, a.column(), a.ifExists(), null);
    }

    private static TableEntry withColumnTtl(TableEntry table, String name, boolean ifExists, @Nullable Expression ttl) {
        TtlClauses.requireParts(table.kind(), table.name());
        CatalogColumn old = table.column(name).orElse(null);
        if (old == null) {
            if (ifExists) {
                return table;
            }
            throw new UserException(ErrorCode.NOT_FOUND_COLUMN_IN_BLOCK,
                    "Table " + table.name() + " has no column " + name);
        }
        DdlStatement.ColumnDefinition w = old.written();
        if (ttl == null && w.ttl() == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Column " + name + " has no TTL to remove");
        }
        List<CatalogColumn> columns = new ArrayList<>(table.columns());
        columns.set(columns.indexOf(old),
                new CatalogColumn(old.id(), old.declaredType(), new DdlStatement.ColumnDefinition(w.name(), w.type(),
                        w.nullable(), w.defaultKind(), w.defaultExpression(), w.comment(), w.codecs(), ttl)));
        return withColumns(table, columns, table.nextColumnId());
    }

    private static TableEntry withColumns(TableEntry table, List<CatalogColumn> columns, int nextColumnId) {
        DdlStatement.CreateTable create = (DdlStatement.CreateTable) table.create();
        DdlStatement.TableElements old = create.definition();
        DdlStatement.TableElements elements = new DdlStatement.TableElements(
                columns.stream().map(CatalogColumn::written).toList(),
                old.indexes(), old.constraints());
        return new TableEntry(
                new DdlStatement.CreateTable(create.mode(), create.temporary(), create.ifNotExists(), create.name(),
                        create.uuid(), create.cluster(), elements, create.storage(), create.as(), create.comment()),
                table.kind(), columns,
                nextColumnId, table.schemaVersion() + 1, table.isDetached());
    }

    private static TableEntry modifyQuery(TableEntry table, Query query) {
        if (!(table.create() instanceof DdlStatement.CreateMaterializedView m)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "MODIFY QUERY is for materialized views; " + table.name() + " is " + table.engineName());
        }
        if (ViewSources.of(query).isEmpty()) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                    "The new query of " + table.name() + " reads from no table");
        }
        return new TableEntry(
                new DdlStatement.CreateMaterializedView(m.ifNotExists(), m.name(), m.uuid(), m.cluster(), m.target(),
                        m.definition(), m.storage(), m.populate(), query, m.comment()),
                table.kind(), table.columns(),
                table.nextColumnId(), table.schemaVersion() + 1, table.isDetached());
    }
}
