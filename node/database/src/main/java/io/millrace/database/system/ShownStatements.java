package io.millrace.database.system;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.UnreadDefinition;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.TableElements;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * CREATE statements as people may see them, in ClickHouse's form: without UUID, with ClickHouse's names of types, and with secrets
 * hidden. What is shown can be run again.
 */
public final class ShownStatements {
    private static final String GRANULARITY = "index_granularity";

    private final Catalog catalog;
    private final Function<TableEntry, List<ColumnDefinition>> viewColumns;

    /** @param viewColumns what a view answers now; nothing when it cannot be told */
    public ShownStatements(Catalog catalog, Function<TableEntry, List<ColumnDefinition>> viewColumns) {
        this.catalog = catalog;
        this.viewColumns = viewColumns;
    }

    /** What SHOW CREATE prints, over several lines. */
    public String text(TableEntry table) {
        UnreadDefinition unread = table.unread();
        return unread == null ? SecretText.hideInUrls(format(shown(table)))
                : SecretText.hide(unread.create());
    }

    /** What SHOW CREATE prints for a temporary table. */
    public static String temporaryText(TableEntry table) {
        return SqlText.format(new DdlStatement.CreateTable(DdlStatement.CreateMode.CREATE, true, false,
                QualifiedName.of(table.name().name()), null, null,
                new TableElements(columns(table), List.of(), table.elements().constraints()), table.storage(), null,
                table.comment().isEmpty() ? null : table.comment()));
    }

    /** The CREATE statement as {@code system.tables} has it. */
    String line(TableEntry table) {
        return line(text(table));
    }

    static String line(Query query) {
        return line(SecretText.hideInUrls(format(new Statement.SelectStatement(query))));
    }

    /** What SHOW CREATE prints for a table that every node has by itself. */
    public static String builtIn(TableSource source) {
        TableDefinition table = source.definition();
        QualifiedName name = QualifiedName.of(table.database(), table.name());
        TableElements columns = new TableElements(table.columns()
                .stream()
                .map(c -> new ColumnDefinition(c.name(), SqlParser.parseType(c.type().text()), null,
                        c.expression() == null ? null : DdlStatement.DefaultKind.ALIAS, c.expression(), null, List.of(),
                        null))
                .toList(), List.of(), List.of());
        return source.viewQuery()
                .map(query -> SqlText
                        .format(new DdlStatement.CreateView(false, false, name, null, null, columns, query, null,
                                null)))
                .orElseGet(() -> SqlText
                        .format(DdlStatement.CreateTable.of(name, null, columns, DdlStatement.Storage.NONE))
                        + "\nENGINE = " + table.engine());
    }

    /** Line ends inside literals are escaped, so every one that is left is layout. */
    static String line(String text) {
        return text.replaceAll("\\(\\s*\\n\\s*", "(")
                .replaceAll("\\s*\\n\\s*\\)", ")")
                .replaceAll("\\s*\\n\\s*", " ");
    }

    private static String format(Statement statement) {
        return SqlText.show(statement, ShownStatements::spelling);
    }

    /** {@code count} for {@code COUNT}. An alias of a function stays. */
    public static String spelling(String written) {
        FunctionDefinition scalar = BuiltInFunctions.registry().find(written);
        String own = scalar == null ? AggregateRegistry.builtIn().canonicalName(written) : scalar.name();
        return own != null && own.equalsIgnoreCase(written) ? own : written;
    }

    private DdlStatement shown(TableEntry table) {
        return switch (table.create()) {
            case DdlStatement.CreateTable s ->
                new DdlStatement.CreateTable(DdlStatement.CreateMode.CREATE, s.temporary(), false, s.name(), null, null,
                        s.definition().withColumns(columns(table)),
                        storage(s.storage(), table.kind()),
                        s.as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses clauses)
                                ? new DdlStatement.CreateSource.OfDictionary(SecretText.shown(clauses))
                                : s.as(),
                        s.comment());
            case DdlStatement.CreateView s ->
                new DdlStatement.CreateView(false, false, s.name(), null, null, viewElements(table), s.query(),
                        s.comment(), s.security());
            case DdlStatement.CreateMaterializedView s -> {
                Optional<TableEntry> inner = table.innerTable().flatMap(catalog::entry);
                yield new DdlStatement.CreateMaterializedView(false, false, s.name(), null, null,
                        inner.isPresent() ? null : s.target(), viewElements(table),
                        inner.map(t -> storage(t.storage(), t.kind())).orElse(DdlStatement.Storage.NONE), false,
                        table.refresh().map(refresh -> refresh.withEmptyStart(false)).orElse(null), s.query(),
                        s.comment(), s.security());
            }
            default -> table.create();
        };
    }

    private TableElements viewElements(TableEntry view) {
        TableElements inner = view.innerTable()
                .flatMap(catalog::entry)
                .map(TableEntry::elements)
                .orElse(TableElements.NONE);
        return view.isIncremental() ? inner
                : inner.withColumns(view.columns().isEmpty() ? viewColumns.apply(view) : columns(view));
    }

    private static List<ColumnDefinition> columns(TableEntry table) {
        return table.columns().stream().map(ShownStatements::column).toList();
    }

    private static ColumnDefinition column(CatalogColumn column) {
        ColumnDefinition w = column.written();
        return new ColumnDefinition(w.name(), SqlParser.parseType(column.declaredType().text()), null, w.defaultKind(),
                w.defaultExpression(), w.comment(), ShownCodecs.of(column), w.ttl());
    }

    /** The text from the engine's name on, as {@code system.tables.engine_full} has it. */
    String engineFull(TableEntry table) {
        if (table.unread() != null || table.kind() == TableKind.DICTIONARY
                || !(shown(table) instanceof DdlStatement.CreateTable s)) {
            return "";
        }
        DdlStatement.CreateTable bare = new DdlStatement.CreateTable(s.mode(), false, false, s.name(), null, null,
                TableElements.NONE, s.storage(), null, null);
        String text = line(format(bare));
        return text.substring(text.indexOf("ENGINE = ") + "ENGINE = ".length());
    }

    private static DdlStatement.Storage storage(DdlStatement.Storage s, TableKind kind) {
        List<Setting> settings = new ArrayList<>(s.settings()
                .stream()
                .filter(setting -> !setting.name().equals(KeeperMapDefinition.MAP_ID))
                .map(SecretText::shown)
                .toList());
        // The old syntax has the granularity among its arguments.
        boolean hasKeyClause = s.orderBy() != null || s.primaryKey() != null;
        if (kind.has(TableKind.Feature.PARTS) && hasKeyClause
                && settings.stream().noneMatch(setting -> setting.name().equals(GRANULARITY))) {
            settings.add(new Setting(GRANULARITY, new Literal.IntegerLiteral(BigInteger.valueOf(8192))));
        }
        DdlStatement.Engine engine = CollectionArguments.shown(s.engine());
        return new DdlStatement.Storage(
                engine == null || !engine.argumentList().isEmpty() ? engine
                        : new DdlStatement.Engine(engine.name(), null),
                s.partitionBy(), s.primaryKey(),
                s.orderBy() == null && kind.has(TableKind.Feature.PARTS) ? s.primaryKey() : s.orderBy(), s.sampleBy(),
                s.ttl(),
                settings);
    }
}
