package io.millrace.database.table.kafka;

import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The consumer group in the definition of a Kafka table: in SETTINGS, in the engine's arguments or in a named collection. Pure. */
public final class GroupSetting {
    public static final String SETTING = "kafka_group_name";
    private static final int POSITION = 2;

    private GroupSetting() {}

    /** With its macros; empty if there is none. Of several settings the last counts, as for the consumers. */
    public static String written(DdlStatement.Storage storage, Optional<NamedCollection> collection) {
        DdlStatement.Engine engine = Objects.requireNonNull(storage.engine());
        if (isPositional(engine)) {
            return Settings.text(engine.argumentList().get(POSITION));
        }
        return Stream.concat(CollectionArguments.overrides(engine).stream(), storage.settings().stream())
                .filter(setting -> setting.name().equals(SETTING) && setting.value() != null)
                .reduce((_, later) -> later)
                .map(Settings::text)
                .or(() -> collection.flatMap(each -> each.text(SETTING)))
                .orElse("");
    }

    private static boolean isPositional(DdlStatement.Engine engine) {
        return CollectionArguments.name(engine).isEmpty() && engine.argumentList().size() > POSITION;
    }

    public static DdlStatement.CreateTable withGroup(DdlStatement.CreateTable table, String group) {
        DdlStatement.Storage old = table.storage();
        DdlStatement.Engine engine = Objects.requireNonNull(old.engine());
        Literal value = new Literal.StringLiteral(group);
        List<Setting> settings = new ArrayList<>(old.settings());
        settings.removeIf(setting -> setting.name().equals(SETTING));
        if (isPositional(engine)) {
            List<Expression> arguments = new ArrayList<>(engine.argumentList());
            arguments.set(POSITION, value);
            engine = new DdlStatement.Engine(engine.name(), arguments);
        } else {
            settings.add(new Setting(SETTING, value));
        }
        return table.with(table.definition(), old.withEngine(engine).withSettings(settings));
    }
}
