package io.millrace.database.table.dictionary;

import io.millrace.database.catalog.TableEntry;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.formats.input.InputFormats;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What CREATE DICTIONARY means. The constructor throws a UserException for a wrong definition. Immutable. */
public final class DictionaryDefinition {
    private static final String COMPLEX = "COMPLEX_KEY_";
    private static final Map<String, String> LAYOUTS = Map.of("FLAT", "Flat", "HASHED", "Hashed", "SPARSE_HASHED",
            "SparseHashed", "HASHED_ARRAY", "HashedArray");
    /** They size ClickHouse's tables and change no result. */
    private static final Set<String> LAYOUT_HINTS = Set.of("INITIAL_ARRAY_SIZE", "MAX_ARRAY_SIZE", "PREALLOCATE",
            "SHARDS", "SHARD_LOAD_QUEUE_BACKLOG", "MAX_LOAD_FACTOR");
    private static final Set<String> FILE_OPTIONS = Set.of("PATH", "FORMAT");
    private static final Set<String> SOURCE_OPTIONS = Set.of("DB", "TABLE", "WHERE", "QUERY", "HOST", "PORT", "USER",
            "PASSWORD");

    private final TableEntry entry;
    private final DictionaryClauses clauses;
    private final List<String> keys;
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
        List<Expression> key = Objects.requireNonNull(entry.storage().primaryKey()).expressions();
        List<String> names = key.stream().map(Settings::text).toList();
        for (String name : names) {
            if (entry.column(name).isEmpty() || Collections.frequency(names, name) > 1) {
                throw new UserException(ErrorCode.INCORRECT_DICTIONARY_DEFINITION,
                        "Key " + name + " of dictionary " + entry.name() + " is not a column, or is listed twice");
            }
        }
        this.keys = names;
        this.isSimple = !clauses.layout().name().startsWith(COMPLEX) && names.size() == 1
                && entry.column(names.getFirst()).orElseThrow().type() instanceof NumberType type
                && type.isWholeNumber();
        List<ColumnDefinition> columns = new ArrayList<>();
        for (ColumnDefinition column : Definitions.of(entry, List.of()).columns()) {
            columns.add(
                    isSimple && names.contains(column.name()) ? ColumnDefinition.plain(column.name(), NumberType.UINT64)
                            : column);
        }
        this.table = new TableDefinition(entry.database(), entry.name().name(), entry.uuid(), entry.engineName(),
                columns, List.of(), List.of(), key, null);
    }

    /** Does not look at the source table or file, which may be created later. */
    public void check(Supplier<QueryContext> contexts) {
        require(LAYOUTS.containsKey(layoutName()), "LAYOUT(" + clauses.layout().name() + ")");
        clauses.layout()
                .options()
                .keySet()
                .forEach(name -> require(LAYOUT_HINTS.contains(name), "Layout option " + name));
        if (clauses.readsFile()) {
            checkFileSource();
        } else {
            checkTableSource();
        }
        if (clauses.minSeconds() > clauses.maxSeconds()) {
            throw error(ErrorCode.BAD_ARGUMENTS, "MIN of LIFETIME must not be greater than MAX");
        }
        settings();
        for (ColumnDefinition column : table.columns()) {
            if (column.expression() != null) {
                CompiledExpressions.compile(List.of(column.expression()), List.of(column.type()), new Schema(List.of()),
                        contexts);
            }
        }
    }

    private void checkTableSource() {
        require(clauses.source().name().equals("CLICKHOUSE"), "SOURCE(" + clauses.source().name() + ")");
        clauses.source()
                .options()
                .keySet()
                .forEach(name -> require(SOURCE_OPTIONS.contains(name), "Source option " + name));
        require(option("HOST").stream().allMatch(Set.of("localhost", "127.0.0.1", "::1")::contains)
                && option("PORT").stream().allMatch(Set.of("9000", "tcpPort()")::contains),
                "A source on another HOST or PORT");
        if (option("TABLE").isPresent() == option("QUERY").isPresent()) {
            throw error(ErrorCode.BAD_ARGUMENTS, "The source needs either TABLE or QUERY");
        }
        require(option("QUERY").isEmpty() || (option("WHERE").isEmpty() && clauses.expressions().isEmpty()),
                "QUERY together with WHERE or EXPRESSION");
        query();
    }

    private void checkFileSource() {
        clauses.source()
                .options()
                .keySet()
                .forEach(name -> require(FILE_OPTIONS.contains(name), "Source option " + name));
        if (FILE_OPTIONS.stream().anyMatch(name -> option(name).isEmpty())) {
            throw error(ErrorCode.BAD_ARGUMENTS, "SOURCE(FILE) needs PATH and FORMAT");
        }
        if (!InputFormats.isKnown(fileFormat())) {
            throw error(ErrorCode.UNKNOWN_FORMAT, "Unknown format " + fileFormat());
        }
        if (!clauses.expressions().isEmpty()) {
            throw error(ErrorCode.SUPPORT_IS_DISABLED, "An attribute cannot have an EXPRESSION with SOURCE(FILE)");
        }
    }

    public TableDefinition table() {
        return table;
    }

    DictionaryClauses clauses() {
        return clauses;
    }

    List<String> keys() {
        return keys;
    }

    /** The keys, then the attributes. */
    Schema schema() {
        return new Schema(Stream.concat(keys.stream(), table.columns().stream().map(ColumnDefinition::name))
                .distinct()
                .map(name -> new Field(name, table.column(name).orElseThrow().type()))
                .toList());
    }

    /** As {@code system.dictionaries} names the layout. */
    String type() {
        return (isSimple ? "" : "ComplexKey") + LAYOUTS.get(layoutName());
    }

    /** Of source rows with one key; the other layouts keep the first. */
    boolean keepsLastRow() {
        return layoutName().equals("FLAT");
    }

    /** As {@code system.dictionaries} names the source. */
    String sourceText() {
        return clauses.readsFile() ? "File: " + filePath() + ", " + fileFormat()
                : "ClickHouse: " + sourceDatabase() + "." + sourceTable().orElse("");
    }

    /** For reading the source. */
    SettingValues settings() {
        return SettingValues.of(Settings.texts(clauses.settings()));
    }

    String filePath() {
        return option("PATH").orElseThrow();
    }

    String fileFormat() {
        return option("FORMAT").orElseThrow();
    }

    String sourceDatabase() {
        return option("DB").filter(name -> !name.equals("currentDatabase()")).orElse(entry.database());
    }

    Optional<String> sourceTable() {
        return option("TABLE");
    }

    Query query() {
        Optional<String> name = sourceTable();
        if (name.isPresent()) {
            List<Expression> columns = schema().fields()
                    .stream()
                    .map(field -> clauses.expressions()
                            .getOrDefault(field.name(), Expression.Identifier.of(field.name())))
                    .toList();
            return SmallRows.select(columns, FromItem.Table.of(QualifiedName.of(sourceDatabase(), name.get())),
                    option("WHERE").map(SqlParser::parseExpression).orElse(null));
        }
        if (SqlParser.parse(option("QUERY").orElseThrow()).statement() instanceof Statement.SelectStatement select) {
            return select.query();
        }
        throw error(ErrorCode.INCORRECT_QUERY, "The QUERY of the source must be a SELECT");
    }

    private String layoutName() {
        return clauses.layout().name().replaceFirst("^" + COMPLEX, "");
    }

    private Optional<String> option(String name) {
        return Optional.ofNullable(clauses.source().options().get(name))
                .map(value -> value instanceof Expression.FunctionCall ? SqlText.format(value) : Settings.text(value))
                .filter(text -> !text.isEmpty());
    }

    private void require(boolean isSupported, String what) {
        if (!isSupported) {
            throw error(ErrorCode.NOT_IMPLEMENTED, what + " is not supported");
        }
    }

    private UserException error(ErrorCode code, String message) {
        return new UserException(code, message + " (dictionary " + entry.name() + ")");
    }
}
