package io.millrace.folders.file;

import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.pipelines.mirror.CreateMirroredDatabase;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.TopicCall;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Points the statements of a folder at the services of {@code millrace test}, so that a test reaches nothing that the files name.
 *
 * @param broker as {@code host:port}
 * @param registry the URL of a schema registry
 */
public record StandIns(String broker, String registry) {
    private static final String BROKERS = "kafka_broker_list";
    private static final String TOPICS = "kafka_topic_list";
    private static final String REGISTRY = "format_avro_schema_registry_url";
    /** The settings and the keys of collections that say where a service is, or how to log in there. */
    private static final Pattern OF_CONNECTION = Pattern.compile(BROKERS + "|" + REGISTRY
            + "|kafka\\..*|kafka_(security_protocol|sasl_.*|aws_region|autodetect_client_rack|mirror_(source|lake.*)|partition_shard_num|shard_count)"
            + "|kafka_(auto_offset_reset|start_timestamp)|storage_.*|object_storage_endpoint|iceberg_table_name");

    /** Returns the files with each statement changed, and with a stand-in for each named collection that they use but do not declare. */
    public FolderFiles in(FolderFiles files) {
        Map<ObjectName, Declaration> changed = new LinkedHashMap<>();
        files.declarations().forEach((object, declared) -> {
            if (!TopicCall.isIn(declared.statement())) {
                changed.put(object, declared.with(in(declared.statement(), object)));
            }
        });
        for (Declaration user : List.copyOf(changed.values())) {
            SyntaxTrees.nodes(user.statement())
                    .flatMap(node -> node instanceof DdlStatement.Engine engine
                            ? CollectionArguments.name(engine).stream()
                            : Stream.empty())
                    .forEach(name -> changed.computeIfAbsent(ObjectName.of(ObjectName.Kind.COLLECTION, name),
                            object -> new Declaration(object, collection(name, List.of()), List.of(), Directives.NONE,
                                    user.places())));
        }
        Stream<Mistake> samples = files.declarations()
                .values()
                .stream()
                .filter(declared -> TopicCall.isIn(declared.statement()))
                .map(declared -> declared.mistake(new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                        "A test may not look at topics. Write the columns out")));
        return new FolderFiles(changed, Stream.concat(files.mistakes().stream(), samples).toList(),
                files.brokenNames());
    }

    /** Returns the topics that the Kafka tables of the files name. A test creates them, since its broker has none. */
    public static Set<String> topicsOf(FolderFiles files) {
        return files.declarations()
                .values()
                .stream()
                .flatMap(declared -> switch (declared.statement()) {
                    case DdlStatement.CreateNamedCollection collection ->
                        collection.entries()
                                .stream()
                                .filter(entry -> entry.key().equals(TOPICS))
                                .map(entry -> Settings.text(entry.value()));
                    case DdlStatement.CreateTableOrView create when isKafka(create.storage()) ->
                        Stream.ofNullable(new Definition(create, List.of()).settings().get(TOPICS)).map(Settings::text);
                    default -> Stream.<String> empty();
                })
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .filter(topic -> topic.matches("[\\w.-]+"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isKafka(DdlStatement.Storage storage) {
        return storage.engine() != null
                && EngineName.find(storage.engine().name()).equals(Optional.of(EngineName.KAFKA));
    }

    private DdlStatement in(DdlStatement statement, ObjectName object) {
        return switch (statement) {
            case DdlStatement.CreateNamedCollection create -> collection(create.name(), create.entries());
            case DdlStatement.CreateDatabase create when CreateMirroredDatabase.isMirrored(create) -> {
                DdlStatement.Engine engine = Objects.requireNonNull(create.engine());
                yield new DdlStatement.CreateDatabase(false, create.name(), null, withBroker(engine),
                        withRegistry(create.settings()), null);
            }
            case DdlStatement.CreateTable table when table
                    .as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses clauses) ->
                clauses.source().option("TABLE").or(() -> clauses.source().option("QUERY")).isPresent()
                        ? table.with(new DdlStatement.CreateSource.OfDictionary(
                                clauses.withSource(onThisNode(clauses.source()))))
                        : table.with(new DdlStatement.CreateSource.OfDictionary(
                                clauses.withSource(fileOf(clauses.source(), object))));
            case DdlStatement.CreateTableOrView create ->
                create.with(create.name(), create.definition(), in(create.storage(), object), create.comment());
            default -> statement;
        };
    }

    private DdlStatement.Storage in(DdlStatement.Storage storage, ObjectName object) {
        DdlStatement.Engine engine = storage.engine();
        if (engine == null) {
            return storage.withSettings(without(storage.settings())); // The table may copy the engine of another one.
        }
        return switch (EngineName.find(engine.name()).map(EngineName::kind).orElse(TableKind.UNREADABLE)) {
            case KAFKA -> {
                DdlStatement.Storage local = storage.withEngine(withBroker(engine))
                        .withSettings(withRegistry(storage.settings()));
                yield engine.argumentList().isEmpty() ? local.plus(new Setting(BROKERS, text(broker))) : local;
            }
            case ICEBERG -> storage
                    .withEngine(new DdlStatement.Engine(EngineName.ICEBERG_LOCAL.text(),
                            List.of(text("lake/" + fileName(object)))))
                    .withSettings(without(storage.settings()));
            case REDIS -> storage.withEngine(new DdlStatement.Engine(EngineName.EMBEDDED_ROCKSDB.text(), null));
            // The test's node has one disk.
            case MERGE_TREE -> new DdlStatement.Storage(engine, storage.partitionBy(), storage.primaryKey(),
                    storage.orderBy(), storage.sampleBy(),
                    storage.ttl()
                            .stream()
                            .filter(rule -> !(rule.destination() instanceof DdlStatement.TtlDestination.Move))
                            .toList(),
                    storage.settings()
                            .stream()
                            .filter(setting -> !Set.of("storage_policy", "disk").contains(setting.name()))
                            .toList());
            default -> storage;
        };
    }

    private DdlStatement.Engine withBroker(DdlStatement.Engine engine) {
        List<Expression> arguments = new ArrayList<>(engine.argumentList());
        if (CollectionArguments.name(engine).isPresent()) {
            arguments.removeIf(argument -> argument instanceof Expression.FunctionCall pair && pair.isPair()
                    && OF_CONNECTION.matcher(Settings.text(pair.arguments().getFirst())).matches());
        } else if (!arguments.isEmpty()) {
            arguments.set(0, text(broker));
        }
        return new DdlStatement.Engine(engine.name(), arguments);
    }

    private List<Setting> withRegistry(List<Setting> settings) {
        return Stream.concat(without(settings).stream(), Stream.of(new Setting(REGISTRY, text(registry)))).toList();
    }

    private static List<Setting> without(List<Setting> settings) {
        return settings.stream().filter(setting -> !OF_CONNECTION.matcher(setting.name()).matches()).toList();
    }

    private DdlStatement collection(String name, List<DdlStatement.CollectionEntry> entries) {
        return new DdlStatement.CreateNamedCollection(false, name, null, Stream.concat(
                entries.stream()
                        .filter(entry -> entry.key().matches("(kafka|format|input_format)_.*")
                                && !OF_CONNECTION.matcher(entry.key()).matches()),
                Stream.of(new DdlStatement.CollectionEntry(BROKERS, text(broker), null))).toList());
    }

    private static DictionaryClauses.Clause onThisNode(DictionaryClauses.Clause source) {
        Map<String, Expression> options = new LinkedHashMap<>(source.options());
        options.keySet().removeAll(Set.of("HOST", "PORT", "USER", "PASSWORD", "SECURE"));
        return new DictionaryClauses.Clause(source.name(), options, List.of());
    }

    /** A dictionary that reads a URL or a file gets the rows of a file in the fixtures, which has the name of the dictionary. */
    private static DictionaryClauses.Clause fileOf(DictionaryClauses.Clause source, ObjectName dictionary) {
        Map<String, Expression> options = new LinkedHashMap<>();
        options.put("PATH", text("dictionaries/" + fileName(dictionary)));
        source.option("FORMAT").ifPresent(format -> options.put("FORMAT", text(format)));
        return new DictionaryClauses.Clause("FILE", options, List.of());
    }

    private static String fileName(ObjectName object) {
        return (object.name().database() + "." + object.name().name()).replaceAll("[^\\w.-]", "_");
    }

    private static Literal text(String value) {
        return new Literal.StringLiteral(value);
    }
}
