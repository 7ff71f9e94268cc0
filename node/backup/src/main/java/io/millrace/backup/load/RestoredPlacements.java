package io.millrace.backup.load;

import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.shard.Placement;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What becomes of the placements of a backup. Pure. */
final class RestoredPlacements {
    private RestoredPlacements() {}

    /**
     * Each slot goes where the rows of its shard go. Shards move whole, so what was enforced stays true. If all go into one,
     * every row is in its place.
     *
     * @param shards for each shard of the backup, the one that gets its rows
     * @return empty if it has no key, or names a shard that the backup lacks. The first keyed write then makes one by the rows
     */
    static Optional<Placement> mapped(Placement saved, Map<String, String> shards) {
        if (!saved.hasKey() || !shards.keySet().containsAll(saved.slots())) {
            return Optional.empty();
        }
        return Optional.of(new Placement(saved.key(), saved.slots().stream().map(shards::get).toList(),
                saved.isEnforced() || Set.copyOf(shards.values()).size() == 1, 0, Optional.empty()));
    }

    /**
     * The tables that get the placement of the backup. One without rows, such as a Null table, has it for the tables behind its views: so
     * only if some of these are filled, and no keyed one keeps rows that may lie otherwise.
     */
    static List<RestoredTable> takers(RestorePlan plan) {
        List<RestoredTable> published = plan.tables().stream().filter(RestoredTable::isPublished).toList();
        Set<QualifiedName> filled = published.stream()
                .filter(RestoredTable::loadsRows)
                .map(RestoredTable::name)
                .collect(Collectors.toSet());
        Predicate<TableEntry> isFilled = table -> filled.contains(table.name());
        KeyedTables keyed = new KeyedTables(plan.after());
        return published.stream()
                .filter(table -> table.loadsRows() || (keyed.reachedFrom(table.entry()).stream().anyMatch(isFilled)
                        && keyed.keyedFrom(table.entry()).stream().allMatch(isFilled)))
                .toList();
    }

    /** Whether both send each row to the same shard. */
    static boolean areAlike(Placement one, Placement other) {
        return one.key().equals(other.key()) && one.slots().equals(other.slots());
    }
}
