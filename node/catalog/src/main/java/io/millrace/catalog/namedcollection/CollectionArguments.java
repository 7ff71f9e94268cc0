package io.millrace.catalog.namedcollection;

import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads {@code Kafka(collection, key = value, …)}, and the same of an Iceberg engine. Pure. */
public final class CollectionArguments {
    private CollectionArguments() {}

    /** Empty for another engine, and for positional arguments. */
    public static Optional<String> name(DdlStatement.Engine engine) {
        return engine.name().matches("Kafka|Iceberg(S3|Local)?") && !engine.argumentList().isEmpty()
                && engine.argumentList().getFirst() instanceof Expression.Identifier name ? Optional.of(name.joined())
                        : Optional.empty();
    }

    public static List<Setting> overrides(DdlStatement.Engine engine) {
        return name(engine).isEmpty() ? List.of()
                : engine.argumentList().stream().skip(1).map(CollectionArguments::override).toList();
    }

    /** A setting of a table as its SETTINGS, its overrides or else its collection have it. Positional arguments do not count. */
    public static Optional<String> setting(String key, DdlStatement.Storage storage,
            Map<String, NamedCollection> collections) {
        DdlStatement.Engine engine = Objects.requireNonNull(storage.engine());
        return Stream.concat(storage.settings().stream(), overrides(engine).stream())
                .filter(setting -> setting.name().equals(key) && setting.value() != null)
                .findFirst()
                .map(Settings::text)
                .or(() -> name(engine).map(collections::get).flatMap(collection -> collection.text(key)));
    }

    /** For {@code allow_named_collection_override_by_default = 0}. As in ClickHouse, the SETTINGS clause is not checked. */
    public static void requireOverridable(DdlStatement statement, Map<String, NamedCollection> collections) {
        DdlStatement.Engine engine = statement instanceof DdlStatement.CreateTableOrView s ? s.storage().engine()
                : null;
        if (engine != null) {
            name(engine).map(collections::get)
                    .ifPresent(collection -> overrides(engine)
                            .forEach(setting -> collection.requireOverridable(setting.name(), false)));
        }
    }

    private static Setting override(Expression argument) {
        if (argument instanceof Expression.FunctionCall call && call.isPair()
                && call.arguments().getFirst() instanceof Expression.Identifier key) {
            if (call.arguments().getLast() instanceof Literal value) {
                return new Setting(key.joined(), value);
            }
            if (call.arguments().getLast() instanceof Expression.Identifier word) {
                return new Setting(key.joined(), new Literal.StringLiteral(word.joined()));
            }
        }
        throw new UserException(ErrorCode.BAD_ARGUMENTS,
                "After the name of a collection, each argument must be key = literal. A list of brokers, a URL or a path needs quotes");
    }

    /** The engine with the secrets among its arguments and overrides hidden. */
    public static DdlStatement.@Nullable Engine shown(DdlStatement.@Nullable Engine engine) {
        if (engine == null || name(engine).isEmpty()) {
            return engine == null ? null : SecretText.shown(engine);
        }
        List<Expression> arguments = new ArrayList<>(List.of(engine.argumentList().getFirst()));
        for (Setting setting : overrides(engine)) {
            arguments.add(Expression.FunctionCall.of("equals", Expression.Identifier.of(setting.name()),
                    Objects.requireNonNull(SecretText.shown(setting).value())));
        }
        return new DdlStatement.Engine(engine.name(), arguments);
    }
}
