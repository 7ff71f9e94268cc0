package io.millrace.database.ddl;

import io.millrace.database.catalog.DictionaryUses;
import io.millrace.database.namedcollection.CollectionArguments;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.output.OutputFormats;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.execution.FunctionCatalog;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.BareCalls;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.sql.table.TablePattern;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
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
 * format, format setting, index type or system table needs no line here. A new clause, or a new value of an old setting, needs one in
 * {@link #lacksIn} or {@link #setting}. Immutable.
 */
final class PreviousRelease {
    static final PreviousRelease C662C2A9 = new PreviousRelease(list());

    /** Their string arguments may name a type, an aggregate function or a format. */
    private static final Pattern TAKE_NAMES = Pattern.compile("(?i).*cast.*|JSONExtract|JSONExtractKeysAndValues"
            + "|(dynamic|variant)Element|defaultValueOfTypeName|arrayReduce|initializeAggregation|format(Row.*)?|values"
            + "|generateRandom|null");
    private static final Pattern BETWEEN_WORDS = Pattern.compile("\\W+");
    /** Time is also a usual name of a column or an element. A type is the last word before a comma, a bracket or the end. */
    private static final Pattern TIME_AS_NAME = Pattern.compile("(?i)\\btime\\b(?!\\s*([,()]|$))");
    /** New spellings of old types, which the list of names in lower case cannot tell. */
    private static final Pattern NEW_SPELLING = Pattern
            .compile("(?i)\\b(NATIONAL +CHAR\\w*|LARGE +OBJECT|BINARY +VARYING|(?!(?-i:Enum))enum(?= *\\())");
    /** By the name of their system table. */
    private static final Map<String, Set<String>> NEW_COLUMNS = Map.of(
            "kafka_outboxes", Set.of("restamped_messages", "last_restamped"),
            "tables", Set.of("definer"), "parts", Set.of("projections"), "query_log", Set.of("projections", "notices"),
            "kafka_consumers", Set.of("num_dates_changed"), "kafka_ledger", Set.of("shard"),
            "clusters",
            Set.of("shard_name", "internal_replication", "database_shard_name", "database_replica_name", "is_active"));
    private static final Pattern EDITION = Pattern.compile("(?m)^\\s*edition\\s*=\\s*[\"']");
    private static final Pattern MAPPED = Pattern.compile("_(key|timestamp|tombstone|headers.*)");
    private static final int FORMAT_ARGUMENT = 3;

    /** In lower case, by the heading that they stand under. */
    private final Map<String, Set<String>> names = new HashMap<>();

    PreviousRelease(String list) {
        Pattern.compile("\\[([a-z -]+)]([^\\[]*)")
                .matcher(list)
                .results()
                .forEach(section -> names.put(section.group(1), Set.of(section.group(2).strip().split("\\s+"))));
    }

    static String list() {
        try (InputStream in = Objects.requireNonNull(PreviousRelease.class.getResourceAsStream("level-6.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The first such feature, as a message names it.
     *
     * @param tree a valid statement with its inferred column types written out, or a list of syntax trees
     */
    Optional<String> lacks(Object tree) {
        return SyntaxTrees.nodes(tree).flatMap(node -> lacksIn(node, tree)).findFirst();
    }

    private Stream<String> lacksIn(Record node, Object tree) {
        return switch (node) {
            case DdlStatement.CreateMaterializedView view when view.orReplace() ->
                Stream.of("CREATE OR REPLACE MATERIALIZED VIEW");
            case ViewSecurity _ -> Stream.of("SQL SECURITY");
            case DdlStatement.RenamePair pair when pair.ifExists() -> Stream.of("RENAME with IF EXISTS");
            case DdlStatement.Storage storage -> tableSettings(storage.settings());
            case AlterAction.ModifySetting modify -> tableSettings(modify.settings());
            case DdlStatement _,AlterAction _ -> statement(node.getClass().getSimpleName());
            case DdlStatement.Engine engine -> Stream.concat(unlisted("engine", engine.name()), arguments(engine));
            case DdlStatement.IndexDefinition index -> unlisted("index type", index.typeName());
            case DdlStatement.ProjectionDefinition _ -> Stream.of("PROJECTION");
            case DdlStatement.CollectionEntry entry -> setting(entry.key(), entry.value());
            case DdlStatement.TtlElement rule -> rule.assignments()
                    .stream()
                    .filter(assignment -> isInKey(assignment.column(), tree))
                    .map(assignment -> "SET of key column " + assignment.column() + " in a TTL");
            case Setting setting when setting.name().equals("kafka_map_virtual_columns_on_write") ->
                mappedColumns(tree);
            case Setting setting -> setting(setting.name(), setting.value());
            case DdlStatement.ColumnDefinition _,DdlStatement.ConstraintDefinition _ when DictionaryUses.areIn(node) ->
                Stream.of("a dictionary in a column or a constraint");
            case DictionaryClauses dictionary -> dictionary(dictionary);
            case TypeName type -> Stream.concat(words(type.name()), spellings(type.toString()));
            case Expression.FunctionCall call -> Stream.concat(call(call), newArguments(call));
            // The expressions of a table are stored with the brackets.
            case Expression.Identifier name when BareCalls.callOf(name).isPresent()
                    && SyntaxTrees.any(tree, Query.class::isInstance) ->
                Stream.of(name.joined() + " without brackets");
            case FromItem.Function from when from.database() == null ->
                Stream.concat(unlisted("table function", from.call().name()),
                        from.call().name().startsWith("cluster") ? cluster(from) : merge(from));
            case FromItem.Table from when "system".equals(from.name().database()) ->
                systemTable(from.name().name(), tree);
            default -> Stream.empty();
        };
    }

    private Stream<String> systemTable(String name, Object tree) {
        Set<String> added = NEW_COLUMNS.get(name);
        return added == null ? unlisted("system table", name)
                : SyntaxTrees.nodes(tree)
                        .flatMap(PreviousRelease::columnName)
                        .filter(added::contains)
                        .map(column -> "the column " + column + " of system." + name);
    }

    private Stream<String> setting(String name, @Nullable Expression value) {
        String text = value instanceof Literal.StringLiteral || value instanceof Expression.Identifier
                ? Settings.text(value)
                : "";
        return switch (name) {
            case "clean_deleted_rows", "enable_replacing_merge_with_cleanup_for_min_age_to_force_merge" ->
                value == null || Set.of("0", "false", "Never").contains(Settings.text(value)) ? Stream.empty()
                        : Stream.of("the setting " + name);
            case "kafka_format" -> format(text);
            case "kafka_partition_shard_num" -> text.isEmpty() ? Stream.empty() : Stream.of("the setting " + name);
            case "kafka_sasl_mechanism" ->
                text.equalsIgnoreCase("AWS_MSK_IAM") ? Stream.of(name + " = '" + text + "'") : Stream.empty();
            case "format_schema" -> EDITION.matcher(text).find() ? Stream.of("a Protobuf edition") : Stream.empty();
            case "function_json_value_return_type_allow_nullable", "function_json_value_return_type_allow_complex" ->
                Stream.of("the setting " + name);
            default -> unlisted("setting", name)
                    .filter(_ -> KafkaTableSettings.isKnown(name) || FormatSettings.isKnown(name));
        };
    }

    /** Those that the previous release accepts in a query, but not in a table. */
    private static Stream<String> tableSettings(List<Setting> settings) {
        return settings.stream()
                .filter(setting -> setting.name().equals("max_partitions_to_read") && setting.value() != null
                        && !Settings.text(setting).equals("-1"))
                .map(setting -> "the table setting " + setting.name());
    }

    private static boolean isInKey(String column, Object tree) {
        return SyntaxTrees.nodes(tree)
                .filter(DdlStatement.Key.class::isInstance)
                .anyMatch(key -> SyntaxTrees.any(key,
                        node -> node instanceof Expression.Identifier name && name.joined().equals(column)));
    }

    private static Stream<String> dictionary(DictionaryClauses clauses) {
        if (!clauses.layout().name().matches("(COMPLEX_KEY_)?(FLAT|HASHED|SPARSE_HASHED|HASHED_ARRAY)")) {
            return Stream.of("the layout " + clauses.layout().name());
        }
        if (!Set.of("CLICKHOUSE", "FILE").contains(clauses.source().name())) {
            return Stream.of("the source " + clauses.source().name());
        }
        return Stream.of("INVALIDATE_QUERY").filter(clauses.source().options()::containsKey);
    }

    private static Stream<String> merge(FromItem.Function from) {
        boolean hasRegexp = from.call().name().equals("merge")
                && from.call().arguments().stream().anyMatch(each -> TablePattern.regexpOf(each).isPresent());
        return from.isFinal() || hasRegexp ? Stream.of("merge with REGEXP or FINAL") : Stream.empty();
    }

    private static Stream<String> cluster(FromItem.Function from) {
        List<Expression> arguments = from.call().arguments();
        return from.isFinal() || arguments.size() < 2
                || (arguments.get(1) instanceof Expression.FunctionCall inner && inner.name().equals("view"))
                        ? Stream.of(from.call().name() + " with FINAL, with view, or without a table")
                        : Stream.empty();
    }

    /** The previous release cannot read such a table. */
    private static Stream<String> mappedColumns(Object tree) {
        boolean hasMapped = SyntaxTrees.nodes(tree)
                .anyMatch(node -> node instanceof DdlStatement.ColumnDefinition column
                        && MAPPED.matcher(column.name()).matches());
        return SyntaxTrees.nodes(tree)
                .flatMap(
                        node -> node instanceof Literal.StringLiteral text ? Stream.of(text.value()) : columnName(node))
                .filter(format -> hasMapped && InputFormats.hasOneColumn(format))
                .map(format -> "kafka_map_virtual_columns_on_write with the format " + format);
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
                                ? Stream.of(words(text.value()), spellings(text.value()), format(text.value()))
                                        .flatMap(found -> found)
                                : Stream.empty());
    }

    private static Stream<String> newArguments(Expression.FunctionCall call) {
        List<Expression> arguments = call.arguments().stream().map(Expression::withoutAlias).toList();
        if (arguments.isEmpty()) {
            return Stream.empty();
        }
        String name = call.name();
        boolean isNew = switch (name) {
            case "toTime" -> arguments.size() == 1 && arguments.getFirst() instanceof Literal literal
                    && !(literal instanceof Literal.NullLiteral);
            case "splitByRegexp" -> arguments.size() == 3;
            case "replaceRegexpOne", "replaceRegexpAll", "REGEXP_REPLACE", "regexp_replace" ->
                arguments.stream().skip(1).anyMatch(Expression.Identifier.class::isInstance);
            case "toString" -> arguments.size() > 1 && arguments.getLast() instanceof Expression.Identifier;
            case "formatDateTimeInJodaSyntax", "fromUnixTimestampInJodaSyntax" ->
                arguments.size() == 3 && arguments.getLast() instanceof Expression.Identifier;
            case "dateName" -> arguments.getFirst() instanceof Literal.StringLiteral part
                    && part.value().matches("hour|minute|second");
            default -> arguments.size() > 1 && switch (arguments.get(1)) {
                case Literal.StringLiteral pattern -> name.matches("(?i)parseDateTime(64)?InJodaSyntax.*")
                        && pattern.value().replaceAll("'[^']*'", "").matches("(?si).*z.*");
                case Literal.IntegerLiteral _ -> name.matches("(?i)parseDateTime(32)?BestEffort.*");
                default -> false;
            };
        };
        return isNew ? Stream.of("these arguments of " + name) : Stream.empty();
    }

    /** Types and aggregate functions, which stand side by side in {@code AggregateFunction(sum, UInt8)}. */
    private Stream<String> words(String text) {
        return BETWEEN_WORDS.splitAsStream(TIME_AS_NAME.matcher(text).replaceAll(""))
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

    private static Stream<String> spellings(String type) {
        return NEW_SPELLING.matcher(type).results().map(found -> "the type " + found.group());
    }

    private Stream<String> format(String name) {
        return unlisted("format", name).filter(_ -> InputFormats.isKnown(name) || OutputFormats.isKnown(name));
    }

    /** @param kind {@code DropColumn} is named DROP COLUMN */
    private Stream<String> statement(String kind) {
        return unlisted("statement", kind)
                .map(_ -> kind.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toUpperCase(Locale.ROOT));
    }

    private static Stream<String> columnName(Record node) {
        return switch (node) {
            case Expression.Identifier name -> Stream.of(name.parts().getLast());
            case DdlStatement.ColumnDefinition column -> Stream.of(column.name());
            default -> Stream.empty();
        };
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
