package io.millrace.catalog.definition;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.Expression;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.array.ArrayType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands of ALTER TABLE that change columns. Parts know a column by its id, so none of them has to change. Pure. */
final class ColumnAlteration {
    private ColumnAlteration() {}

    static TableEntry addColumn(TableEntry table, AlterAction.AddColumn a) {
        ClauseAlteration.require(table, TableKind.Feature.ADD_COLUMN, "ADD_COLUMN");
        String name = a.column().name();
        if (table.column(name).isPresent()) {
            if (a.ifNotExists()) {
                return table;
            }
            throw new UserException(ErrorCode.DUPLICATE_COLUMN, "Cannot add column " + name
                    + ": column with this name already exists in table " + table.name());
        }
        List<CatalogColumn> columns = new ArrayList<>(table.columns());
        columns.add(position(table, a.place(), columns.size()),
                new CatalogColumn(table.nextColumnId(), TableEntries.typeOf(a.column()), a.column()));
        return TableEdits.withColumns(table, columns, table.nextColumnId() + 1);
    }

    private static void requireChangeable(TableEntry table, String command) {
        ClauseAlteration.require(table, TableKind.Feature.ADD_COLUMN, command);
        if (table.kind() == TableKind.ICEBERG && !table.isKeyedLake()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    command.replace('_', ' ') + " is not supported for Iceberg table "
                            + table.name()
                            + ": columns can only be added. Drop the table, which leaves the lake as it is, change"
                            + " the column there with another engine, and create the table again");
        }
    }

    static TableEntry dropColumn(TableEntry table, AlterAction.DropColumn a) {
        requireChangeable(table, "DROP_COLUMN");
        List<CatalogColumn> dropped = named(table, a.column());
        if (dropped.isEmpty()) {
            return missing(table, a.column(), a.ifExists());
        }
        dropped.forEach(column -> AlterRules.checkDrop(table, column.name()));
        return TableEdits.withColumns(table, table.columns().stream().filter(c -> !dropped.contains(c)).toList(),
                table.nextColumnId());
    }

    static TableEntry renameColumn(TableEntry table, AlterAction.RenameColumn a) {
        requireChangeable(table, "RENAME_COLUMN");
        if (named(table, a.from()).isEmpty()) {
            return missing(table, a.from(), a.ifExists());
        }
        String cannot = "Cannot rename column " + a.from() + " of table " + table.name() + " to " + a.to() + ": ";
        if (table.column(a.from()).isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    cannot + "renaming a whole Nested column is not supported");
        }
        if (!named(table, a.to()).isEmpty()) {
            throw new UserException(ErrorCode.DUPLICATE_COLUMN, cannot + "that column already exists");
        }
        if (!nestedPrefix(a.from()).equals(nestedPrefix(a.to()))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, cannot + "it would enter or leave a Nested column");
        }
        ColumnMentions mentions = new ColumnMentions(table, a.from());
        AlterRules.checkRename(mentions);
        TableEntry clauses = ClauseAlteration.withTtl(TableEdits.withElements(table, mentions.elements(a.to())),
                mentions.ttl(a.to()));
        return TableEdits.withColumns(clauses,
                table.columns().stream().map(c -> c.with(mentions.renamed(c.written(), a.to()))).toList(),
                table.nextColumnId());
    }

    static TableEntry commentColumn(TableEntry table, AlterAction.CommentColumn a) {
        CatalogColumn old = table.column(a.column()).orElse(null);
        if (old == null) {
            if (a.ifExists()) {
                return table;
            }
            throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                    "Wrong column name. Cannot find column " + a.column() + " in table " + table.name());
        }
        ColumnDefinition w = old.written();
        return replace(table, old, new ColumnDefinition(w.name(), w.type(), w.nullable(), w.defaultKind(),
                w.defaultExpression(), a.comment(), w.codecs(), w.ttl()), null);
    }

    /** What the command does not state stays as it is. */
    static TableEntry modifyColumn(TableEntry table, AlterAction.ModifyColumn a) {
        ColumnDefinition given = a.column();
        if (given.ttl() != null) {
            TtlClauses.requireParts(table.kind(), table.name());
        }
        requireChangeable(table, "MODIFY_COLUMN");
        CatalogColumn old = table.column(given.name()).orElse(null);
        if (old == null) {
            return missing(table, given.name(), a.ifExists());
        }
        ColumnDefinition kept = old.written();
        DataType type = given.type() == null && given.nullable() == null ? old.declaredType()
                : TableEntries.typeOf(given);
        ColumnDefinition typed = type.equals(old.declaredType()) ? kept
                : ColumnDefinition.of(old.name(), SqlParser.parseType(type.text()));
        ColumnDefinition computed = given.defaultKind() == null ? kept : given;
        return replace(table, old,
                new ColumnDefinition(old.name(), typed.type(), typed.nullable(), computed.defaultKind(),
                        computed.defaultExpression(),
                        given.comment() == null ? kept.comment() : given.comment(),
                        given.codecs().isEmpty() ? kept.codecs() : given.codecs(),
                        given.ttl() == null ? kept.ttl() : given.ttl()),
                a.place());
    }

    static TableEntry removeProperty(TableEntry table, AlterAction.RemoveColumnProperty a) {
        AlterAction.ColumnProperty property = a.property();
        requireChangeable(table, "MODIFY_COLUMN");
        CatalogColumn old = table.column(a.column()).orElse(null);
        if (old == null) {
            return missing(table, a.column(), a.ifExists());
        }
        ColumnDefinition w = old.written();
        boolean isDefault = w.defaultKind() != null && w.defaultKind().name().equals(property.name());
        ColumnDefinition next = new ColumnDefinition(w.name(), w.type(), w.nullable(),
                isDefault ? null : w.defaultKind(), isDefault ? null : w.defaultExpression(),
                property == AlterAction.ColumnProperty.COMMENT ? null : w.comment(),
                property == AlterAction.ColumnProperty.CODEC ? List.of() : w.codecs(),
                property == AlterAction.ColumnProperty.TTL ? null : w.ttl());
        if (next.equals(w)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Column " + old.name() + " has no " + property + " to remove");
        }
        return replace(table, old, next, null);
    }

    private static TableEntry replace(TableEntry table, CatalogColumn old, ColumnDefinition written,
            AlterAction.@Nullable Place place) {
        CatalogColumn next = old.with(written);
        AlterRules.checkModify(table, old, next);
        int nextId = table.nextColumnId();
        if (next.isStored() != old.isStored()) {
            next = new CatalogColumn(nextId++, next.declaredType(), written); // so that old values never come back
        } else if (next.isStored() && !next.type().equals(old.type()) && table.kind() != TableKind.NULL
                && !table.isKeyedLake()
                && !table.kind().has(TableKind.Feature.STREAM)) {
            next = next.after(typeChange(table, old, next));
        }
        List<CatalogColumn> columns = new ArrayList<>(table.columns());
        int from = columns.indexOf(old);
        int to = position(table, place, from);
        columns.remove(from);
        columns.add(to > from ? to - 1 : to, next);
        return TableEdits.withColumns(table, columns, nextId);
    }

    private static TypeChange typeChange(TableEntry table, CatalogColumn old, CatalogColumn next) {
        boolean losesNull = old.type().isNullable() && !next.type().isNullable();
        Expression nullValue = losesNull ? next.written().defaultExpression() : null;
        if (losesNull && nullValue == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Column " + old.name() + " needs a DEFAULT that replaces NULL, to change from " + old.type().text()
                            + " to " + next.type().text());
        }
        return new TypeChange(table.schemaVersion() + 1, next.type(), nullValue,
                TableColumn.keepsValues(old.type(), next.type()));
    }

    private static int position(TableEntry table, AlterAction.@Nullable Place place, int otherwise) {
        return switch (place) {
            case null -> otherwise;
            case AlterAction.Place.First _ -> 0;
            case AlterAction.Place.After(String name) -> {
                List<CatalogColumn> before = named(table, name);
                if (before.isEmpty()) {
                    throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                            "Wrong column. Cannot find column " + name + " to insert after in table " + table.name());
                }
                yield table.columns().indexOf(before.getLast()) + 1;
            }
        };
    }

    /** The column with this name, or else the arrays of the Nested column with this name. */
    private static List<CatalogColumn> named(TableEntry table, String name) {
        return table.column(name)
                .map(List::of)
                .orElseGet(() -> table.columns()
                        .stream()
                        .filter(c -> c.name().startsWith(name + ".") && c.type() instanceof ArrayType)
                        .toList());
    }

    private static String nestedPrefix(String name) {
        return name.substring(0, name.indexOf('.') + 1);
    }

    private static TableEntry missing(TableEntry table, String column, boolean ifExists) {
        if (!ifExists) {
            throw new UserException(ErrorCode.NOT_FOUND_COLUMN_IN_BLOCK,
                    "Table " + table.name() + " has no column " + column);
        }
        return table;
    }
}
