package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.definition.TableEntry;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Remembers dropped tables until their data is deleted, so that a crash leaves none behind. Owned by the thread {@code ddl}. */
record UnfinishedDrops(CatalogStore store) {
    /** Called before the step is stored. */
    void begin(CatalogStep step) {
        List<TableEntry> dropped = droppedBy(step);
        if (!dropped.isEmpty()) {
            store.saveUnfinishedDrops(Stream.concat(otherThan(dropped), dropped.stream()).toList());
        }
    }

    /** Called when its effects are carried out. */
    void finish(CatalogStep step) {
        List<TableEntry> dropped = droppedBy(step);
        if (!dropped.isEmpty()) {
            store.saveUnfinishedDrops(otherThan(dropped).toList());
        }
    }

    /** The step that deletes what is left. It spares tables of the catalog: their DROP was not stored. */
    CatalogStep remainder(Catalog catalog) {
        Set<UUID> kept = ids(catalog.storedTables());
        return new CatalogStep(catalog, except(kept).<Effect> map(Effect.Dropped::new).toList());
    }

    private Stream<TableEntry> otherThan(List<TableEntry> tables) {
        return except(ids(tables.stream()));
    }

    private Stream<TableEntry> except(Set<UUID> ids) {
        return store.loadUnfinishedDrops().stream().filter(table -> !ids.contains(table.uuid()));
    }

    private static Set<UUID> ids(Stream<TableEntry> tables) {
        return tables.map(TableEntry::uuid).collect(Collectors.toSet());
    }

    private static List<TableEntry> droppedBy(CatalogStep step) {
        return step.effects()
                .stream()
                .flatMap(effect -> effect instanceof Effect.Dropped(TableEntry table) ? Stream.of(table)
                        : Stream.empty())
                .toList();
    }
}
