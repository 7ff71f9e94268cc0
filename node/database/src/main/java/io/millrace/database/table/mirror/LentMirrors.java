package io.millrace.database.table.mirror;

import io.millrace.catalog.definer.PrivilegeEscalation;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A mirror reads, alters and creates tables as the definer of a view, and by what its Kafka table says. So only who may act as that
 * definer may connect the two, or change what the Kafka table says. Pure.
 */
public final class LentMirrors {
    /** @param settings what decides the definer's statements */
    private record DefinerLink(UUID queue, List<Object> settings, UUID view) {}

    private LentMirrors() {}

    /** @throws UserException ACCESS_DENIED (497) */
    public static void check(Principal author, Catalog before, Catalog after) {
        Map<DefinerLink, TableEntry> views = linksIn(after);
        if (!views.isEmpty()) {
            views.keySet().removeAll(linksIn(before).keySet());
            views.values().forEach(view -> PrivilegeEscalation.requireMayActAs(author, view));
        }
    }

    private static Map<DefinerLink, TableEntry> linksIn(Catalog catalog) {
        Map<DefinerLink, TableEntry> views = new HashMap<>();
        catalog.tables().filter(table -> table.kind() == TableKind.KAFKA).forEach(table -> {
            MirrorTables.setting(table, DebeziumSettings.VIEW)
                    .flatMap(name -> catalog.entry(QualifiedName.of(table.database(), name)))
                    .ifPresent(view -> views.put(new DefinerLink(table.uuid(),
                            List.of(MirrorTables.setting(table, DebeziumSettings.HISTORY),
                                    MirrorTables.setting(table, DebeziumSettings.STATE)),
                            view.uuid()), view));
            MirrorTables.statusViewOf(table, catalog)
                    .ifPresent(view -> views.put(new DefinerLink(table.uuid(), List.of(table.storage()), view.uuid()),
                            view));
        });
        return views;
    }
}
