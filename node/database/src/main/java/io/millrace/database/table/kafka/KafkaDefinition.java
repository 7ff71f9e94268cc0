package io.millrace.database.table.kafka;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.Macros;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.SettingValue;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.dynamic.SchemalessType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the engine arguments and SETTINGS of a Kafka table. Pure. */
public final class KafkaDefinition {
    /** Their braces are not macros: patterns, templates and expressions. */
    private static final Pattern VERBATIM = Pattern
            .compile("format_(regexp|template|custom).*|kafka_(mirror|debezium)_.*|" + DeduplicationSettings.KEY);
    /** The settings of ORC, CapnProto, JSON, Dynamic and inference, and some of CSV. */
    private static final Pattern ONCE_IGNORED = Pattern
            .compile("(.*format_(orc|capn_proto)|type_json_skip)_.*|.*(_infer_|_inference|msgpack_number).*"
                    + "|.*_(json_as_string|dynamic_and_json_serialization|dynamic_use_inference)"
                    + "|input_format_(force_null_.*|[ct]sv_(skip_trailing|allow_cr|allow_whitespace|arrays_as|missing_nullable)_.*)");

    private KafkaDefinition() {}

    /** @throws UserException NAMED_COLLECTION_DOESNT_EXIST (669) */
    public static Optional<NamedCollection> collection(TableEntry table, KafkaSetup setup) {
        return table.engine()
                .flatMap(CollectionArguments::name)
                .map(name -> Optional.ofNullable(setup.collections().get(name))
                        .orElseThrow(() -> NamedCollection.missing(name)));
    }

    /** The overrides of a collection, and then SETTINGS. */
    static List<Setting> ownSettings(TableEntry table) {
        return Stream
                .concat(CollectionArguments.overrides(table.engine().orElseThrow()).stream(),
                        table.storage().settings().stream())
                .toList();
    }

    /** The settings of the table's Kafka client. */
    public static KafkaSection section(TableEntry table, KafkaTableSettings settings, KafkaSetup setup) {
        KafkaSection section = collection(table, setup).map(setup::section).orElseGet(setup::section);
        return settings.reading().detectsRack() ? setup.availabilityZone().map(section::withRack).orElse(section)
                : section;
    }

    /** @throws io.millrace.values.error.UserException with ClickHouse's code for a bad setting */
    public static KafkaTableSettings of(TableEntry table, Macros macros, KafkaSetup setup,
            KafkaTableSettings.SessionDefaults session) {
        Map<String, SettingValue> named = new LinkedHashMap<>();
        Optional<NamedCollection> collection = collection(table, setup);
        if (collection.isPresent()) {
            // An unknown macro in a secret would show the secret in the error.
            collection.get()
                    .settings(ownSettings(table))
                    .forEach((name, value) -> named.put(name,
                            SecretText.shown(name, Settings.text(value)).equals(Settings.text(value))
                                    ? setting(name, value, table, macros)
                                    : SettingValue.string(Settings.text(value))));
            return parse(table, List.of(), named, session);
        }
        for (Setting setting : table.storage().settings()) {
            if (setting.value() != null) {
                named.put(setting.name(), setting(setting.name(), setting.value(), table, macros));
            }
        }
        return parse(table, table.engine()
                .orElseThrow()
                .argumentList()
                .stream()
                .map(argument -> value(argument, table, macros))
                .toList(), named, session);
    }

    /** A table of format level 4 must open whatever values it has for the settings that were ignored then. */
    private static KafkaTableSettings parse(TableEntry table, List<SettingValue> arguments,
            Map<String, SettingValue> named,
            KafkaTableSettings.SessionDefaults session) {
        // Up to level 6 this one took any word.
        FormatSetting dates = FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR;
        named.computeIfPresent(dates.settingName(),
                (_, value) -> dates.type().words().contains(value.text()) ? value : null);
        Map<String, SettingValue> safe = new LinkedHashMap<>(named);
        safe.entrySet()
                .removeIf(e -> ONCE_IGNORED.matcher(e.getKey()).matches()
                        && !e.getValue().text().matches("0|1|true|false"));
        KafkaTableSettings settings = KafkaTableSettings.parse(arguments, safe, session);
        boolean needsAll = settings.format().matches("(?i)ORC|CapnProto")
                || table.columns().stream().anyMatch(column -> SchemalessType.isIn(column.type()));
        return needsAll ? KafkaTableSettings.parse(arguments, named, session) : settings;
    }

    private static SettingValue setting(String name, Expression value, TableEntry table, Macros macros) {
        if (value instanceof Literal.StringLiteral text && !SecretText.shown(name, text.value()).equals(text.value())
                && !macros.knowsAllIn(text.value(), table)) {
            throw new UserException(ErrorCode.SYNTAX_ERROR, "The secret in " + name
                    + " has a {macro} that is not configured. If the braces belong to the password, put it into a named collection");
        }
        return VERBATIM.matcher(name).matches() ? SettingValue.string(Settings.text(value))
                : value(value, table, macros);
    }

    private static SettingValue value(Expression expression, TableEntry table, Macros macros) {
        return switch (expression) {
            case Literal.IntegerLiteral i -> new SettingValue(
                    i.value().signum() < 0 ? SettingValue.Kind.INT64 : SettingValue.Kind.UINT64, i.value().toString());
            case Literal.FloatLiteral f -> new SettingValue(SettingValue.Kind.FLOAT64, Double.toString(f.value()));
            case Literal.BooleanLiteral b -> new SettingValue(SettingValue.Kind.BOOL, Boolean.toString(b.value()));
            case Literal.StringLiteral s -> SettingValue.string(macros.expand(s.value(), table));
            case Expression.Identifier i -> new SettingValue(SettingValue.Kind.IDENTIFIER, i.joined());
            default -> SettingValue.string(Settings.text(expression));
        };
    }
}
