package io.millrace.clustertests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.ChangeProducer;
import io.millrace.clustertests.oracle.Topics;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.series.SeriesCell;
import io.millrace.clustertests.sql.SqlException;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Backups under load and their restores, also with kill -9 at each step. */
final class RestoreCells {
    private static final String REPLACE = " SETTINGS replace_existing_tables = 1";
    private static final int BACKUP_ALREADY_EXISTS = 598;
    private static final List<String> BACKUP_STEPS = List.of("backup.1.before", "backup.1.after", "cut.1.before",
            "cut.1.after", "cut.2.after", "cut.3.after", "cut.4.before", "cut.4.after", "cut.5.after", "backup.2.after",
            "backup.3.after", "backup.4.after", "backup.5.before", "backup.5.after", "backup.6.after", "backup.7.after",
            "backup.8.after");
    private static final List<String> RESTORE_STEPS = List.of("restore.1.before", "restore.1.after", "restore.2.after",
            "load.1.before", "load.2.before", "load.2.after", "load.3.after", "load.4.after", "restore.3.after",
            "restore.4.after", "restore.5.before", "restore.5.after", "restore.6.after");
    /** Only a restore into tables that stay reaches these. */
    private static final List<String> ADDING_STEPS = List.of("load.5.after", "load.6.before", "load.7.before",
            "load.7.after");
    private static final List<String> ERASING_STEPS = List.of("erase.1.before", "erase.1.after", "erase.2.after",
            "erase.3.after", "erase.4.after");

    /** What a backup that begins now must have. */
    record Floor(List<Long> offsets, long batchCount) {
        static Floor of(BackupRig rig) throws InterruptedException {
            return new Floor(rig.awaitWork(), rig.clerk().batchCount());
        }

        /** The load goes on past the backup, and Kafka forgets what came before it. Then the clerk pauses. */
        void leaveBehind(BackupRig rig) throws Exception {
            rig.awaitWork();
            Topics.deleteBelow(rig.cluster().bootstrap(), ChangeProducer.TOPIC, offsets);
            rig.clerk().pause();
        }

        void goOn(BackupRig rig) throws Exception {
            rig.clerk().rewind(rig.first().sql(Shop.NAME), batchCount);
            rig.clerk().resume();
        }
    }

    private RestoreCells() {}

    static List<SeriesCell<BackupRig>> all() {
        List<SeriesCell<BackupRig>> cells = new ArrayList<>(List.of(
                new SeriesCell<>("C1", "a table is emptied by mistake, and the database is restored in place",
                        RestoreCells::inPlace),
                new SeriesCell<>("C2", "the cluster is lost, and an increment in S3 is restored into an empty one",
                        RestoreCells::fromS3),
                new SeriesCell<>("C3",
                        "two shards are restored into one of three replicas, into three shards, and into two again",
                        RestoreCells::intoOtherShards),
                new SeriesCell<>("C4", "the database is restored beside the original, and both go on",
                        RestoreCells::beside),
                new SeriesCell<>("C9", "a shard loses its only disk, and the database is restored in place",
                        RestoreCells::afterLostShard)));
        for (String step : BACKUP_STEPS) {
            cells.add(new SeriesCell<>("C5." + step, "kill -9 at " + step + "; the backup is repeated",
                    rig -> duringBackup(rig, step)));
        }
        for (String step : RESTORE_STEPS) {
            cells.add(new SeriesCell<>("C6." + step, "kill -9 at " + step + "; all is restored or nothing",
                    rig -> duringRestore(rig, step)));
        }
        for (String step : ADDING_STEPS) {
            cells.add(new SeriesCell<>("C6." + step, "kill -9 at " + step + "; all shards get the rows or none",
                    rig -> duringAdding(rig, step)));
        }
        for (String step : ERASING_STEPS) {
            cells.add(new SeriesCell<>("C8." + step, "kill -9 at " + step + " of a base; its increment stays whole",
                    rig -> duringErasing(rig, step)));
        }
        return cells;
    }

