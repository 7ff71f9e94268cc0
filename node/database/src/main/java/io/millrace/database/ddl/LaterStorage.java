package io.millrace.database.ddl;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Setting;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the names of storage policies, disks and volumes that level 5 refuses. */
final class LaterStorage {
    private static final String DEFAULT = "default";

    private LaterStorage() {}

    static Stream<LaterFeature> in(DdlStatement statement) {
        return switch (statement) {
            case DdlStatement.CreateTable s -> of(s.storage());
            case DdlStatement.CreateMaterializedView s -> of(s.storage());
            case DdlStatement.AlterTable s -> s.actions().stream().flatMap(LaterStorage::of);
            default -> Stream.empty();
        };
    }

    private static Stream<LaterFeature> of(DdlStatement.Storage storage) {
        boolean isMergeTree = storage.engine() == null || storage.engine().name().endsWith("MergeTree");
        return Stream.concat(settings(storage.settings(), isMergeTree ? "" : DEFAULT), moves(storage.ttl()));
    }

    private static Stream<LaterFeature> of(AlterAction action) {
        return switch (action) {
            case AlterAction.ModifySetting modify -> settings(modify.settings(), "");
            case AlterAction.ModifyTtl modify -> moves(modify.ttl());
            default -> Stream.empty();
        };
    }

    private static Stream<LaterFeature> settings(List<Setting> settings, String defaultDisk) {
        Map<String, String> defaults = Map.of("storage_policy", DEFAULT, "disk", defaultDisk);
        return settings.stream()
                .filter(s -> defaults.containsKey(s.name()) && s.value() != null
                        && !Settings.text(s.value()).equals(defaults.get(s.name())))
                .map(s -> new LaterFeature("the setting " + s.name() + " of a table", FormatLevel.SIXTH));
    }

    private static Stream<LaterFeature> moves(List<DdlStatement.TtlElement> rules) {
        return rules.stream()
                .filter(rule -> rule.destination() instanceof DdlStatement.TtlDestination.Move move && !move.ifExists()
                        && !move.name().equals(DEFAULT))
                .map(_ -> new LaterFeature("a TTL that names a disk or volume", FormatLevel.SIXTH));
    }
}
