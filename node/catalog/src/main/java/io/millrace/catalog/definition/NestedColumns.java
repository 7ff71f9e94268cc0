package io.millrace.catalog.definition;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.Storage;
import io.millrace.sql.syntax.DdlStatement.TableElements;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Writes {@code n Nested(a Int8, b String)} as the arrays {@code n.a} and {@code n.b}. This happens before a statement is logged, so
 * neither another node nor a restart needs the session's {@code flatten_nested}. Immutable.
 */
public final class NestedColumns {
    private static final String SETTING = QuerySettings.FLATTEN_NESTED.name();

    private final Catalog catalog;
    private final String database;
    private final boolean flattens;

    /** {@code database} and {@code settings} are the session's. */
    public NestedColumns(Catalog catalog, String database, SettingValues settings) {
        this.catalog = catalog;
        this.database = database;
        this.flattens = settings.get(QuerySettings.FLATTEN_NESTED);
    }

    public DdlStatement flatten(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateTableOrView s -> {
                TableElements flat = withSettingOf(s.storage()).elements(s.definition());
                yield s.with(s.name(), flat, withoutSetting(s.storage()), s.comment());
            }
            case DdlStatement.AlterTable s -> alter(s);
            default -> statement;
        };
    }

    /** The setting may also stand among those of the table. */
    private NestedColumns withSettingOf(Storage storage) {
        String value = Settings.texts(storage.settings()).get(SETTING);
        return value == null ? this : new NestedColumns(catalog, database, SettingValues.DEFAULTS.with(SETTING, value));
    }

    private static Storage withoutSetting(Storage s) {
        return s.withSettings(s.settings().stream().filter(setting -> !setting.name().equals(SETTING)).toList());
    }

    private TableElements elements(TableElements written) {
        return written.withColumns(written.columns().stream().flatMap(c -> columns(c).stream()).toList());
    }

    private static boolean isNested(ColumnDefinition column) {
        return column.type() != null && column.type().name().equals("Nested");
    }

    private List<ColumnDefinition> columns(ColumnDefinition c) {
        if (!flattens || !isNested(c)) {
            return List.of(c);
        }
        if (c.defaultExpression() != null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Nested column " + c.name()
                            + " becomes several arrays, which cannot share one expression. Declare each array, or set "
                            + SETTING + " = 0");
        }
        TupleType row = (TupleType) TableEntries.typeOf(c).innerTypes().getFirst();
        return IntStream.range(0, row.elements().size())
                .mapToObj(i -> new ColumnDefinition(c.name() + "." + row.nameAt(i),
                        SqlParser.parseType(new ArrayType(row.elements().get(i)).text()), null, c.defaultKind(), null,
                        c.comment(), c.codecs(), c.ttl()))
                .toList();
    }

    private DdlStatement alter(DdlStatement.AlterTable s) {
        List<String> names = new ArrayList<>();
        catalog.entry(s.name().inDatabase(database))
                .ifPresent(table -> table.columns().forEach(c -> names.add(c.name())));
        List<AlterAction> actions = new ArrayList<>();
        for (AlterAction action : s.actions()) {
            actions.addAll(action instanceof AlterAction.AddColumn add ? additions(add, names) : List.of(action));
        }
        return new DdlStatement.AlterTable(s.name(), s.cluster(), actions);
    }

    /** @param names of the table's columns; gets the new ones */
    private List<AlterAction> additions(AlterAction.AddColumn add, List<String> names) {
        Optional<String> taken = isNested(add.column()) ? lastOf(add.column().name(), names) : Optional.empty();
        if (taken.isPresent()) {
            // Adding a column that exists is refused, or skipped with IF NOT EXISTS. Its type is never used.
            return List.of(new AlterAction.AddColumn(add.ifNotExists(),
                    ColumnDefinition.of(taken.get(), TypeName.of("Nothing")), null));
        }
        AlterAction.Place place = add.place() instanceof AlterAction.Place.After after
                ? new AlterAction.Place.After(lastOf(after.column(), names).orElse(after.column()))
                : add.place();
        List<AlterAction> actions = new ArrayList<>();
        for (ColumnDefinition column : columns(add.column())) {
            actions.add(new AlterAction.AddColumn(add.ifNotExists(), column, place));
            names.add(column.name());
            place = new AlterAction.Place.After(column.name());
        }
        return actions;
    }

    /** The column with this name, or else the last array of the nested table with this name. */
    private static Optional<String> lastOf(String name, List<String> names) {
        return names.contains(name) ? Optional.of(name)
                : names.reversed().stream().filter(n -> n.startsWith(name + ".")).findFirst();
    }
}
