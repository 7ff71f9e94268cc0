package io.millrace.database.ddl;

import static io.millrace.database.ddl.LaterFeature.fifth;
import static io.millrace.database.ddl.LaterFeature.fourth;
import static io.millrace.database.ddl.LaterFeature.newest;
import static io.millrace.database.ddl.LaterFeature.second;
import static io.millrace.database.ddl.LaterFeature.third;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.database.catalog.ColumnTypes;
import io.millrace.database.catalog.ViewSources;
import io.millrace.database.deadletter.ViewErrorMode;
import io.millrace.sql.analysis.scope.CompositeSyntax;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.Engine;
import io.millrace.sql.syntax.DdlStatement.Storage;
import io.millrace.sql.syntax.DdlStatement.TableElements;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement.EntityKind;
import io.millrace.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the format level that a statement needs. It lists what the older levels have; everything else needs the newest level, so a new
 * type, function or engine needs no line here.
 */
final class LaterFeatures {
    private static final Set<String> ENGINES = Set.of("MergeTree", "ReplicatedMergeTree", "Kafka", "Null", "Memory");
    private static final Pattern THIRD_ENGINES = Pattern
            .compile("(Replicated)?(Replacing|Summing|Aggregating|Collapsing|VersionedCollapsing)MergeTree");
    private static final Set<String> FOURTH_ENGINES = Set.of("Log", "TinyLog", "StripeLog", "Set", "Join",
            "EmbeddedRocksDB", "KeeperMap", "Dictionary", "Buffer", "Distributed");
    private static final Map<String, Set<String>> TABLE_SETTINGS = Map.of("index_granularity", Set.of("8192"),
            "non_replicated_deduplication_window", Set.of("0", "10000"),
            "replicated_deduplication_window", Set.of("0", "10000"));

    private LaterFeatures() {}

    /**
     * The first feature of the highest level; empty when level 1 is enough.
     *
     * @param statement complete, so that inferred column types are written out
     * @param types tells the types of key expressions
     */
    static Optional<LaterFeature> highest(DdlStatement statement, ColumnTypes types, Set<CompositeSyntax> syntax) {
        Stream<LaterFeature> keys = switch (statement) {
            case DdlStatement.CreateTable s -> keys(s.definition(), s.storage(), types);
            case DdlStatement.CreateMaterializedView s -> keys(s.definition(), s.storage(), types);
            default -> Stream.empty();
        };
        return highest(Stream.of(clauses(statement), LaterNames.in(statement), LaterStorage.in(statement), keys)
                .flatMap(features -> features), syntax);
    }

    /** The same for expressions and types that are stored outside the DDL log. */
    static Optional<LaterFeature> highest(List<Expression> expressions, List<TypeName> types,
            Set<CompositeSyntax> syntax) {
        return highest(LaterNames.inTrees(List.of(expressions, types)), syntax);
    }

    private static Optional<LaterFeature> highest(Stream<LaterFeature> written, Set<CompositeSyntax> syntax) {
        return Stream.concat(written, syntax.stream().map(s -> new LaterFeature(s.text(), s.formatLevel())))
                .reduce((first, next) -> next.formatLevel() > first.formatLevel() ? next : first);
    }

    /** Old functions can give a key a new type: level 2 computes tuples, but cannot store them. */
    private static Stream<LaterFeature> keys(TableElements definition, Storage storage, ColumnTypes types) {
        List<Expression> keys = new ArrayList<>();
        Stream.of(storage.orderBy(), storage.primaryKey(), storage.partitionBy())
                .filter(Objects::nonNull)
                .forEach(key -> keys.addAll(key.expressions()));
        Engine engine = storage.engine();
        if (engine != null && ENGINES.contains(engine.name()) && engine.name().endsWith("MergeTree")
                && engine.argumentList().size() >= 3) {
            // The old syntax ends with the key and the granularity.
            Expression key = engine.argumentList().get(engine.argumentList().size() - 2);
            keys.addAll(key instanceof Expression.TupleExpression tuple ? tuple.elements() : List.of(key));
        }
        return keys.stream()
                .filter(key -> !(key instanceof Expression.Identifier))
                .flatMap(key -> LaterNames.in(types.ofExpression(key, definition.columns())));
    }

