package io.millrace.backup.load;

import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.load.LoadMessage.Task;
import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.shard.Placement;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.storage.partition.PendingHandover;
import io.millrace.values.error.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the plan of a RESTORE must say about rows. Pure, given its functions; used once. */
final class RowRules {
    /** With this many, the transaction that adds rows stays below ZooKeeper's limit of 1 MB. */
    static final int MAX_ENTRIES = 1000;
    /** A row of a KeeperMap table counts as one more entry for so many bytes. */
    private static final int ENTRY_BYTES = 400;
    private static final String ROWS = "rows";

    private final RestorePlan plan;
    private final BackupManifest manifest;
    private final LoadTasks tasks;
    private final Sources sources;
    private final List<PlanLine> lines = new ArrayList<>();

    /**
     * @param parts      of a task
     * @param keeperRows by the table's UUID in the backup
     * @param placements of the tables that exist now
     */
    record Sources(int shardCount, Function<Task, Stream<PartFact>> parts, Function<UUID, List<byte[]>> keeperRows,
            Function<UUID, Optional<Placement>> placements) {}

    private RowRules(LoadTasks tasks, Sources sources) {
        this.plan = tasks.plan();
        this.manifest = tasks.manifest();
        this.tasks = tasks;
        this.sources = sources;
    }

    /** @param replaces whether the named partitions of the tables that stay are replaced */
    static List<PlanLine> check(LoadTasks tasks, Sources sources, boolean replaces) {
        RowRules rules = new RowRules(tasks, sources);
        tasks.plan().tables().stream().filter(RestoredTable::loadsRows).forEach(rules::checkTable);
        rules.checkSize(replaces);
        rules.checkKeys();
        return List.copyOf(rules.lines);
    }

    private void checkTable(RestoredTable table) {
        boolean wasOneLog = ShardPaths.isOneLog(table.saved());
        if (wasOneLog != ShardPaths.isOneLog(table.result())
                && (sources.shardCount() > 1 || manifest.shards().size() > 1)) {
            refuseMisfit(table, "has {shard} in its ZooKeeper path "
                    + (wasOneLog ? "here, but not in the backup" : "in the backup, but not here"));
        }
        if (table.action() == RestoredTable.Action.ADD) {
            checkFit(table);
        }
        if (manifest.table(table.saved().uuid())
                .rows()
                .stream()
                .flatMap(rows -> rows.mutations().all().stream())
                .anyMatch(each -> !each.command().isRewrite())) {
            lines.add(PlanLine.info(ROWS, table.name(), "Table " + table.name()
                    + " had unfinished mutations. They are applied to the rows as these are loaded"));
        }
    }

    /** A table that stays may have another definition. Its columns take the saved ones by name. */
    private void checkFit(RestoredTable table) {
        TableEntry saved = table.saved();
        TableEntry now = table.result();
        if (saved.kind() != now.kind()) {
            refuseMisfit(table,
                    "has the engine " + now.engineName() + ", but " + saved.engineName() + " in the backup");
            return;
        }
        if (!Objects.equals(saved.storage().partitionBy(), now.storage().partitionBy())) {
            refuseMisfit(table, "has another PARTITION BY than in the backup");
        } else if (saved.kind() == TableKind.KEEPER_MAP
                && !KeeperMapDefinition.of(saved).schema().equals(KeeperMapDefinition.of(now).schema())) {
            refuseMisfit(table, "has other columns than in the backup");
        } else if (!Objects.equals(saved.storage().orderBy(), now.storage().orderBy())) {
            lines.add(PlanLine.notice(ROWS, table.name(), "Table " + table.name()
                    + " has another ORDER BY than in the backup. The RESTORE fails unless the rows are in that order too"));
        }
        for (CatalogColumn column : saved.columns().stream().filter(CatalogColumn::isStored).toList()) {
            Optional<CatalogColumn> taker = now.column(column.name()).filter(CatalogColumn::isStored);
            if (taker.isEmpty()) {
                lines.add(PlanLine.notice(ROWS, table.name(), "Table " + table.name() + " does not store the column "
                        + column.name() + ", so its values in the backup are left out"));
            } else if (!taker.get().type().equals(column.type())) {
                lines.add(PlanLine.notice(ROWS, table.name(), "Column " + column.name() + " of " + table.name()
                        + " is cast from " + column.type().text() + " to " + taker.get().type().text()));
            }
        }
    }

    private void refuseMisfit(RestoredTable table, String how) {
        refuse(table, ErrorCode.CANNOT_RESTORE_TABLE,
                "Table " + table.name() + " " + how + ". Restore it under another name, and copy the rows with INSERT");
    }

