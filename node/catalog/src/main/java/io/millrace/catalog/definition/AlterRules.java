package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.storage.part.TableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Refuses changes of columns that would break the order of stored parts, or the table's own expressions. Pure. */
final class AlterRules {
    private AlterRules() {}

    static void checkDrop(TableEntry table, String column) {
        ColumnMentions mentions = new ColumnMentions(table, column);
        for (CatalogColumn other : table.columns()) {
            if (!other.name().equals(column) && mentions.isIn(other.written().defaultExpression())) {
                throw refusal(ErrorCode.ILLEGAL_COLUMN, "drop", mentions, "column " + other.name() + " depends on it");
            }
        }
        checkNotNeeded(mentions);
    }

    private static void checkNotNeeded(ColumnMentions mentions) {
        if (mentions.isIn(keys(mentions.table())) || mentions.isInClauses()) {
            throw refusal(ErrorCode.UNKNOWN_IDENTIFIER, "drop", mentions, "a key, TTL, index or constraint uses it");
        }
        if (mentions.isIn(engineColumns(mentions.table()))) {
            throw forbidden("drop", mentions, "it is an argument of the engine");
        }
    }

    static void checkRename(ColumnMentions mentions) {
        if (mentions.isIn(keys(mentions.table())) || mentions.isIn(engineColumns(mentions.table()))) {
            throw forbidden("rename", mentions, "it is in a key or an argument of the engine");
        }
    }

    static void checkModify(TableEntry table, CatalogColumn old, CatalogColumn next) {
        ColumnMentions mentions = new ColumnMentions(table, old.name());
        if (old.isStored() && !next.isStored()) {
            checkNotNeeded(mentions);
        }
        // A lake's key may grow with that of its view. Its rows are written anew where the stored ones do not fit.
        if (!old.type().equals(next.type()) && !table.isKeyedLake()) {
            checkType(mentions, old.type(), next.type());
        }
        // It may have come with MODIFY ORDER BY. Older parts are sorted only while it has the same value in all their rows.
        DdlStatement.Key primary = table.storage().primaryKey();
        Expression value = next.written().defaultExpression();
        if (value != null && !(value instanceof Literal) && !value.equals(old.written().defaultExpression())
                && primary != null
                && mentions.isIn(sortingKey(table)) && !mentions.isIn(primary.expressions())) {
            throw forbidden("change the default of", mentions,
                    "it is in ORDER BY but not in PRIMARY KEY, so only a literal is allowed");
        }
    }

    private static void checkType(ColumnMentions mentions, DataType from, DataType to) {
        TableEntry table = mentions.table();
        boolean keepsValues = TableColumn.keepsValues(from, to);
        if (keys(table).stream()
                .anyMatch(key -> mentions.isIn(key) && !(keepsValues && key instanceof Expression.Identifier))) {
            throw forbidden("change the type of", mentions, "it is in a key, where only an Enum can be extended");
        }
        if (mentions.isIn(engineColumns(table))) {
            MergeVariant variant = EngineName.require(table.engineName()).variant();
            boolean isWider = from.isWholeNumber() && to.isWholeNumber()
                    && from.shape() instanceof Shape.OfInteger(int oldWidth, boolean wasSigned, _)
                    && to.shape() instanceof Shape.OfInteger(int width, boolean isSigned, _) && width > oldWidth
                    && isSigned == wasSigned;
            if (variant != MergeVariant.SUMMING && variant != MergeVariant.COALESCING
                    && !(variant == MergeVariant.REPLACING && isWider)) {
                throw forbidden("change the type of", mentions,
                        "it is an argument of the engine. Only the version of a ReplacingMergeTree can become a wider integer");
            }
        }
    }

    /** What can be told only after all commands of a statement. */
    static void checkResult(TableEntry before, TableEntry after) {
        if (!(after.create() instanceof DdlStatement.CreateTable create)) {
            return;
        }
        if (after.columns().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot drop all columns of table " + after.name());
        }
        if (before.columns().stream().anyMatch(CatalogColumn::isStored)
                && after.columns().stream().noneMatch(CatalogColumn::isStored)) {
            throw new UserException(ErrorCode.EMPTY_LIST_OF_COLUMNS_PASSED,
                    "Table " + after.name() + " needs at least one stored column");
        }
        TableRules.checkTable(create, after.engine().orElseThrow(), after.kind()); // as when the catalog is loaded
        List<Expression> appended = sortingKey(after).stream().skip(sortingKey(before).size()).toList();
        for (CatalogColumn column : after.columns()) {
            boolean isSameInOldRows = column.id() >= before.nextColumnId() && column.written().defaultKind() == null
                    && !column.name().contains(".");
            if (!isSameInOldRows && new ColumnMentions(after, column.name()).isIn(appended)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Cannot add column " + column.name() + " to the sorting key of " + after.name()
                                + ": it must be added by the same statement, have no default and not be nested");
            }
        }
    }

    private static List<Expression> sortingKey(TableEntry table) {
        return ClauseAlteration.sortingKey(table).expressions();
    }

    private static List<Expression> keys(TableEntry table) {
        List<Expression> keys = new ArrayList<>(sortingKey(table));
        Optional.ofNullable(table.storage().partitionBy()).ifPresent(key -> keys.addAll(key.expressions()));
        arguments(table).ifPresent(engine -> keys.addAll(engine.oldSyntax()));
        return keys;
    }

    private static List<Expression> engineColumns(TableEntry table) {
        return arguments(table).map(EngineArguments::ofVariant).orElse(List.of());
    }

    private static Optional<EngineArguments> arguments(TableEntry table) {
        return table.engine().filter(_ -> table.kind() == TableKind.MERGE_TREE).map(EngineArguments::of);
    }

    private static UserException forbidden(String verb, ColumnMentions of, String reason) {
        return refusal(ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN, verb, of, reason);
    }

    private static UserException refusal(ErrorCode code, String verb, ColumnMentions of, String reason) {
        return new UserException(code,
                "Cannot " + verb + " column " + of.column() + " of table " + of.table().name() + ": " + reason);
    }
}
