package io.millrace.backup.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupRows;
import io.millrace.backup.place.BackupPlace;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.database.cut.CutLedger;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchivesTest {
    private static final String[] PIPELINE = {
        "CREATE NAMED COLLECTION c AS kafka_broker_list = 'b', kafka_sasl_password = 'hunter1'",
        "CREATE TABLE k (x UInt8) ENGINE = Kafka('b', 'topic', 'g', 'CSV') SETTINGS kafka_sasl_password = 'hunter2'",
        "CREATE TABLE k2 (x UInt8) ENGINE = Kafka(c, kafka_format = CSV)", "CREATE TABLE n (x UInt8) ENGINE = Null",
        "CREATE MATERIALIZED VIEW v1 TO n AS SELECT x FROM k", "CREATE MATERIALIZED VIEW v2 TO t AS SELECT x FROM n",
        "CREATE MATERIALIZED VIEW own (x UInt8) ENGINE = MergeTree ORDER BY x AS SELECT x FROM k2",
        "CREATE TABLE m (x UInt8) ENGINE = Memory",
        "CREATE TABLE map (x UInt8, y UInt8) ENGINE = KeeperMap('/m') PRIMARY KEY x",
        "CREATE TABLE r (x UInt8, y UInt8) ENGINE = Redis('h:1', 0, 'hunter3') PRIMARY KEY x",
        "CREATE DICTIONARY d (x UInt64, y UInt8) PRIMARY KEY x SOURCE(HTTP(URL 'http://u:hunter4@h/' FORMAT 'CSV')) LAYOUT(FLAT()) LIFETIME(0)",
        "CREATE FUNCTION f AS x -> x + 1", "CREATE DATABASE empty"};

    @TempDir
    private Path dir;
    private BackupScene scene;

    private void start(boolean isOnDisk, String... statements) {
        scene = new BackupScene(dir, isOnDisk, 1, statements);
        scene.addPart("01", "1", 70_000);
        scene.addPart("01", "2", 1 << 16);
        scene.addPart("02", "1", 1_300_000);
    }

    @AfterEach
    void stop() {
        assertThat(scene.openCuts).hasValue(0);
        scene.close();
    }

    private static void assertFails(ErrorCode code, String text, Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(UserException.class,
                        e -> assertThat(e.code()).as(e.getMessage()).isEqualTo(code))
                .hasMessageContaining(text);
    }

    private void failAt(String failpoint) {
        scene.atFailpoint = (_, point) -> {
            if (point.equals(failpoint)) {
                scene.atFailpoint = (_, _) -> {};
                throw new UserException(ErrorCode.ABORTED, "stop");
            }
        };
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(dir)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private Path fileOf(String text) throws IOException {
        return files().stream().filter(file -> file.toString().contains(text)).findFirst().orElseThrow();
    }

    private String allText() throws IOException {
        StringBuilder text = new StringBuilder();
        for (Path file : files()) {
            text.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return text.toString();
    }

    private BackupManifest manifestOf(String what, String settings) {
        BackupPlace place = scene.file(ArchiveNode.newId());
        scene.backup("n1", what, place, null, settings);
        try (BackupReader reader = scene.open(place, null)) {
            return reader.manifest();
        }
    }

    private static List<String> names(Catalog catalog) {
        return catalog.tables().map(table -> table.name().name().replaceFirst("^\\.inner.*", "inner")).toList();
    }

    @Test
    void anyNodeReadsWhatTheNodesWrote() {
        start(false);
        for (BackupPlace place : List.of(scene.file("f"), scene.s3("s"))) {
            for (String password : Arrays.asList(null, "p")) {
                scene.backup("n1", "ALL", place, null, password == null ? "" : "password = 'p'");
                assertThat(scene.watch.copiedBytes).isEqualTo(scene.watch.expectedBytes)
                        .isEqualTo(70_000 + (1 << 16) + 1_300_000);
                try (BackupReader reader = scene.open(place, password)) {
                    assertThat(scene.read(scene.readers.get("n3").join(reader.handle()))).isEqualTo(scene.facts());
                }
                assertFails(ErrorCode.BACKUP_ALREADY_EXISTS, "already exists", () -> scene.backup(place));
                assertThat(scene.delete(place)).isTrue();
            }
        }
        assertThat(scene.bucket.keys()).isEmpty();
        assertThat(scene.delete(scene.file("f"))).isFalse();
    }

    @Test
    void theElementsChooseTablesAndTheManifestKnowsWhatFedThem() {
        start(false, PIPELINE);
        for (String table : List.of("k", "k2")) {
            scene.ledgers.add(new CutLedger(scene.uuid(table), new LedgerKey(table, "topic", 0),
                    new LedgerState("id", 15, 1, "owner", 1, Counters.ZERO, List.of(), "token")));
        }
        BackupManifest one = manifestOf("TABLE t PARTITION ID '2'", "");
        assertThat(names(one.catalog())).containsExactly("t");
        assertThat(names(one.withFeeders())).containsExactly("k", "n", "t", "v1", "v2");
        assertThat(one.ledgers()).extracting(ledger -> ledger.key().group()).containsExactly("k");
        assertThat(one.table(scene.uuid("t")).rows().stream().mapToLong(BackupRows::sizeBytes).sum())
                .isEqualTo(1 << 16);
        assertThat(one.table(scene.uuid("t")).partitions()).containsExactly("2");
        assertThat(one.catalog().functions().byName()).isEmpty();
        assertThat(one.notices()).isEmpty();
        assertThat(one.table(scene.uuid("t")).mayRepeat()).isFalse();
        scene.mayRepeat.add(scene.uuid("t"));
        assertThat(manifestOf("TABLE t", "").table(scene.uuid("t")).mayRepeat()).isTrue();

        assertThat(names(manifestOf("VIEW own", "").catalog())).containsExactly("inner", "own");
        assertThat(manifestOf("TABLE k2", "").catalog().collections()).containsOnlyKeys("c");
        assertThat(manifestOf("TABLE system.functions", "").catalog().functions().byName()).containsOnlyKeys("f");
        assertThat(manifestOf("VIEW v2, TABLE m", "").notices()).anyMatch(line -> line.contains("are in default.t"))
                .anyMatch(line -> line.contains("Memory table default.m"));

        BackupManifest renamed = manifestOf("DATABASE default AS e EXCEPT TABLES k2, m", "");
        assertThat(renamed.catalog().databases()).containsOnlyKeys("e");
        assertThat(renamed.catalog().require(QualifiedName.of("e", "v2")).target())
                .contains(QualifiedName.of("e", "t"));
        assertThat(
                renamed.catalog().require(QualifiedName.of("e", "own")).innerTable().flatMap(renamed.catalog()::entry))
                .isPresent();

        scene.catalog = Catalogs.after(scene.catalog, "DETACH TABLE m");
        BackupManifest bare = manifestOf("ALL EXCEPT TABLES own", "structure_only = 1");
        assertThat(names(bare.catalog())).contains("t", "d").doesNotContain("inner", "own", "m");
        assertThat(bare.catalog().databases()).containsKey("empty");
        assertThat(bare.notices()).anyMatch(line -> line.contains("default.m is not saved: it is detached"));
        assertThat(bare.ledgers()).isEmpty();
        assertThat(bare.tables().values()).allMatch(table -> table.rows().isEmpty() && table.keeperRows().isEmpty());
    }

    @Test
    void wrongElementsLeaveNothing() {
        start(false, PIPELINE);
        assertFails(ErrorCode.UNKNOWN_TABLE, "default.nope", () -> manifestOf("TABLE nope", ""));
        assertFails(ErrorCode.UNKNOWN_TABLE, "system.one", () -> manifestOf("TABLE system.one", ""));
        assertFails(ErrorCode.UNKNOWN_DATABASE, "nope", () -> manifestOf("DATABASE nope", ""));
        assertFails(ErrorCode.CANNOT_BACKUP_TABLE, "no partitions", () -> manifestOf("TABLE m PARTITION ID '1'", ""));
        assertFails(ErrorCode.CANNOT_BACKUP_TABLE, "both as", () -> manifestOf("TABLE t, TABLE t AS u", ""));
        assertFails(ErrorCode.CANNOT_BACKUP_TABLE, "Two tables", () -> manifestOf("TABLE t AS u, TABLE m AS u", ""));
        assertFails(ErrorCode.NOT_IMPLEMENTED, ".tar.gz", () -> scene.backup(scene.file("a.tar.gz")));
        assertFails(ErrorCode.NOT_IMPLEMENTED, ".zip in S3", () -> scene.backup(scene.s3("a.zip")));
        assertFails(ErrorCode.BAD_ARGUMENTS, "is empty", () -> scene.backup(scene.file("")));
        assertFails(ErrorCode.BACKUP_NOT_FOUND, "File('none')",
                () -> scene.backup("n1", "ALL", scene.file("a"), scene.file("none"), ""));
        assertThat(scene.bucket.keys()).isEmpty();
    }

    @Test
    void secretsAreSavedOnlyEncrypted() throws IOException {
        start(true, PIPELINE);
        BackupManifest without = manifestOf("ALL", "");
        assertThat(without.definitions().tablesWithoutSecrets()).extracting(QualifiedName::name)
                .containsOnly("k", "r", "d");
        assertThat(without.definitions().collectionsWithoutSecrets()).containsOnly("c");
        assertThat(scene.watch.notices)
                .anyMatch(line -> line.startsWith("Secrets are left out of named collection c, table default.d"));
        assertThat(Files.readString(fileOf(".sql"))).contains("CREATE TABLE default.t", "CREATE FUNCTION f",
                "[HIDDEN]");

        scene.secretKey = Optional.of("one");
        scene.backup(scene.file("keyed"));
        scene.backup("n1", "ALL", scene.file("sealed"), null, "password = 'p'");
        assertThat(allText()).doesNotContain("hunter");

        try (BackupReader keyed = scene.open(scene.file("keyed"), null)) {
            assertThat(keyed.manifest().catalog()).isEqualTo(scene.catalog);
        }
        scene.secretKey = Optional.of("another");
        try (BackupReader keyed = scene.open(scene.file("keyed"), null);
                BackupReader sealed = scene.open(scene.file("sealed"), "p")) {
            assertThat(keyed.manifest().definitions()).isEqualTo(without.definitions());
            assertThat(sealed.manifest().catalog()).isEqualTo(scene.catalog);
            assertThat(sealed.keeperRows(scene.uuid("map"))).containsExactly(new byte[] {1, 2}, new byte[] {3});
        }
    }

    @Test
    void aPasswordHidesAllAndIsNeededForTheBase() throws IOException {
        start(true);
        BackupPlace sealed = scene.file("sealed");
        scene.backup("n1", "ALL", sealed, null, "password = 'p'");
        byte[] part = scene.bytes.get(scene.facts().getFirst().partId());
        assertThat(allText().contains(new String(part, 0, 32, StandardCharsets.ISO_8859_1))
                || allText().contains("CREATE")).isFalse();
        assertFails(ErrorCode.WRONG_PASSWORD, "the password is wrong", () -> scene.open(sealed, "q"));
        assertFails(ErrorCode.WRONG_PASSWORD, "needs the setting password",
                () -> scene.backup("n1", "ALL", scene.file("next"), sealed, ""));
        scene.backup(scene.file("plain"));
        assertFails(ErrorCode.WRONG_BASE_BACKUP, "not encrypted",
                () -> scene.backup("n1", "ALL", scene.file("next"), scene.file("plain"), "password = 'p'"));
    }

    @Test
    void anotherReplicaGivesWhatOneCannot() {
        start(false);
        PartId first = scene.facts().getFirst().partId();
        scene.damaged.add("n1" + first);
        for (String node : List.of("n1", "n3")) {
            for (BackupPlace place : List.of(scene.file("f" + node), scene.s3("s" + node))) {
                scene.putAside.clear();
                scene.backup(node, "ALL", place, null, "");
                assertThat(scene.read(scene.open(place, null))).isEqualTo(scene.facts());
                assertThat(scene.putAside).containsExactly("n1" + first);
                assertThat(scene.watch.copiedBytes).isEqualTo(scene.watch.expectedBytes);
            }
        }
        scene.damaged.add("n2" + first);
        assertFails(ErrorCode.CANNOT_BACKUP_TABLE, "Node n2: its file is damaged",
                () -> scene.backup(scene.file("none")));

        scene.damaged.clear();
        scene.atFailpoint = (node, point) -> {
            if (node.equals("n1") && point.equals(BackupFailpoints.BEFORE_PART)) {
                scene.network.cutOff("n1");
            }
        };
        scene.backup("n3", "ALL", scene.file("lost"), null, "");
        assertThat(scene.read(scene.open(scene.file("lost"), null))).isEqualTo(scene.facts());
    }

    @Test
    void manySmallPartsShareFilesUnlessNoNodeHasThemAll() {
        start(false);
        IntStream.range(0, PartGroup.MAX_PACK_PARTS + 10).forEach(i -> scene.addPart("01", "3", 1 + i));
        scene.damaged.addAll(List.of("n1" + scene.facts().get(3).partId(), "n2" + scene.facts().get(4).partId()));
        scene.backup("n1", "ALL", scene.file("a"), null, "password = 'p'");
        assertThat(scene.bucket.keys()).filteredOn(key -> key.contains("/pack-")).hasSize(1);
        assertThat(scene.watch.copiedBytes).isEqualTo(scene.watch.expectedBytes);

        scene.partsOf("01").subList(0, PartGroup.MAX_PACK_PARTS + 5).clear();
        assertThat(scene.backup("n1", "ALL", scene.file("b"), scene.file("a"), "password = 'p'").ownBytes()).isZero();
        scene.delete(scene.file("a"));
        assertThat(scene.read(scene.open(scene.file("b"), "p"))).isEqualTo(scene.facts());
    }

    @Test
    void aSecondRunKeepsTheFilesThatItNeedsAndRemovesTheOthers() {
        start(false);
        BackupPlace place = scene.file("a");
        failAt(BackupFailpoints.AFTER_CONTENTS);
        assertFails(ErrorCode.ABORTED, "stop", () -> scene.backup("n1", "ALL", place, null, "password = 'old'"));
        assertThat(scene.on("n1").list(scene.file(""))).extracting(ListedBackup::state)
                .containsExactly(ListedBackup.State.UNFINISHED);
        assertFails(ErrorCode.BACKUP_NOT_FOUND, "unfinished", () -> scene.open(place, null));
        failAt(BackupFailpoints.AFTER_CONTENTS);
        assertFails(ErrorCode.ABORTED, "stop", () -> scene.backup("n1", "ALL", place, null, "password = 'p'"));
        assertThat(scene.watch.skippedFiles).as("files with another key").isZero();

        scene.partsOf("01").removeFirst();
        scene.addPart("02", "2", 10);
        scene.backup("n2", "ALL", place, null, "password = 'p'");
        assertThat(List.of(scene.watch.skippedFiles, scene.watch.copiedFiles)).containsExactly(2L, 1L);
        assertThat(scene.bucket.keys()).as("the manifest, the contents and three parts").hasSize(5);
        assertThat(scene.read(scene.open(place, "p"))).isEqualTo(scene.facts());
    }

    @Test
    void theLockOfALiveRunIsRespectedAndThatOfADeadOneTakenOver() {
        start(false);
        BackupPlace place = scene.file("a");
        ObjectStore store = scene.bucket.at("a/");
        String run = ArchiveNode.newId();
        store.put("locks/lock-1", PlaceLocks.encode(run, BackupScene.info("far")).getBytes(StandardCharsets.UTF_8));
        scene.bucket.beforeEach((operation, key) -> {
            if (operation.equals("list")) {
                store.put("locks/beat-" + run, new byte[] {(byte) (scene.ticker.nanoTime() / 2_000_000_000L)});
            }
        });
        assertFails(ErrorCode.BACKUP_ALREADY_EXISTS, "by node far", () -> scene.backup(place));
        assertFails(ErrorCode.BACKUP_ALREADY_EXISTS, "by node far", () -> scene.delete(place));

        scene.bucket.beforeEach((_, _) -> {});
        scene.atFailpoint = (_, point) -> {
            if (point.equals(BackupFailpoints.AFTER_NOTE)) {
                assertFails(ErrorCode.BACKUP_ALREADY_EXISTS, "by node n1", () -> scene.delete(place));
            }
        };
        scene.backup(place);
        assertThat(scene.bucket.keys()).noneMatch(key -> key.contains("locks/"));
    }

    @Test
    void copiesKeepToTheBandwidthAndGiveWayToInserts() {
        start(false);
        scene.backup(scene.file("fast"));
        assertThat(scene.ticker.nanoTime()).isZero();
        scene.isInserting = true;
        scene.backup(scene.file("polite"));
        assertThat(scene.ticker.nanoTime()).isPositive();
        scene.isInserting = false;
        scene.bytesPerSecond = 100_000;
        for (BackupPlace place : List.of(scene.file("f"), scene.s3("s"))) {
            long beforeNs = scene.ticker.nanoTime();
            scene.backup(place);
            assertThat(Duration.ofNanos(scene.ticker.nanoTime() - beforeNs)).isBetween(Duration.ofSeconds(14),
                    Duration.ofSeconds(15));
        }
        scene.atFailpoint = (_, point) -> scene.watch.isCancelled |= point.equals(BackupFailpoints.AFTER_FILE);
        assertFails(ErrorCode.QUERY_WAS_CANCELLED, "", () -> scene.backup(scene.file("cancelled")));
        assertThat(scene.watch.copiedFiles).isOne();
    }

    @Test
    void verifyNamesEachBadFileAndAnIncrementCopiesAMissingOneAgain() throws IOException {
        start(true);
        scene.backup(scene.file("base"));
        List<PartFact> old = scene.facts();
        PartFact added = scene.addPart("02", "2", 100);
        scene.backup("n1", "ALL", scene.file("next"), scene.file("base"), "");
        assertThat(scene.watch.copiedFiles).isOne();
        assertThat(scene.verify(scene.file("next"), null)).isEmpty();

        Files.delete(fileOf(old.get(0).partId().toString()));
        Files.write(fileOf(old.get(1).partId().toString()), new byte[7]);
        scene.backup("n1", "ALL", scene.file("third"), scene.file("next"), "");
        assertThat(scene.watch.copiedFiles).isEqualTo(2);
        assertThat(scene.verify(scene.file("third"), null)).isEmpty();

        Files.write(fileOf(old.get(2).partId().toString()), new byte[1], StandardOpenOption.APPEND);
        Files.write(fileOf(added.partId().toString()), new byte[100]);
        assertThat(scene.verify(scene.file("next"), null))
                .extracting(fault -> fault.place() + fault.problem().replaceFirst(".*/parts/\\S+", ""))
                .containsOnly("File('base') is missing", "File('base') is too short", "File('base') is too long",
                        "File('next') does not match its checksum");
    }

    @Test
    void basesAreFoundBesideACopyOrWhereTheUserSays() throws IOException {
        start(true);
        scene.backup(scene.file("old/base"));
        scene.addPart("01", "3", 5);
        scene.backup("n1", "ALL", scene.file("old/next"), scene.file("old/base"), "");
        Files.move(dir.resolve("old"), dir.resolve("new"));
        BackupPlace next = scene.file("new/next");
        for (Path file : files()) {
            if (file.startsWith(dir.resolve("new/next"))) {
                Path copy = dir.resolve("new/copy").resolve(dir.resolve("new/next").relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        scene.delete(scene.file("new/copy"));
        scene.delete(scene.file("new/base"));
        assertThat(scene.watch.notices).singleElement().asString().contains("[../next]");
        assertThat(scene.read(scene.open(next, null))).isEqualTo(scene.facts());

        Files.move(dir.resolve("new/base"), dir.resolve("moved"));
        assertFails(ErrorCode.NO_BASE_BACKUP, "../base", () -> scene.open(next, null));
        assertThat(scene.verify(next, null)).hasSize(3);
        assertThat(scene.read(scene.readers.get("n1").open(next, Optional.empty(), Optional.of(scene.file("moved")))))
                .isEqualTo(scene.facts());
        scene.backup(scene.file("wrong"));
        assertFails(ErrorCode.WRONG_BASE_BACKUP, "not based on",
                () -> scene.readers.get("n1").open(next, Optional.empty(), Optional.of(scene.file("wrong"))));
        assertThat(scene.on("n1").list(scene.file(""))).extracting(each -> each.place().path() + " " + each.state())
                .containsExactly("moved DELETED", "new/next FINISHED", "wrong FINISHED");
    }

    @Test
    void aFolderThatCannotBeReadHidesNoBackup() {
        start(false);
        List.of("a", "lost+found", "other").forEach(name -> scene.backup(scene.file(name)));
        scene.bucket.beforeEach((_, key) -> {
            if (key.startsWith("lost+found") || key.startsWith("other")) {
                throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "permission denied");
            }
        });
        assertThat(scene.on("n1").list(scene.file(""))).extracting(each -> each.place().path() + " " + each.state())
                .containsExactly("a FINISHED", "other UNREADABLE");
    }

    @Test
    void emptyFoldersAreNoBackup() throws IOException {
        start(true);
        Files.createDirectories(dir.resolve("a").resolve(ArchiveNode.newId()).resolve("parts"));
        assertThat(scene.on("n1").list(scene.file(""))).isEmpty();
        assertThat(scene.delete(scene.file("a"))).isFalse();
    }

    @Test
    void aZipIsOneFileAndCanBeABase() throws IOException {
        start(true);
        BackupPlace zip = scene.file("a.zip");
        failAt(BackupFailpoints.AFTER_CONTENTS);
        assertFails(ErrorCode.ABORTED, "stop", () -> scene.backup(zip));
        assertThat(scene.on("n1").list(zip)).extracting(ListedBackup::state)
                .containsExactly(ListedBackup.State.UNFINISHED);
        scene.backup(zip);
        assertThat(scene.watch.copiedFiles).isZero();
        assertThat(dir.toFile().list()).containsExactly("a.zip");
        assertFails(ErrorCode.BACKUP_ALREADY_EXISTS, "a.zip", () -> scene.backup(zip));

        scene.addPart("02", "2", 9);
        scene.backup("n1", "ALL", scene.file("b.zip"), zip, "");
        assertFails(ErrorCode.BAD_ARGUMENTS, "[../b.zip]", () -> scene.delete(zip));
        try (BackupReader reader = scene.open(scene.file("b.zip"), null)) {
            assertThat(scene.read(scene.readers.get("n2").join(reader.handle()))).isEqualTo(scene.facts());
        }
        assertThat(scene.verify(scene.file("b.zip"), null)).isEmpty();
        assertThat(scene.on("n1").list(scene.file(""))).extracting(each -> each.place().path() + " " + each.state())
                .containsExactly("a.zip FINISHED", "b.zip FINISHED");
        scene.delete(scene.file("b.zip"));
        scene.delete(zip);
        assertThat(dir).isEmptyDirectory();

        Files.writeString(dir.resolve("c.zip"), "no zip");
        assertFails(ErrorCode.CANNOT_UNPACK_ARCHIVE, "c.zip", () -> scene.delete(scene.file("c.zip")));
    }

    @Test
    void aDamagedManifestCanBeDroppedButNotALaterOrForeignOne() throws IOException {
        start(true);
        BackupPlace place = scene.file("a");
        scene.backup(place);
        Path manifest = dir.resolve("a/manifest");
        String text = Files.readString(manifest);
        Files.writeString(manifest, text.replace("backup/1", "backup/2"));
        assertFails(ErrorCode.BACKUP_VERSION_NOT_SUPPORTED, "later release", () -> scene.open(place, null));
        assertFails(ErrorCode.BACKUP_VERSION_NOT_SUPPORTED, "later release", () -> scene.delete(place));
        Files.writeString(manifest, text.substring(0, 100));
        assertFails(ErrorCode.BACKUP_DAMAGED, "manifest cannot be read", () -> scene.open(place, null));
        assertThat(scene.on("n1").list(place)).extracting(ListedBackup::state)
                .containsExactly(ListedBackup.State.UNREADABLE);
        scene.delete(place);
        assertThat(dir).isEmptyDirectory();

        Files.createDirectory(dir.resolve("a"));
        Files.writeString(manifest, "somebody's");
        assertFails(ErrorCode.BACKUP_DAMAGED, "manifest", () -> scene.delete(place));
        assertThat(manifest).exists();
    }
}
