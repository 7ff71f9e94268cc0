package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.time.TimeType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes {@code date_time_overflow_behavior = 'throw'} into a Kafka table that gets its first date or time column. A table without the
 * setting stores bad dates as earlier releases did, so that an upgrade stalls no topic. Pure.
 */
public final class StrictDates {
    private static final FormatSetting BEHAVIOR = FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR;
    public static final Setting MARK = new Setting(BEHAVIOR.settingName(), new Literal.StringLiteral("throw"));

    private StrictDates() {}

    /**
     * The statement with the setting, if it needs it.
     *
     * @param after the catalog with the statement as it was written
     * @throws io.millrace.values.error.UserException BAD_ARGUMENTS (36) if the statement gives the setting an unknown value
     */
    public static Optional<DdlStatement> marked(DdlStatement statement, Catalog before, Catalog after,
            Map<String, NamedCollection> collections) {
        Optional<TableEntry> changed = switch (statement) {
            case DdlStatement.CreateTable create -> after.entry(create.name());
            case DdlStatement.AlterTable alter -> after.entry(alter.name());
            default -> Optional.empty();
        };
        if (changed.isEmpty() || changed.get().kind() != TableKind.KAFKA) {
            return Optional.empty();
        }
        TableEntry table = changed.get();
        Optional<TableEntry> earlier = before.entry(table.name()).filter(old -> old.uuid().equals(table.uuid()));
        Optional<String> behavior = behaviorOf(table, collections);
        if (behavior.isPresent() && !behavior.equals(earlier.flatMap(old -> behaviorOf(old, collections)))) {
            // Checked here, since a table that exists opens with any value.
            var _ = FormatSettings.defaults(ZoneOffset.UTC).with(BEHAVIOR, behavior.get());
        }
        boolean needsMark = behavior.isEmpty() && hasDates(table) && earlier.filter(StrictDates::hasDates).isEmpty();
        return needsMark ? Optional.of(withMark(statement)) : Optional.empty();
    }

    private static boolean hasDates(TableEntry table) {
        return table.columns().stream().anyMatch(column -> TypeTraits.mentions(column.type(), TimeType::isTime));
    }

    private static Optional<String> behaviorOf(TableEntry table, Map<String, NamedCollection> collections) {
        return CollectionArguments.setting(MARK.name(), table.storage(), collections);
    }

    private static DdlStatement withMark(DdlStatement statement) {
        if (statement instanceof DdlStatement.AlterTable alter) {
            return new DdlStatement.AlterTable(alter.name(), alter.cluster(),
                    Stream.concat(alter.actions().stream(), Stream.of(new AlterAction.ModifySetting(List.of(MARK))))
                            .toList());
        }
        DdlStatement.CreateTable s = (DdlStatement.CreateTable) statement;
        return s.with(s.definition(), s.storage().plus(MARK));
    }
}
