package io.millrace.database.table.mirror;

import io.millrace.catalog.definer.PrivilegeEscalation;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.ingest.settings.VerificationSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Refuses DDL that would let its author use another user's rights through a mirror, which is a table that follows a source table through
 * Debezium. A mirror reads, alters and creates tables as the definer of its view, and the settings of its Kafka table decide which
 * statements it runs. So only a user who may act as that definer may connect a Kafka table to the view, or change those settings. The class
 * has no state.
 */
public final class LentMirrors {
    /**
     * A link by which a Kafka table causes statements to run with the rights of a view's definer.
     *
     * @param settings the parts of the Kafka table's definition that decide those statements
     */
    private record DefinerLink(UUID queue, List<Object> settings, UUID view) {}

    private LentMirrors() {}

    /**
     * Checks one DDL statement, given the catalogs before and after it. The author must be allowed to act as the definer of each view that
     * the statement connects to a mirror's Kafka table, or whose connected Kafka table it gives other settings. The reason is that a mirror
     * (a copy of a source table) runs statements as that definer, and those settings decide which.
     *
     * @throws UserException ACCESS_DENIED (497) if the author may not act as such a definer
     */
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
                                    MirrorTables.setting(table, DebeziumSettings.STATE),
                                    VerificationSettings.NAMES.stream()
                                            .map(each -> MirrorTables.setting(table, each))
                                            .toList()),
                            view.uuid()), view));
            MirrorTables.statusViewOf(table, catalog)
                    .ifPresent(view -> views.put(new DefinerLink(table.uuid(), List.of(table.storage()), view.uuid()),
                            view));
        });
        return views;
    }
}