    private static Stream<LaterFeature> clauses(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateDatabase s -> Stream.empty();
            case DdlStatement.CreateTable s when s
                    .as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses dictionary)
                    && (dictionary.readsFile() || !dictionary.settings().isEmpty()) ->
                fifth("a dictionary with SOURCE(FILE) or SETTINGS");
            case DdlStatement.CreateTable s -> s.temporary() ? newest("TEMPORARY") : table(s.definition(), s.storage());
            case DdlStatement.CreateView s -> columns(s.definition().columns().stream());
            case DdlStatement.CreateMaterializedView s when s.refresh() != null -> newest("a refreshable view");
            case DdlStatement.CreateMaterializedView s -> s.populate() ? fourth("POPULATE")
                    : Stream.concat(source(s.query()), table(s.definition(), s.storage()));
            case DdlStatement.Drop s when s.kind() == EntityKind.DICTIONARY -> fourth("DROP DICTIONARY");
            case DdlStatement.Drop s -> Stream.empty();
            case DdlStatement.Detach s -> database(s.kind(), "DETACH DATABASE");
            case DdlStatement.Attach s -> database(s.kind(), "ATTACH DATABASE");
            case DdlStatement.Rename s -> Stream.empty();
            case DdlStatement.AlterTable s -> s.actions().stream().flatMap(LaterFeatures::of);
            case DdlStatement.Truncate s -> fourth("TRUNCATE");
            case DdlStatement.Undrop s -> fourth("UNDROP TABLE");
            case DdlStatement.Exchange s -> fourth("EXCHANGE TABLES");
            case DdlStatement.Optimize s -> fourth("OPTIMIZE");
            case DdlStatement.DeleteFrom s -> fourth("DELETE FROM");
            case DdlStatement.CreateFunction s -> fifth("CREATE FUNCTION");
            case DdlStatement.DropFunction s -> fifth("DROP FUNCTION");
            case DdlStatement.CreateNamedCollection s -> fourth("CREATE NAMED COLLECTION");
            case DdlStatement.AlterNamedCollection s -> fourth("ALTER NAMED COLLECTION");
            case DdlStatement.DropNamedCollection s -> fourth("DROP NAMED COLLECTION");
        };
    }

    private static Stream<LaterFeature> database(EntityKind kind, String statement) {
        return kind == EntityKind.DATABASE ? fourth(statement) : fourth(kind == EntityKind.DICTIONARY, "DICTIONARY");
    }

    private static Stream<LaterFeature> of(AlterAction action) {
        if (action instanceof AlterAction.AddColumn add) {
            return columns(Stream.of(add.column()));
        }
        if (action instanceof AlterAction.ModifyQuery modify) {
            return source(modify.query());
        }
        if (action instanceof AlterAction.ModifyRefresh) {
            return newest("ALTER TABLE … MODIFY REFRESH");
        }
        if (changesOnlyTtl(action)) {
            return third(true, "ALTER TABLE … " + words(action));
        }
        boolean isKnown = action instanceof AlterAction.CommentColumn;
        return isKnown ? Stream.empty() : fourth("ALTER TABLE … " + words(action));
    }

    private static boolean keepsRows(List<DdlStatement.TtlElement> rules) {
        return rules.stream().anyMatch(rule -> rule.destination() != null);
    }

    private static boolean changesOnlyTtl(AlterAction action) {
        if (action instanceof AlterAction.ModifyColumn modify) {
            ColumnDefinition column = modify.column();
            return modify.place() == null && column
                    .equals(new ColumnDefinition(column.name(), null, null, null, null, null, List.of(), column.ttl()));
        }
        return (action instanceof AlterAction.ModifyTtl rules && !keepsRows(rules.ttl()))
                || action instanceof AlterAction.RemoveTtl
                || (action instanceof AlterAction.RemoveColumnProperty remove
                        && remove.property() == AlterAction.ColumnProperty.TTL);
    }

    private static Stream<LaterFeature> source(Query query) {
        return Stream.concat(second(ViewSources.isInWith(query), "a materialized view that reads from a WITH element"),
                fourth(ViewErrorMode.of(query).isPresent(), "the error mode of a materialized view"));
    }

    /** {@code DropColumn}: {@code DROP COLUMN}. */
    private static String words(AlterAction action) {
        return action.getClass().getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", " ").toUpperCase(Locale.ROOT);
    }

    private static Stream<LaterFeature> table(TableElements definition, Storage storage) {
        return Stream.of(
                fourth(!definition.indexes().isEmpty(), "INDEX"),
                fourth(!definition.constraints().isEmpty(), "CONSTRAINT"),
                fourth(storage.sampleBy() != null, "SAMPLE BY"),
                third(!storage.ttl().isEmpty(), "TTL"), fourth(keepsRows(storage.ttl()), "TTL with TO or RECOMPRESS"),
                engine(storage),
                second(storage.orderBy() != null && storage.orderBy().hasDescending(), "DESC in a sorting key"),
                columns(definition.columns().stream()))
                .flatMap(features -> features);
    }

    private static Stream<LaterFeature> engine(Storage storage) {
        Engine engine = storage.engine();
        if (engine == null) {
            return Stream.empty();
        }
        boolean isThird = THIRD_ENGINES.matcher(engine.name()).matches();
        if (!isThird && !ENGINES.contains(engine.name())) {
            String name = "ENGINE = " + engine.name();
            return FOURTH_ENGINES.contains(engine.name()) ? fourth(name) : newest(name);
        }
        return Stream.concat(third(isThird, "ENGINE = " + engine.name()), settings(engine, storage));
    }

    private static Stream<LaterFeature> settings(Engine engine, Storage storage) {
        if (engine.name().equals("Kafka")) {
            return LaterKafkaFeatures.in(engine.argumentList(), storage.settings());
        }
        return engine.name().endsWith("MergeTree")
                ? Settings.texts(storage.settings())
                        .entrySet()
                        .stream()
                        .filter(s -> !TABLE_SETTINGS.getOrDefault(s.getKey(), Set.of()).contains(s.getValue()))
                        .map(s -> new LaterFeature("the setting " + s.getKey() + " = " + s.getValue() + " of a table",
                                levelOfSetting(s.getKey(), s.getValue())))
                : Stream.empty();
    }

    /** For a value that level 1 lacks. */
    private static int levelOfSetting(String name, String value) {
        boolean isFourth = switch (name) {
            case "replicated_deduplication_window", "non_replicated_deduplication_window" -> true;
            case "replicated_deduplication_window_seconds" -> !value.equals("3600");
            case "min_free_disk_bytes_to_perform_insert", "min_free_disk_ratio_to_perform_insert" -> !value.equals("0");
            default -> false;
        };
        return isFourth ? FormatLevel.FOURTH : FormatLevel.SECOND;
    }

    private static Stream<LaterFeature> columns(Stream<ColumnDefinition> columns) {
        return columns.flatMap(column -> Stream.concat(second(!column.codecs().isEmpty(), "CODEC"),
                third(column.ttl() != null, "TTL")));
    }
}
