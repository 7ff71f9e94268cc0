package io.millrace.clustertests.simulation;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.clustertests.history.Call;
import io.millrace.clustertests.history.RecordedView;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The DDL and the jobs that operators send. A method that needs a table of some kind gets one that its operator has taken. */
record DefinitionStatements(World world, StatementClient client, WorldTables tables, Dice dice) {

    /** A new table with a view of an existing one. */
    void createView(String uuidClause) {
        tables.any(source -> source.takesViews).filter(_ -> !tables.isFull()).ifPresent(source -> {
            WorldTable table = tables.addMergeTree(source, uuidClause);
            tables.createView(table);
            tables.release(table);
            if (!uuidClause.isEmpty()) {
                world.counts().succeeded(StatementKind.REUSE_UUID);
            }
        });
    }

    void populate() {
        tables.any(source -> source.takesViews && !source.isReprocessed)
                .filter(_ -> !tables.isFull())
                .ifPresent(source -> {
                    source.feedsJob = true;
                    WorldTable table = tables.addMergeTree(source, "");
                    Call job = client.runJob(StatementKind.POPULATE, table.viewName,
                            tables.createViewTo(table) + " POPULATE AS " + table.query(1), "");
                    table.view = tables.history.addPopulatedView(source.name, table.name, job);
                    if (job.isOk()) {
                        tables.release(table);
                    } else {
                        tables.drop(table);
                    }
                });
    }

    void modifyQuery(WorldTable table) {
        table.view.modified(client.untilOk(StatementKind.MODIFY_QUERY, "ALTER TABLE " + table.viewName
                + tables.onCluster() + " MODIFY QUERY " + table.query(table.view.version() + 1)));
    }

    boolean mayReprocess(WorldTable table) {
        return table.kind == WorldTable.Kind.MERGE_TREE && table.view != null && !table.equals(tables.base)
                && !table.feedsJob && !table.source.isReprocessed;
    }

    void reprocess(WorldTable table) {
        table.isReprocessed = true;
        table.source.feedsJob = true;
        modifyQuery(table);
        long partition = dice.oneIn(2) ? -1 : dice.nextLong(tables.lastId() / WorldTables.IDS_PER_PARTITION + 1);
        Call job = client.runJob(StatementKind.REPROCESS, table.viewName,
                "REPROCESS VIEW " + table.viewName + " PARTITION " + (partition < 0 ? "ALL" : partition),
                ", compare_before_swap = " + dice.between(0, 1));
        table.view.reprocessed(id -> partition < 0 || id / WorldTables.IDS_PER_PARTITION == partition, job);
    }

    void rebuild(WorldTable table) {
        rebuild(StatementKind.REBUILD, table, "ORDER BY (id, id + " + dice.between(1, 1_000) + ")", () -> {});
    }

    /** A value that only the wider type holds is inserted while the table is rolled back. It must be refused, or kept whole. */
    void rebuildWithWiderType(Consumer<WorldTable> startWideInsert) {
        if (!tables.isFull()) {
            WorldTable table = tables.addMergeTree(null, "");
            rebuild(StatementKind.REBUILD_WITH_WIDER_TYPE, table, "MODIFY COLUMN n UInt64",
                    () -> startWideInsert.accept(table));
            tables.release(table);
        }
    }

    private void rebuild(StatementKind kind, WorldTable table, String change, Runnable beforeEnd) {
        var _ = client.runJob(kind, table.name, "REBUILD TABLE " + table.name + " " + change,
                ", keep_former_table_seconds = " + dice.between(1, 3));
        StatementKind end = dice.oneIn(3) ? StatementKind.COMMIT : StatementKind.ROLLBACK;
        while (client.hasOpenJob(table.name)) {
            client.pause(10, 1_000);
            beforeEnd.run();
            var _ = client.once(end, client.anyNode(), "REBUILD TABLE " + table.name + " " + end);
        }
    }

    void reuseUuid(WorldTable table) {
        table.takesViews = false;
        UUID uuid = StatementClient.entry(client.currentCatalog(client::anyNode), table.name).orElseThrow().uuid();
        if (dice.oneIn(2)) {
            tables.cutOff(client.anyNode());
        }
        tables.drop(table);
        createView(" UUID '" + uuid + "'");
    }

    void detachView(WorldTable table) {
        table.view.stopped(detach(StatementKind.DETACH_VIEW, table.viewName));
        client.pause(10, 1_500);
        table.view.resumed(attach(StatementKind.ATTACH_VIEW, table.viewName));
    }

