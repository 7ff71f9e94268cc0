package io.millrace.database.table.dictionary;

import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.DictionaryTable;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** What CREATE DICTIONARY means. The constructor throws a UserException for a wrong definition. Immutable. */
public final class DictionaryDefinition {
    private final TableEntry entry;
    private final DictionaryClauses clauses;
    private final DictionaryLayout layout;
    private final List<String> keys;
    /** The columns after MIN and MAX of RANGE, or none. */
    private final List<String> bounds;
    private final boolean isSimple;
    private final TableDefinition table;

    public DictionaryDefinition(TableEntry entry) {
        this.entry = entry;
        if (!(((DdlStatement.CreateTable) entry.create())
                .as() instanceof DdlStatement.CreateSource.OfDictionary written)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A table with ENGINE = Dictionary is not supported: select from the dictionary itself");
        }
        this.clauses = written.clauses();
        this.layout = DictionaryLayout.find(clauses.layout().name())
                .orElseThrow(() -> unsupported("LAYOUT(" + clauses.layout().name() + ")"));
        List<Expression> key = Objects.requireNonNull(entry.storage().primaryKey()).expressions();
        this.keys = key.stream().map(Settings::text).toList();
        this.bounds = clauses.range() == null ? List.of() : List.of(clauses.range().min(), clauses.range().max());
        List<String> searched = searchedColumns();
        for (String name : searched) {
            if (entry.column(name).isEmpty() || Collections.frequency(searched, name) > 1) {
                throw new UserException(ErrorCode.INCORRECT_DICTIONARY_DEFINITION,
                        "Key " + name + " of dictionary " + entry.name() + " is not a column, or is listed twice");
            }
        }
        this.isSimple = clauses.layout().name().equals(layout.name()) && layout != DictionaryLayout.IP_TRIE
                && keys.size() == 1
                && entry.column(keys.getFirst()).orElseThrow().type() instanceof NumberType type
                && type.isWholeNumber();
        this.table = new TableDefinition(entry.database(), entry.name().name(), entry.uuid(), entry.engineName(),
                columns(), List.of(), List.of(), key, null);
    }

    private List<ColumnDefinition> columns() {
        List<ColumnDefinition> columns = new ArrayList<>();
        for (ColumnDefinition column : Definitions.of(entry, List.of()).columns()) {
            if (isSimple && keys.contains(column.name())) {
                columns.add(ColumnDefinition.plain(column.name(), NumberType.UINT64));
            } else if (bounds.contains(column.name())) {
                columns.add(ColumnDefinition.plain(column.name(), TypeTraits.plain(column.type())));
            } else {
                columns.add(column);
            }
        }
        if (layout == DictionaryLayout.RANGE_HASHED || layout == DictionaryLayout.IP_TRIE || layout.fetchesKeys()) {
            // ClickHouse's order for SELECT *. The other layouts keep the written order, on which stored queries may rely.
            List<String> first = isSimple ? searchedColumns() : Stream.concat(bounds.stream(), keys.stream()).toList();
            columns.sort(
                    Comparator.comparingInt(c -> first.contains(c.name()) ? first.indexOf(c.name()) : first.size()));
        }
        return columns;
    }

    /** Does not look at the source table, file or URL, which may be there only later. */
    public void check(ServerDefaults server) {
        checkLayout();
        DictionarySource source = source(server);
        source.check();
        if (layout.fetchesKeys() && !(source instanceof DictionaryQuery)) {
            throw unsupported("LAYOUT(" + clauses.layout().name() + ") with SOURCE(" + clauses.source().name() + ")");
        }
        if (clauses.minSeconds() > clauses.maxSeconds()) {
            throw error(ErrorCode.BAD_ARGUMENTS, "MIN of LIFETIME must not be greater than MAX");
        }
        settings();
        for (ColumnDefinition column : table.columns()) {
            if (column.expression() != null) {
                CompiledExpressions.compile(List.of(column.expression()), List.of(column.type()), new Schema(List.of()),
                        server.contexts());
            }
        }
    }

    /** @throws UserException ACCESS_DENIED (497) or UNKNOWN_USER (192) if its definer cannot read the source */
    public void checkRights(ServerDefaults server, TableResolver tables) {
        QueryContext context = server.contextOf(entry);
        try {
            DictionarySource source = source(server);
            source.need().ifPresent(context.principal()::require);
            source.check();
            if (source instanceof DictionaryQuery query) {
                query.checkRights(context.forTask(sourceDatabase(), context.allowance()).withSettings(settings()),
                        tables);
            }
        } catch (UserException e) {
            throw Definers.explained(entry, e);
        }
    }

    TableEntry entry() {
        return entry;
    }

    private void checkLayout() {
        requireOptions(clauses.layout(), "Layout", layout::takes, _ -> false);
        if (bounds.isEmpty() == (layout == DictionaryLayout.RANGE_HASHED)) {
            throw error(ErrorCode.BAD_ARGUMENTS,
                    "LAYOUT(RANGE_HASHED) needs RANGE(MIN column MAX column), and no other layout takes it");
        }
        if (layout == DictionaryLayout.RANGE_HASHED) {
            DataType min = typeOf(bounds.getFirst());
            DataType max = typeOf(bounds.getLast());
            if (!min.equals(max) || !RangeSearch.takes(min)) {
                throw error(ErrorCode.BAD_ARGUMENTS,
                        "MIN and MAX of RANGE must have the same type, a number, date or time of at most 64 bits, but they are "
                                + min.text() + " and " + max.text());
            }
            prefersLastRange();
            isNullBoundOpen();
        } else if (layout == DictionaryLayout.IP_TRIE) {
            if (keys.size() != 1 || typeOf(keys.getFirst()) != StringType.STRING) {
                throw error(ErrorCode.BAD_ARGUMENTS, "The key of LAYOUT(IP_TRIE) must be one String column");
            }
            isAttribute(keys.getFirst());
        } else if (layout == DictionaryLayout.CACHE) {
            cacheCells();
        }
    }

