package io.millrace.database.table.newfield;

import io.millrace.catalog.definer.PrivilegeEscalation;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.kafka.KafkaDefinition;
import io.millrace.database.table.mirror.LentMirrors;
import io.millrace.ingest.settings.NewFieldSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Keeps the author of a statement from having the view of another user add columns where the author may not. Catalogs are compared, since
 * that can follow from a setting, a named collection, a new table under an old name, or a new view. Any thread.
 */
public record LentAlters(TableServices services) {
    /** That a Kafka table can add so many columns to a table, by the rights of a view that reads from it. */
    private record Reach(UUID source, int limit, UUID view, UUID table) {}

    /** @throws UserException ACCESS_DENIED (497) */
    public void check(Principal author, Catalog before, Catalog after) {
        if (author.isUnrestricted()) {
            return;
        }
        LentMirrors.check(author, before, after);
        Map<Reach, ColumnPath.Stop> reaches = reaches(after);
        if (!reaches.isEmpty()) {
            reaches.keySet().removeAll(reaches(before).keySet());
            reaches.values().forEach(stop -> require(author, stop));
        }
    }

    private static void require(Principal author, ColumnPath.Stop stop) {
        if (author.may(stop.need())) {
            return;
        }
        try {
            PrivilegeEscalation.requireMayActAs(author, stop.views().getFirst());
        } catch (UserException _) {
            QualifiedName table = stop.table().name();
            throw author.denial((author.maySee(stop.table().database(), table.name()) ? stop.need().text()
                    : "ALTER ADD COLUMN on the target of a view")
                    + ": a Kafka table with kafka_new_fields = 'add' would add columns there");
        }
    }

    private Map<Reach, ColumnPath.Stop> reaches(Catalog catalog) {
        KafkaSetup setup = services.kafka().setup().under(catalog);
        Map<Reach, ColumnPath.Stop> reaches = new HashMap<>();
        for (TableEntry source : catalog.tables().filter(table -> table.kind() == TableKind.KAFKA).toList()) {
            NewFieldSettings settings = settingsOf(source, setup);
            if (settings.addsColumns()) {
                for (ColumnPath.Stop stop : new ColumnPath(catalog, source).stops()) {
                    stop.views()
                            .stream()
                            .findFirst()
                            .ifPresent(view -> reaches.put(
                                    new Reach(source.uuid(), settings.maxAddedColumns(), view.uuid(),
                                            stop.table().uuid()),
                                    stop));
                }
            }
        }
        return reaches;
    }

    private NewFieldSettings settingsOf(TableEntry table, KafkaSetup setup) {
        try {
            return KafkaDefinition.of(table, services.storage().macros(), setup, services.kafka().defaults())
                    .reading()
                    .newFields();
        } catch (UserException _) {
            // Such a table is not consumed. Opening it reports why, and the statement that repairs it is checked here again.
            return NewFieldSettings.DEFAULT;
        }
    }
}
