package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.coordination.codec.FormatLevel;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.output.OutputFormats;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.analysis.scope.InnerSettings;
import io.millrace.sql.execution.FunctionCatalog;
import io.millrace.sql.function.ValueSettings;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SettingsChange;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.Utf8;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the previous release lacks in a definition. A list has the names that it knows, so a new statement, engine, type, function,
 * format, format setting, index type or system table needs no line here. A new clause, a query setting, or a new value of an old setting,
 * needs one in {@link #lacksIn} or {@link #setting}. Immutable.
 */
public final class PreviousRelease {
    static final PreviousRelease INSTANCE = new PreviousRelease(list());

    /** Their string arguments may name a type, an aggregate function or a format. */
    private static final Pattern TAKE_NAMES = Pattern.compile("(?i).*cast.*|JSONExtract|JSONExtractKeysAndValues"
            + "|(dynamic|variant)Element|defaultValueOfTypeName|arrayReduce|initializeAggregation|format(Row.*)?|values"
            + "|generateRandom|null");
    private static final Pattern BETWEEN_WORDS = Pattern.compile("\\W+");
    private static final int FORMAT_ARGUMENT = 3;
    private static final Pattern OLD_TEXT_INDEX = Pattern
            .compile(
                    "text\\(tokenizer = ('?(splitByNonAlpha|array|ngrams)'?|(splitByNonAlpha|array|ngrams)\\(\\d*\\))\\)");
    private static final Set<String> NEW_COLUMNS = Set.of("_part_offset", "_block_number", "_block_offset");

    /** In lower case, by the heading that they stand under. */
    private final Map<String, Set<String>> names = new HashMap<>();

    PreviousRelease(String list) {
        Pattern.compile("\\[([a-z -]+)]([^\\[]*)")
                .matcher(list)
                .results()
                .forEach(section -> names.put(section.group(1), Set.of(section.group(2).strip().split("\\s+"))));
    }

    static String list() {
        return Utf8.resource(PreviousRelease.class, "level-8.txt");
    }

    /** The format level that a node needs to read these definitions. */
    public static int levelOf(Catalog definitions) {
        return INSTANCE.lacks(trees(definitions)).isPresent() ? FormatLevel.CURRENT : FormatLevel.PREVIOUS;
    }

    /** The syntax trees of the tables, functions and named collections, for {@link #lacks}. */
    static List<?> trees(Catalog definitions) {
        return List.of(definitions.tables().map(TableEntry::create).toList(),
                List.copyOf(definitions.functions().byName().values()),
                definitions.collections().values().stream().flatMap(each -> each.entries().values().stream()).toList());
    }

    /**
     * The first such feature, as a message names it.
     *
     * @param tree a valid statement with its inferred column types written out, or a list of syntax trees
     */
    Optional<String> lacks(Object tree) {
        return SyntaxTrees.nodes(tree).flatMap(this::lacksIn).findFirst();
    }

    private Stream<String> lacksIn(Record node) {
        return switch (node) {
            case DdlStatement.CreateMaterializedView view when view.refresh() != null -> limits(view.query());
            case DdlStatement.CreateMaterializedView view when readsQueryLog(view.query()) ->
                Stream.of("a materialized view of system.query_log");
            case AlterAction.ModifyQuery(Query query) when limits(query).findAny().isPresent() -> limits(query); // the view may be refreshable
            case AlterAction.ModifyQuery(Query query) when readsQueryLog(query) ->
                Stream.of("a materialized view of system.query_log");
            case DdlStatement _,AlterAction _ -> statement(node.getClass().getSimpleName());
            case DdlStatement.Storage storage when isKeyedLake(storage) -> Stream.of("an Iceberg table with ORDER BY");
            case RefreshClause.Incremental _ -> Stream.of("an INCREMENTAL view");
            case DdlStatement.Engine engine -> Stream.concat(unlisted("engine", engine.name()), arguments(engine));
            case DdlStatement.IndexDefinition index -> index(index);
            case DictionaryClauses dictionary -> dictionary(dictionary);
            case Query.Select select when ViewSettings.leavesColumnsOut(select) ->
                Stream.of("the setting " + ViewSettings.LEAVING_OUT + " in a view");
            case Query.Select select -> ValueSettings.ignoredBeforeLevel9(select)
                    .map(name -> "the setting " + name + " in a stored query");
            case Expression.Identifier name when NEW_COLUMNS.contains(name.parts().getLast()) ->
                Stream.of("the column " + name.parts().getLast());
            case DdlStatement.CollectionEntry entry -> setting(entry.key(), entry.value());
            case Setting setting -> setting(setting.name(), setting.value());
            case SettingsChange.Element element -> setting(element.name(), element.value());
            case TypeName type -> Stream.concat(words(type.name()), typedPaths(type));
            case Expression.FunctionCall call -> Stream.concat(call(call), tokenizer(call));
            case FromItem.Function from when from.database() == null ->
                Stream.concat(unlisted("table function", from.call().name()), structure(from.call()));
            case DdlStatement.CreateSource.OfFunction(Expression.FunctionCall function) -> structure(function);
            case FromItem.Table from when "system".equals(from.name().database()) ->
                unlisted("system table", from.name().name());
            default -> Stream.empty();
        };
    }

    private Stream<String> setting(String name, @Nullable Expression value) {
        return switch (name) {
            case "kafka_format" -> value instanceof Literal.StringLiteral || value instanceof Expression.Identifier
                    ? format(Settings.text(value))
                    : Stream.empty();
            case "cast_keep_nullable" -> isOn(value) ? Stream.of("the setting " + name) : Stream.empty();
            default -> unlisted("setting", name)
                    .filter(_ -> KafkaTableSettings.isKnown(name) || FormatSettings.isKnown(name));
        };
    }

    private static boolean isKeyedLake(DdlStatement.Storage storage) {
        return storage.orderBy() != null && Optional.ofNullable(storage.engine())
                .flatMap(engine -> EngineName.find(engine.name()))
                .filter(name -> name.kind() == TableKind.ICEBERG)
                .isPresent();
    }

    private static boolean readsQueryLog(Query query) {
        return ViewSources.of(query).equals(Optional.of(ViewSources.QUERY_LOG));
    }

    private static boolean isOn(@Nullable Expression value) {
        return value instanceof Literal
                && !Set.of("0", "false").contains(Settings.text(value).toLowerCase(Locale.ROOT));
    }

    /** The previous release ignores these two in the outermost SELECT of a refreshable view. */
    private static Stream<String> limits(Query query) {
        return (query instanceof Query.Select select ? select.settings() : List.<Setting> of()).stream()
                .map(Setting::name)
                .filter(name -> name.equals(QuerySettings.LIMIT.name()) || name.equals(QuerySettings.OFFSET.name()))
                .map(name -> "the setting " + name + " in a stored query");
    }

    private Stream<String> index(DdlStatement.IndexDefinition index) {
        String type = SqlText.format(index.type());
        return index.typeName().equals("text") && !OLD_TEXT_INDEX.matcher(type).matches()
                ? Stream.of("the index type " + type)
                : unlisted("index type", index.typeName());
    }

    /** A walk of the tree reaches neither the options and expressions of a dictionary, nor the queries that it has as text. */
    private Stream<String> dictionary(DictionaryClauses dictionary) {
        List<ParsedStatement> queries = InnerSettings.queriesOf(dictionary.source()).toList();
        Stream<String> options = Stream.of("UPDATE_FIELD", "UPDATE_LAG")
                .filter(dictionary.source().options()::containsKey);
        Stream<Setting> ignored = Stream.concat(InnerSettings.of(queries), dictionary.settings()
                .stream()
                .filter(each -> !queries.isEmpty() && each.name().equals(QuerySettings.USE_LEGACY_TO_TIME.name())));
        return Stream.of(options, ignored.map(each -> "the setting " + each.name() + " in the query of a dictionary"),
                lacks(List.of(queries, List.copyOf(dictionary.expressions().values()))).stream()).flatMap(each -> each);
    }

    private static Stream<String> tokenizer(Expression.FunctionCall call) {
        List<Expression> arguments = call.arguments();
        boolean isNew = switch (call.name()) {
            case "hasAnyTokens", "hasAllTokens" -> arguments.size() > 2;
            case "tokens" ->
                arguments.stream().skip(1).anyMatch(each -> !each.equals(new Literal.StringLiteral("splitByNonAlpha")));
            default -> false;
        };
        return isNew ? Stream.of("a tokenizer in " + call.name()) : Stream.empty();
    }

    /** The previous release does not fill a typed path from the object at a typed path above it. */
    private static Stream<String> typedPaths(TypeName type) {
        List<String> paths = type.arguments()
                .stream()
                .flatMap(each -> each instanceof TypeName.Argument.Field path ? Stream.of(path.name()) : Stream.empty())
                .toList();
        return paths.stream()
                .filter(path -> type.name().equalsIgnoreCase("JSON")
                        && paths.stream().anyMatch(above -> path.startsWith(above + ".")))
                .map(path -> "the typed JSON path " + path + " below another one");
    }

    /** The previous release does not flatten Nested there. */
    private static Stream<String> structure(Expression.FunctionCall function) {
        return function.arguments()
                .stream()
                .flatMap(PreviousRelease::typesIn)
                .flatMap(type -> type.name().equals("Nested") ? Stream.of("Nested in the structure of a table function")
                        : typedPaths(type));
    }

    /** The types in a string that is a type or a list of columns. */
    private static Stream<TypeName> typesIn(Expression argument) {
        try {
            return argument.withoutAlias() instanceof Literal.StringLiteral text
                    ? SyntaxTrees.nodes(SqlParser.parseType("Tuple(" + text.value() + ")"))
                            .flatMap(node -> node instanceof TypeName type ? Stream.of(type) : Stream.empty())
                    : Stream.empty();
        } catch (UserException _) {
            return Stream.empty(); // the string is something else, such as a path
        }
    }

    private Stream<String> arguments(DdlStatement.Engine engine) {
        if (CollectionArguments.name(engine).isPresent()) {
            return CollectionArguments.overrides(engine).stream().flatMap(each -> setting(each.name(), each.value()));
        }
        List<Expression> arguments = engine.argumentList();
        return engine.name().equals("Kafka") && arguments.size() > FORMAT_ARGUMENT
                ? setting("kafka_format", arguments.get(FORMAT_ARGUMENT))
                : Stream.empty();
    }

    /** Codecs, named lambdas and views with parameters look like calls too; they are no functions of this release. */
    private Stream<String> call(Expression.FunctionCall call) {
        String name = call.name();
        if (!has("function", name) && !hasAggregate(name) && FunctionCatalog.has(name)) {
            return Stream.of("the function " + name);
        }
        return !TAKE_NAMES.matcher(name).matches() ? Stream.empty()
                : call.arguments()
                        .stream()
                        .skip(name.startsWith("JSONExtract") ? Math.max(0, call.arguments().size() - 1) : 0) // the path
                        .flatMap(argument -> argument.withoutAlias() instanceof Literal.StringLiteral text
                                ? Stream.of(words(text.value()), format(text.value()),
                                        typesIn(text).flatMap(PreviousRelease::typedPaths)).flatMap(each -> each)
                                : Stream.empty());
    }

    /** Types and aggregate functions, which stand side by side in {@code AggregateFunction(sum, UInt8)}. */
    private Stream<String> words(String text) {
        return BETWEEN_WORDS.splitAsStream(text)
                .filter(word -> !has("type", word))
                .flatMap(word -> {
                    if (DataTypes.families()
                            .stream()
                            .flatMap(f -> f.names().stream())
                            .anyMatch(word::equalsIgnoreCase)) {
                        return Stream.of("the type " + word);
                    }
                    return !hasAggregate(word) && AggregateRegistry.builtIn().canonicalName(word) != null
                            ? Stream.of("the function " + word)
                            : Stream.empty();
                });
    }

    private Stream<String> format(String name) {
        return unlisted("format", name).filter(
                _ -> InputFormats.isKnown(name) || OutputFormats.isKnown(name) || DebeziumDecoder.isFormat(name));
    }

    /** @param kind {@code DropColumn} is named DROP COLUMN */
    private Stream<String> statement(String kind) {
        return unlisted("statement", kind)
                .map(_ -> kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toUpperCase(Locale.ROOT));
    }

    private boolean hasAggregate(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return has("aggregate function", lower) || listed("combinator").stream()
                .anyMatch(suffix -> lower.endsWith(suffix)
                        && hasAggregate(lower.substring(0, lower.length() - suffix.length())));
    }

    private Stream<String> unlisted(String heading, String name) {
        return has(heading, name) ? Stream.empty() : Stream.of("the " + heading + " " + name);
    }

    private boolean has(String heading, String name) {
        return listed(heading).contains(name.toLowerCase(Locale.ROOT));
    }

    private Set<String> listed(String heading) {
        return Objects.requireNonNull(names.get(heading), heading);
    }
}
