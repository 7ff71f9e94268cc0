package io.millrace.backup.load;

import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.format.BackupRows;
import io.millrace.backup.load.LoadMessage.Task;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.database.cut.CutTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which shard of this cluster loads what. Pure.
 *
 * @param home loads the tables that are one log for all shards
 */
record LoadTasks(RestorePlan plan, BackupManifest manifest, String home) {
    /** By shard. A shard that gets no part has no task. */
    Map<String, Task> of(RestoredTable table) {
        Map<String, Task> tasks = new TreeMap<>();
        if (table.loadsRows()) {
            manifest.table(table.saved().uuid())
                    .rows()
                    .stream()
                    .filter(rows -> rows.partCount() > 0)
                    .map(BackupRows::shard)
                    .collect(Collectors
                            .groupingBy(shard -> shard.equals(CutTable.ALL_SHARDS) ? home : plan.shardOf(shard)))
                    .forEach((shard, saved) -> tasks.put(shard,
                            new Task(table.entry().uuid(), table.saved().uuid(), saved, table.partitions(),
                                    Optional.of(table.result().uuid()).filter(_ -> !table.isPublished()))));
        }
        return tasks;
    }

    /** The tables that stay, and get rows or lose some. */
    List<RestoredTable> staying() {
        return plan.tables()
                .stream()
                .filter(table -> table.action() == RestoredTable.Action.ADD && table.loadsRows())
                .toList();
    }

    /** The table partitions of a table that stays whose present rows go. */
    static Set<String> replacedIn(RestoredTable table, boolean replaces) {
        return table.partitions().filter(_ -> replaces).orElse(Set.of());
    }
}
