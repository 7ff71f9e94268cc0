package io.millrace.pipelines.topic;

import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.formats.infer.DetectedFormat;
import io.millrace.pipelines.naming.LakeRequest;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.TypeName;
import io.millrace.sql.table.TopicCall;
import io.millrace.storage.s3.S3Address;
import io.millrace.values.calendar.GivenTime;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Field;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The options of a call: the function's own, and settings of a Kafka table or an Iceberg table. Pure. */
record TopicOptions(TopicCall call) {
    static final int SAMPLE_MESSAGES = 1000;
    private static final int SHOWN_MESSAGES = 100;
    private static final int MAX_MESSAGES = 100_000;
    /** Settings of a table that a call gives in another way. */
    private static final Map<String, String> REPLACED = Map.of("kafka_broker_list", "the first argument",
            "kafka_topic_list", "the second argument", "kafka_format", "format", "kafka_group_name", "group");

    TopicOptions {
        List<String> own = ownOf(call.kind());
        for (String name : call.options().keySet()) {
            if (REPLACED.containsKey(name)) {
                throw bad(call, "has no option " + name + ". Use " + REPLACED.get(name));
            }
            if (!own.contains(name) && !name.contains("_")) {
                throw bad(call, "has no option " + name + ". It takes " + String.join(", ", own)
                        + (own.isEmpty() ? "" : " and ") + "the settings of a Kafka table");
            }
        }
    }

    private static List<String> ownOf(TopicCall.Kind kind) {
        return switch (kind) {
            case TOPICS -> List.of();
            case MESSAGES -> List.of("limit", "since");
            case SAMPLE -> List.of("limit", "since", "format", "structure");
            case PROPOSAL -> List.of("limit", "since", "format", "structure", "database", "table", "group", "lake",
                    "beside_table");
        };
    }

    /** Those for the Kafka table. */
    List<Setting> settings() {
        return allSettings().filter(setting -> !isOfLake(setting)).toList();
    }

    private boolean isOfLake(Setting setting) {
        return call.kind() == TopicCall.Kind.PROPOSAL && setting.name().matches("(iceberg|storage|object_storage)_.*");
    }

    /** @param collections gives a collection that the asker may use */
    Optional<LakeRequest> lake(Function<String, NamedCollection> collections) {
        List<Setting> settings = allSettings().filter(this::isOfLake).toList();
        String beside = text("beside_table").orElse("0");
        if (!beside.matches("(?i)0|1|false|true")) {
            throw bad(call, "takes beside_table = 0 or 1, not " + beside);
        }
        boolean isBeside = beside.matches("(?i)1|true");
        Optional<String> place = text("lake");
        if (place.isEmpty() && (isBeside || !settings.isEmpty())) {
            throw bad(call, "takes " + (isBeside ? "beside_table" : settings.getFirst().name()) + " only with a lake");
        }
        return place.map(named -> new LakeRequest(named, settings, switch (LakeRequest.Kind.of(named)) {
            case COLLECTION -> keysOfLake(collections.apply(named));
            case URL -> {
                var _ = S3Address.parse(named); // no statement must show a login in it
                yield Set.of();
            }
            case DIRECTORY -> Set.of();
        }, isBeside));
    }

    private Set<String> keysOfLake(NamedCollection collection) {
        if (collection.text("url").isEmpty() && (collection.text("path").isEmpty()
                || collection.text(IcebergSetting.STORAGE_CATALOG_URL.key()).isEmpty())) {
            throw bad(call,
                    "takes as a lake a named collection with the key url, which " + collection.name() + " lacks");
        }
        return collection.entries().keySet();
    }

    /** The options that are not the function's own. */
    private Stream<Setting> allSettings() {
        return call.options()
                .entrySet()
                .stream()
                .filter(option -> !ownOf(call.kind()).contains(option.getKey()))
                .map(option -> new Setting(option.getKey(), option.getValue()));
    }

    TopicOptions with(DetectedFormat format) {
        Map<String, Literal> options = new LinkedHashMap<>(call.options());
        options.put("format", new Literal.StringLiteral(format.name()));
        new TreeMap<>(format.settings())
                .forEach((name, value) -> options.putIfAbsent(name, new Literal.StringLiteral(value)));
        if (format.skipBytes() > 0) {
            options.put("kafka_schema_registry_skip_bytes",
                    new Literal.IntegerLiteral(BigInteger.valueOf(format.skipBytes())));
        }
        return new TopicOptions(new TopicCall(call.kind(), call.brokers(), call.topic(), options));
    }

    /** @param when such as "for several topics" */
    void requireOnly(String when, String... names) {
        ownOf(call.kind()).stream()
                .filter(name -> !List.of(names).contains(name) && text(name).isPresent())
                .findFirst()
                .ifPresent(name -> {
                    throw bad(call, "does not take " + name + " " + when);
                });
    }

    /** An empty text counts as none, so that a form can send all its fields. */
    Optional<String> text(String name) {
        return Optional.ofNullable(call.options().get(name)).map(Settings::text).filter(text -> !text.isEmpty());
    }

    int limit() {
        String limit = text("limit")
                .orElse(String.valueOf(call.kind() == TopicCall.Kind.MESSAGES ? SHOWN_MESSAGES : SAMPLE_MESSAGES));
        if (!limit.matches("[1-9]\\d{0,8}") || Integer.parseInt(limit) > MAX_MESSAGES) {
            throw bad(call, "takes a limit from 1 to " + MAX_MESSAGES + ", not " + limit);
        }
        return Integer.parseInt(limit);
    }

    Optional<Instant> since() {
        return text("since").map(time -> GivenTime.parse("The option since", time));
    }

    /** Read as the columns of a CREATE TABLE, since fields of messages may have any names. */
    Optional<List<Field>> structure() {
        return text("structure").map(text -> {
            if (!(SqlParser.parse("CREATE TABLE structure (" + text + ")")
                    .statement() instanceof DdlStatement.CreateTable create)
                    || create.definition().columns().isEmpty()) {
                throw bad(call, "takes a structure such as 'id UInt64, name String'");
            }
            Set<String> names = new HashSet<>();
            return create.definition().columns().stream().map(column -> {
                TypeName type = column.type();
                if (type == null || !column.equals(DdlStatement.ColumnDefinition.of(column.name(), type))
                        || !names.add(column.name())) {
                    throw bad(call, "takes each column of its structure once, with a type and nothing else. Check "
                            + column.name());
                }
                return new Field(column.name(), DataTypes.parse(type.toString()));
            }).toList();
        });
    }

    private static UserException bad(TopicCall call, String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "Table function " + call.kind().function() + " " + why);
    }
}
