package io.millrace.catalog.definition;

import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the arguments, key and settings of an engine outside the MergeTree family. Throws a UserException for wrong ones. Pure. */
public record EngineClause(TableEntry table) {
    public List<Expression> arguments() {
        return table.engine().orElseThrow().argumentList();
    }

    public void requireArguments(int least, int most, String expected) {
        if (arguments().size() < least || arguments().size() > most) {
            throw error(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "The engine takes " + expected + ", but has " + arguments().size());
        }
    }

    /** A string or a bare word. */
    public String text(int position) {
        return switch (arguments().get(position)) {
            case Literal.StringLiteral string -> string.value();
            case Expression.Identifier word -> word.joined();
            default -> throw wrong(position, "a name or a string");
        };
    }

    /** 0 if the argument is left out. */
    public long number(int position) {
        return position >= arguments().size() ? 0 : switch (arguments().get(position)) {
            case Literal.IntegerLiteral n when n.value().signum() >= 0 && n.value().bitLength() < Long.SIZE ->
                n.value().longValue();
            case Literal.BooleanLiteral flag -> flag.value() ? 1 : 0;
            default -> throw wrong(position, "an integer from 0");
        };
    }

    <E extends Enum<E>> E word(int position, List<E> allowed) {
        return allowed.stream()
                .filter(each -> each.name().equalsIgnoreCase(text(position)))
                .findFirst()
                .orElseThrow(() -> wrong(position, "one of " + allowed));
    }

    public List<CatalogColumn> storedColumns() {
        return table.columns().stream().filter(CatalogColumn::isStored).toList();
    }

    public String singleKey() {
        if (primaryKey().size() != 1) {
            throw error(ErrorCode.BAD_ARGUMENTS, "The PRIMARY KEY must be one column");
        }
        return primaryKey().getFirst();
    }

    List<String> primaryKey() {
        DdlStatement.Key key = table.storage().primaryKey();
        if (key == null || key.elements().isEmpty()) {
            throw error(ErrorCode.BAD_ARGUMENTS, "The engine needs a PRIMARY KEY");
        }
        return keyColumns(key.expressions(), ErrorCode.UNKNOWN_IDENTIFIER);
    }

    List<String> keyColumns(List<Expression> written, ErrorCode ifUnknown) {
        return written.stream().map(each -> {
            if (!(each instanceof Expression.Identifier name)) {
                throw error(ErrorCode.BAD_ARGUMENTS,
                        "Key " + SqlText.expression(each) + " must be the name of a column");
            }
            if (storedColumns().stream().noneMatch(column -> column.name().equals(name.joined()))) {
                throw error(ifUnknown, "Key " + name.joined() + " is not a stored column");
            }
            return name.joined();
        }).toList();
    }

    /**
     * @param free settings that may have any value
     * @param fixed settings that are supported only with this value
     */
    public void checkSettings(Set<String> free, Map<String, String> fixed) {
        Settings.texts(table.storage().settings()).forEach((name, value) -> {
            if (!free.contains(name) && !value.equals(fixed.get(name))) {
                throw fixed.containsKey(name)
                        ? error(ErrorCode.NOT_IMPLEMENTED, "Setting " + name + " = " + value + " is not supported")
                        : error(table.kind() == TableKind.JOIN ? ErrorCode.BAD_ARGUMENTS : ErrorCode.UNKNOWN_SETTING,
                                "Unknown setting " + name);
            }
        });
    }

    Optional<String> setting(String name) {
        return Optional.ofNullable(Settings.texts(table.storage().settings()).get(name));
    }

    /** The same table with another engine clause, and the same schema version. */
    TableEntry replaced(DdlStatement.Storage storage, TableKind kind, List<CatalogColumn> columns) {
        TableEntry edited = TableEdits.withColumns(TableEdits.withStorage(table, storage), columns,
                table.nextColumnId());
        return new TableEntry(edited.create(), kind, columns,
                table.nextColumnId() + columns.size() - table.columns().size(),
                table.schemaVersion(), table.isDetached());
    }

    private UserException wrong(int position, String expected) {
        return error(ErrorCode.BAD_ARGUMENTS, "Engine argument " + (position + 1) + " must be " + expected + ", not "
                + SqlText.expression(arguments().get(position)));
    }

    public UserException error(ErrorCode code, String message) {
        return new UserException(code, message + " (" + table.engineName() + " table " + table.name() + ")");
    }
}