    DictionarySource source(ServerDefaults server) {
        return switch (clauses.source().name()) {
            case "CLICKHOUSE" -> new DictionaryQuery(this);
            case "FILE" -> new DictionaryFile(this, server);
            case "HTTP" -> new DictionaryUrl(this, server);
            default -> throw unsupported("SOURCE(" + clauses.source().name() + ")");
        };
    }

    public TableDefinition table() {
        return table;
    }

    DictionaryClauses clauses() {
        return clauses;
    }

    DictionaryLayout layout() {
        return layout;
    }

    List<String> keys() {
        return keys;
    }

    /** The keys, then MIN and MAX of a range. */
    List<String> searchedColumns() {
        return Stream.concat(keys.stream(), bounds.stream()).toList();
    }

    DictionaryTable.Key key() {
        List<DataType> types = keys.stream().map(this::typeOf).toList();
        if (layout == DictionaryLayout.IP_TRIE) {
            return new DictionaryTable.Key.InNetwork();
        }
        return bounds.isEmpty() ? new DictionaryTable.Key.Exact(types)
                : new DictionaryTable.Key.InRange(types, typeOf(bounds.getFirst()));
    }

    boolean isAttribute(String column) {
        return table.column(column).isPresent()
                && (!searchedColumns().contains(column) || flag(DictionaryLayout.KEY_IS_ATTRIBUTE, false));
    }

    private DataType typeOf(String column) {
        return TypeTraits.plain(table.column(column).orElseThrow().type());
    }

    /** What a source gives: the keys, MIN and MAX of a range, which may be NULL, and the attributes. */
    Schema schema() {
        return new Schema(
                Stream.concat(searchedColumns().stream(), table.columns().stream().map(ColumnDefinition::name))
                        .distinct()
                        .map(name -> new Field(name, bounds.contains(name) ? TypeTraits.asNullable(typeOf(name))
                                : table.column(name).orElseThrow().type()))
                        .toList());
    }

    /** As {@code system.dictionaries} names the layout. */
    String type() {
        return (isSimple || layout == DictionaryLayout.IP_TRIE ? "" : "ComplexKey") + layout.typeName();
    }

    /** Of the ranges that hold a point; otherwise the first. */
    boolean prefersLastRange() {
        String strategy = clauses.layout().option(DictionaryLayout.RANGE_STRATEGY).orElse("min");
        if (!strategy.equals("min") && !strategy.equals("max")) {
            throw error(ErrorCode.BAD_ARGUMENTS,
                    DictionaryLayout.RANGE_STRATEGY + " must be 'min' or 'max', not " + strategy);
        }
        return strategy.equals("max");
    }

    /** Otherwise a row with such a bound is left out. */
    boolean isNullBoundOpen() {
        return flag(DictionaryLayout.NULL_IS_OPEN, true);
    }

    int cacheCells() {
        String text = clauses.layout().option(DictionaryLayout.CELLS).orElse("");
        if (!text.matches("[1-9][0-9]{0,17}")) {
            throw error(ErrorCode.BAD_ARGUMENTS, "LAYOUT(CACHE) needs a positive SIZE_IN_CELLS, not '" + text + "'");
        }
        return Math.clamp(Long.parseLong(text), 1, Integer.MAX_VALUE);
    }

    private boolean flag(String option, boolean otherwise) {
        return clauses.layout().option(option).map(text -> switch (text.toLowerCase(Locale.ROOT)) {
            case "1", "true" -> true;
            case "0", "false" -> false;
            default -> throw error(ErrorCode.BAD_ARGUMENTS, option + " must be 0 or 1, not " + text);
        }).orElse(otherwise);
    }

    /** When what was read at this time is too old. The time is random, so that nodes do not all read the source at once. */
    Instant expiry(Instant readAt) {
        return clauses.maxSeconds() == 0 ? Instant.MAX
                : readAt.plusSeconds(RandomGenerator.getDefault()
                        .nextLong(Math.max(1, clauses.minSeconds()), clauses.maxSeconds() + 1));
    }

    /** For reading the source. */
    SettingValues settings() {
        return SettingValues.DEFAULTS
                .withStored(clauses.settings().stream().filter(setting -> setting.value() != null).toList());
    }

    String sourceDatabase() {
        return clauses.source().option("DB").filter(name -> !name.equals("currentDatabase()")).orElse(entry.database());
    }

    /** @param owner of the options, for messages */
    void requireOptions(DictionaryClauses.Clause clause, String owner, Predicate<String> isOption,
            Predicate<String> isPart) {
        Stream.concat(clause.options().keySet().stream().filter(isOption.negate()),
                clause.parts().stream().map(DictionaryClauses.Clause::name).filter(isPart.negate()))
                .findFirst()
                .ifPresent(name -> {
                    throw unsupported(owner + " option " + name);
                });
    }

    UserException unsupported(String what) {
        return error(ErrorCode.NOT_IMPLEMENTED, what + " is not supported");
    }

    UserException error(ErrorCode code, String message) {
        return new UserException(code, message + " (dictionary " + entry.name() + ")");
    }
}