    private static String newFile(BackupRig rig) {
        return "File('" + rig.newName("backup") + "')";
    }

    private static void inPlace(BackupRig rig) throws Exception {
        String place = newFile(rig);
        Floor floor = Floor.of(rig);
        rig.sql().run("BACKUP DATABASE shop TO " + place);
        restoreAfterMistake(rig, place, floor);
        rig.fired();
    }

    private static void restoreAfterMistake(BackupRig rig, String place, Floor floor) throws Exception {
        floor.leaveBehind(rig);
        rig.sql().run("TRUNCATE TABLE shop.totals ON CLUSTER default");
        rig.sql().run("RESTORE DATABASE shop FROM " + place + REPLACE);
        floor.goOn(rig);
    }

    private static void fromS3(BackupRig rig) throws Exception {
        Path directory = rig.cluster().directory().resolve("s3");
        try (SeaweedFs s3 = new SeaweedFs(directory)) {
            UnaryOperator<String> place = name -> "S3('" + s3.url(name) + "', '" + SeaweedFs.KEY + "', '"
                    + SeaweedFs.SECRET + "')";
            rig.awaitWork();
            rig.sql().run("BACKUP ALL TO " + place.apply("full"));
            Floor floor = Floor.of(rig);
            rig.sql()
                    .run("BACKUP ALL TO " + place.apply("increment") + " SETTINGS base_backup = "
                            + place.apply("full"));
            rig.sql().run("DROP BACKUP " + place.apply("full"));
            floor.leaveBehind(rig);
            rig.replaceCluster(BackupRig.TWO_SHARDS);
            rig.sql().run("RESTORE ALL FROM " + place.apply("increment"));
            floor.goOn(rig);
        }
        Cluster.deleteTree(directory);
    }

    private static void intoOtherShards(BackupRig rig) throws Exception {
        for (List<String> shards : List.of(List.of("01", "01", "01"), List.of("01", "02", "03"),
                BackupRig.TWO_SHARDS)) {
            String place = newFile(rig);
            Floor floor = Floor.of(rig);
            rig.sql().run("BACKUP ALL TO " + place);
            floor.leaveBehind(rig);
            rig.replaceCluster(shards);
            rig.sql().run("RESTORE ALL FROM " + place);
            floor.goOn(rig);
            if (Set.copyOf(shards).size() == shards.size()) {
                ChildProcess rebalance = rig.cluster().admin("rebalance", "start");
                assertThat(rebalance.awaitExit(BackupRig.TIMEOUT)).as(rebalance.tail(40)).isZero();
                assertThat(rig.sql().number("SELECT uniqExact(_shard_num) FROM shop.latest_all"))
                        .isEqualTo(shards.size());
            }
            rig.compare();
        }
    }

    private static void beside(BackupRig rig) throws Exception {
        String place = newFile(rig);
        Floor floor = Floor.of(rig);
        rig.sql().run("BACKUP DATABASE shop TO " + place);
        floor.leaveBehind(rig);
        rig.clerk().resume();
        String copy = rig.newName("copy");
        rig.sql().run("RESTORE DATABASE shop AS " + copy + " FROM " + place);
        rig.fired();
        rig.awaitWork();
        rig.compareCopy(copy);
        rig.sql().run("DROP DATABASE " + copy + " SYNC");
    }

    private static void afterLostShard(BackupRig rig) throws Exception {
        String place = newFile(rig);
        Floor floor = Floor.of(rig);
        rig.sql().run("BACKUP DATABASE shop TO " + place);
        floor.leaveBehind(rig);
        Node only = rig.nodes().getLast();
        only.process().kill();
        Cluster.deleteTree(only.data());
        rig.fired();
        rig.heal();
        rig.sql().run("RESTORE DATABASE shop FROM " + place + REPLACE);
        floor.goOn(rig);
    }

