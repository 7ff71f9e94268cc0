package io.millrace.database.statement;

import io.millrace.catalog.definition.MergeTreeSettings;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Setting;
import java.util.List;
import java.util.stream.Stream;

/** Query settings among the SETTINGS of a new MergeTree table. They count for the statement, and are not stored. */
public final class MixedSettings {
    private MixedSettings() {}

    public static ParsedStatement separate(ParsedStatement parsed) {
        if (!(parsed.statement() instanceof DdlStatement.CreateTable create)) {
            return parsed;
        }
        DdlStatement.Storage s = create.storage();
        List<Setting> ofQuery = s.settings().stream().filter(MixedSettings::isOfQuery).toList();
        // Without ENGINE and keys, AS may bring another engine.
        boolean isMergeTree = s.engine() == null ? s.orderBy() != null || s.primaryKey() != null
                : s.engine().name().endsWith("MergeTree");
        if (ofQuery.isEmpty() || !isMergeTree) {
            return parsed;
        }
        DdlStatement.Storage storage = s.withSettings(s.settings().stream().filter(each -> !isOfQuery(each)).toList());
        return new ParsedStatement(create.with(create.definition(), storage), parsed.format(),
                Stream.concat(ofQuery.stream(), parsed.settings().stream()).toList(), parsed.dataOffset());
    }

    private static boolean isOfQuery(Setting setting) {
        return KnownSettings.get().isKnown(setting.name())
                && MergeTreeSettings.all().stream().noneMatch(known -> known.name().equals(setting.name()));
    }
}