    private void checkSize(boolean replaces) {
        Map<RestoredTable, Long> counts = new HashMap<>();
        tasks.staying().forEach(table -> counts.put(table, entryCount(table, LoadTasks.replacedIn(table, replaces))));
        long total = counts.values().stream().mapToLong(Long::longValue).sum();
        if (total > MAX_ENTRIES) {
            RestoredTable largest = counts.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
            refuse(largest, ErrorCode.LIMIT_EXCEEDED,
                    "Rows are added to existing tables in one transaction, which takes at most "
                            + MAX_ENTRIES
                            + " entries: about one for each partition in each shard, or for each row of a KeeperMap table."
                            + " This restore needs " + total + ", and " + counts.get(largest) + " of them for "
                            + largest.name()
                            + ". Restore fewer tables or PARTITIONS at a time, or replace whole tables");
        }
    }

    private long entryCount(RestoredTable table, Set<String> replaced) {
        if (table.saved().kind() == TableKind.KEEPER_MAP) {
            return sources.keeperRows()
                    .apply(table.saved().uuid())
                    .stream()
                    .mapToLong(row -> 1 + row.length / ENTRY_BYTES)
                    .sum();
        }
        if (!replaced.isEmpty()) {
            return (long) replaced.size() * (ShardPaths.isOneLog(table.result()) ? 1 : sources.shardCount());
        }
        return tasks.of(table)
                .values()
                .stream()
                .flatMap(task -> sources.parts()
                        .apply(task)
                        .collect(Collectors.groupingBy(part -> List.of(part.tablePartition(), part.cold()),
                                Collectors.summingLong(PartFact::sizeBytes)))
                        .values()
                        .stream())
                .mapToLong(sizeBytes -> 1 + sizeBytes / PendingHandover.COPY_BYTES)
                .sum();
    }

    /** A keyed table is right only while the rows of a key are in one shard, and its writers send later rows there. */
    private void checkKeys() {
        if (sources.shardCount() == 1 && manifest.shards().size() == 1) {
            return;
        }
        Map<UUID, List<Placement>> saved = placementsOfKeyed(new KeyedTables(manifest.catalog()),
                manifest.catalog().tables(), table -> manifest.table(table.uuid()).placement());
        Set<UUID> staged = plan.staged().tables().map(TableEntry::uuid).collect(Collectors.toSet());
        Map<UUID, List<Placement>> present = placementsOfKeyed(new KeyedTables(plan.after()),
                plan.after().tables().filter(table -> !staged.contains(table.uuid())),
                table -> sources.shardCount() == 1 ? Optional.empty() : sources.placements().apply(table.uuid()));
        for (RestoredTable table : plan.tables()) {
            if (!KeyedTables.isKeyed(table.result()) || !ShardPaths.isSharded(table.result())
                    || tasks.of(table).isEmpty()) {
                continue;
            }
            List<Placement> obeyed = saved.getOrDefault(table.saved().uuid(), List.of())
                    .stream()
                    .filter(Placement::isEnforced)
                    .flatMap(placement -> RestoredPlacements.mapped(placement, plan.shards()).stream())
                    .toList();
            if (obeyed.isEmpty() && tasks.of(table).values().stream().anyMatch(task -> task.shards().size() > 1)) {
                lines.add(PlanLine.notice(ROWS, table.name(), "Several shards of table " + table.name()
                        + " go into one. If they have rows with the same key, these will replace or collapse each other,"
                        + " and the row of the later shard counts as the newer one"));
            }
            if (present.getOrDefault(table.result().uuid(), List.of())
                    .stream()
                    .anyMatch(now -> obeyed.stream().noneMatch(then -> RestoredPlacements.areAlike(then, now)))) {
                lines.add(PlanLine.notice(ROWS, table.name(), "The restored rows of table " + table.name()
                        + " may not be in the shards to which its keys are written now, so later rows may not replace them."
                        + " Run `millrace admin rebalance start` before you write to it"));
            }
        }
    }

    /** For each keyed table, the placements by which rows come to it: its own, and those of the tables before its views. */
    private static Map<UUID, List<Placement>> placementsOfKeyed(KeyedTables keyed, Stream<TableEntry> tables,
            Function<TableEntry, Optional<Placement>> placements) {
        Map<UUID, List<Placement>> found = new HashMap<>();
        tables.forEach(table -> {
            List<TableEntry> reached = keyed.keyedFrom(table);
            if (!reached.isEmpty()) {
                placements.apply(table)
                        .filter(Placement::hasKey)
                        .ifPresent(placement -> reached
                                .forEach(each -> found.computeIfAbsent(each.uuid(), _ -> new ArrayList<>())
                                        .add(placement)));
            }
        });
        return found;
    }

    private void refuse(RestoredTable table, ErrorCode code, String text) {
        lines.add(PlanLine.refusal(ROWS, table.name(), code, text));
    }
}