    private static void duringBackup(BackupRig rig, String step) throws Exception {
        String place = newFile(rig);
        String base = newFile(rig);
        String increment = "BACKUP DATABASE shop TO " + place + " SETTINGS base_backup = " + base;
        rig.sql().run("BACKUP DATABASE shop TO " + base);
        Floor floor = Floor.of(rig);
        rig.killAt(step, _ -> rig.sql().run(increment + " ASYNC"));
        awaitNoOperation(rig);
        try {
            rig.sql().run(increment);
        } catch (SqlException refused) {
            assertThat(refused.code()).as("unless the first has finished: " + refused).isEqualTo(BACKUP_ALREADY_EXISTS);
        }
        restoreAfterMistake(rig, place, floor);
    }

    private static void duringErasing(BackupRig rig, String step) throws Exception {
        String folder = rig.newName("folder");
        String base = "File('" + folder + "/base')";
        String increment = "File('" + folder + "/increment')";
        rig.sql().run("BACKUP DATABASE shop TO " + base);
        rig.sql().run("BACKUP DATABASE shop TO " + increment + " SETTINGS base_backup = " + base);
        rig.killAt(step, _ -> rig.cluster().admin("backup", "delete", base));
        for (int round = 0; round < 2; round++) {
            assertThat(rig.sql().run("CHECK BACKUP " + increment)).startsWith("1\t");
            rig.sql().run("DROP BACKUP IF EXISTS " + base);
        }
        rig.sql().run("DROP BACKUP " + increment);
        assertThat(rig.cluster().directory().resolve("backups").resolve(folder)).isEmptyDirectory();
    }

    /** The table that stays is a copy of the counters, which gets their rows a second time. */
    private static void duringAdding(BackupRig rig, String step) throws Exception {
        String place = newFile(rig);
        String restore = "RESTORE TABLE shop.counters AS default.added FROM " + place
                + " SETTINGS allow_non_empty_tables = 1";
        rig.sql().run("BACKUP TABLE shop.counters TO " + place);
        rig.sql().run(restore);
        rig.killAt(step, _ -> rig.sql().run(restore + " ASYNC"));
        awaitNoOperation(rig);
        long copies = step.startsWith("load.7") ? 2 : 1;
        for (Node node : rig.nodes()) {
            Await.until(node + " has each row " + copies + " times", BackupRig.TIMEOUT,
                    () -> Shop.numbers(node.sql(), "SELECT copies, count() FROM"
                            + " (SELECT count() AS copies FROM cluster(default, default.added) GROUP BY key) GROUP BY copies")
                            .toList()
                            .equals(List.of(List.of(copies, (long) Shop.COUNTERS))));
        }
        rig.sql().run("DROP TABLE added SYNC");
    }

    /** Old tables with old offsets pass the first comparison, as restored ones with restored offsets do, but no mix of them. */
    private static void duringRestore(BackupRig rig, String step) throws Exception {
        String place = newFile(rig);
        Floor floor = Floor.of(rig);
        rig.sql().run("BACKUP DATABASE shop TO " + place);
        floor.leaveBehind(rig);
        List<List<String>> before = uuids(rig);
        rig.killAt(step, _ -> rig.sql().run("RESTORE DATABASE shop FROM " + place + REPLACE + " ASYNC"));
        awaitNoOperation(rig);
        assertThat(uuids(rig).stream().filter(before::contains).count()).as("tables that were not replaced")
                .isIn(0L, (long) before.size());
        floor.goOn(rig);
        rig.compare();
        restoreAfterMistake(rig, place, floor);
    }

    private static List<List<String>> uuids(BackupRig rig) throws IOException, InterruptedException {
        return rig.sql().rows("SELECT uuid FROM system.tables WHERE database = 'shop' AND engine LIKE '%MergeTree'");
    }

    private static void awaitNoOperation(BackupRig rig) throws InterruptedException {
        Await.until("the operation has ended", BackupRig.TIMEOUT,
                () -> rig.sql()
                        .number("SELECT countIf(status IN ('CREATING_BACKUP', 'RESTORING')) FROM system.backups") == 0);
    }
}