    /** Whatever writes to the table fails or waits meanwhile, so the history has nothing to record. */
    void detachTable(WorldTable table) {
        tables.closedCount++;
        var _ = detach(StatementKind.DETACH_TABLE, table.sqlName);
        client.pause(10, 1_500);
        var _ = attach(StatementKind.ATTACH_TABLE, table.sqlName);
        tables.closedCount--;
    }

    Call detach(StatementKind kind, String name) {
        return client.until(kind, "DETACH TABLE " + name + " PERMANENTLY",
                catalog -> StatementClient.entry(catalog, name).orElseThrow().isDetached());
    }

    Call attach(StatementKind kind, String name) {
        return client.until(kind, "ATTACH TABLE " + name,
                catalog -> !StatementClient.entry(catalog, name).orElseThrow().isDetached());
    }

    void undropView(WorldTable table) {
        table.view.stopped(tables.drop(StatementKind.DROP_VIEW, table.viewName, false));
        undrop(StatementKind.UNDROP_VIEW, table.viewName).ifPresentOrElse(table.view::resumed, () -> table.view = null);
    }

    void undropTable(WorldTable table) {
        boolean takesViews = table.takesViews;
        table.takesViews = false;
        tables.closedCount++;
        var _ = tables.drop(StatementKind.DROP_TABLE, table.name, false);
        if (undrop(StatementKind.UNDROP_TABLE, table.name).isPresent()) {
            table.takesViews = takesViews;
        } else {
            tables.drop(table);
        }
        tables.closedCount--;
    }

    /** Empty if it was deleted before a try has succeeded: at once by a node with a full disk, or later because its time was over. */
    private Optional<Call> undrop(StatementKind kind, String name) {
        client.pause(10, 1_500);
        Optional<UUID> kept = droppedTables(client.currentCatalog(client::anyNode))
                .filter(table -> table.name().name().equals(name))
                .map(TableEntry::uuid)
                .reduce((_, later) -> later);
        AtomicBoolean isDeleted = new AtomicBoolean();
        return kept.map(uuid -> client.until(kind, "UNDROP TABLE " + name + " UUID '" + uuid + "'", catalog -> {
            boolean isBack = StatementClient.entry(catalog, name).isPresent();
            isDeleted.set(!isBack && droppedTables(catalog).map(TableEntry::uuid).noneMatch(uuid::equals));
            return isBack || isDeleted.get();
        })).filter(_ -> !isDeleted.get());
    }

    private static Stream<TableEntry> droppedTables(Catalog catalog) {
        return catalog.dropped().stream().map(DroppedTable::table);
    }

    /** Renames it, and gives it its name back. */
    void rename(StatementKind kind, String name) {
        String other = tables.newName("renamed");
        renameOnce(kind, name, other);
        client.pause(10, 1_500);
        renameOnce(kind, other, name);
    }

    private void renameOnce(StatementKind kind, String from, String to) {
        var _ = client.until(kind, "RENAME TABLE " + from + " TO " + to + tables.onCluster(),
                catalog -> StatementClient.entry(catalog, to).isPresent());
    }

    /** A view names its target, so it writes to a second table until the two are exchanged again. */
    void exchange(WorldTable table) {
        table.takesViews = false;
        table.isReadable = false;
        table.feedsJob = true;
        String name = tables.newName("t");
        WorldTable other = tables.add(name, name, WorldTable.Kind.MERGE_TREE, null);
        var _ = tables.createTable(name, " AS " + table.name);
        other.expiring = table.expiring;
        tables.history.deleted(name, other.expiring, Call.unknown(0, Call.NEVER));
        UUID own = StatementClient.entry(client.currentCatalog(client::anyNode), table.name).orElseThrow().uuid();
        Function<String, Call> exchangeInto = place -> client.until(StatementKind.EXCHANGE_TABLES,
                "EXCHANGE TABLES " + table.name + " AND " + name,
                catalog -> StatementClient.entry(catalog, place).orElseThrow().uuid().equals(own));
        Call there = exchangeInto.apply(name);
        table.view.stopped(there);
        RecordedView meanwhile = tables.history.addView(table.source.name, name, there);
        client.pause(10, 1_500);
        Call back = exchangeInto.apply(table.name);
        meanwhile.stopped(back);
        table.view.resumed(back);
        tables.release(other);
    }

    void addColumn(WorldTable table) {
        String column = tables.newName("c");
        String alter = "ALTER TABLE " + table.name + tables.onCluster();
        if (client
                .once(StatementKind.ADD_COLUMN, client.anyNode(), alter + " ADD COLUMN " + column + " UInt8 DEFAULT 1")
                .isOk() && dice.oneIn(2)) {
            client.pause(10, 1_500);
            var _ = client.once(StatementKind.DROP_COLUMN, client.anyNode(), alter + " DROP COLUMN " + column);
        }
    }
}
