package io.millrace.server.catalog;

import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of ALTER TABLE that change columns. Pure. */
final class ColumnAlteration {
    private ColumnAlteration() {}

    static TableEntry addColumn(TableEntry table, AlterAction.AddColumn a) {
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
        return TableEdits.withColumns(table, columns, table.nextColumnId() + 1);
    }

    static TableEntry commentColumn(TableEntry table, AlterAction.CommentColumn a) {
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
        return TableEdits.withColumns(table, columns, table.nextColumnId());
    }

    /** Only the TTL can change. The type may be repeated. */
    static TableEntry modifyColumn(TableEntry table, AlterAction.ModifyColumn a) {
        DdlStatement.ColumnDefinition w = a.column();
        if (w.ttl() == null || a.place() != null || w.nullable() != null || w.defaultKind() != null
                || w.comment() != null || !w.codecs().isEmpty()
                || (w.type() != null && table.column(w.name())
                        .filter(old -> !old.declaredType().equals(TableEntries.typeOf(w)))
                        .isPresent())) {
            throw Alteration.unsupported("MODIFY COLUMN of anything but the TTL");
        }
        return withColumnTtl(table, w.name(), a.ifExists(), w.ttl());
    }

    static TableEntry removeProperty(TableEntry table, AlterAction.RemoveColumnProperty a) {
        if (a.property() != AlterAction.ColumnProperty.TTL) {
            throw Alteration.unsupported("MODIFY COLUMN … REMOVE " + a.property());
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
        return TableEdits.withColumns(table, columns, table.nextColumnId());
    }
}
