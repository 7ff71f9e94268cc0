package io.millrace.backup.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupKey;
import io.millrace.backup.format.BackupLedger;
import io.millrace.backup.format.BackupLink;
import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupRows;
import io.millrace.backup.format.BackupShard;
import io.millrace.backup.format.ContentsCodec;
import io.millrace.backup.format.PieceWriter;
import io.millrace.backup.place.BackupPlace;
import io.millrace.catalog.access.Directories;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationCommand;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.shard.Placement;
import io.millrace.database.cut.CutLedger;
import io.millrace.sql.access.Principal;
import io.millrace.storage.part.GoldenFile;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupFormatTest {
    private static final String ID = "0123456789abcdef0123456789abcdef";
    private static final String RUN = "f".repeat(32);
    private static final Pattern VALUE = Pattern
            .compile("(?<=[:\\[])(?:\"(?:[^\"\\\\]++|\\\\.)*+\"|-?\\d++|true|false)");
    private static final List<String> ODD_VALUES = List.of("-1", "0", "2147483648", "9223372036854775807", "\"\"",
            "\"..\"", "\"../..\"",
            "\"/etc\"", "\"parts/../../x\"", "\"" + ID + "\"", "\"SELECT 1\"", "true", "[]", "{}", "null", "1.5");

    @TempDir
    private Path dir;
    private BackupScene scene;

    private void start(boolean isOnDisk) {
        scene = new BackupScene(dir, isOnDisk, 1,
                "CREATE TABLE k (x UInt8) ENGINE = Kafka('b', 'topic', 'g', 'CSV') SETTINGS kafka_sasl_password = 'secret'",
                "CREATE MATERIALIZED VIEW v TO t AS SELECT x FROM k",
                "CREATE TABLE map (x UInt8, y UInt8) ENGINE = KeeperMap('/m') PRIMARY KEY x");
        scene.ledgers.add(new CutLedger(scene.uuid("k"), new LedgerKey("g", "topic", 0),
                new LedgerState("id", 15, 1, "owner", 1, Counters.ZERO, List.of(), "token")));
        scene.mutations = new MutationList(
                List.of(new Mutation(90, 7, MutationCommand.rewrite("REWRITE PARTS", Optional.empty(), 0))), 0);
        scene.addPart("02", "1", 100);
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    private static String text(BackupReader reader, BackupFile file) throws IOException {
        try (InputStream in = reader.open(file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Ids and salts are random, so these are read, not compared. */
    private BackupPlace golden(String name, BackupPlace base, String settings) throws IOException {
        if (Boolean.getBoolean("golden.write")) {
            scene.backup("n1", "ALL", scene.file(name), base, settings);
            GoldenFile.check(name, Files.readAllBytes(dir.resolve(name)));
        }
        Files.write(dir.resolve(name), GoldenFile.read(name));
        return scene.file(name);
    }

    @Test
    void theBackupsOfVersion1AreRead() throws IOException {
        start(true);
        scene.secretKey = Optional.of("key");
        IntStream.range(0, 32).forEach(i -> scene.addPart("01", "1", 10 + i));
        BackupPlace base = golden("backup-v1.zip", null, "");
        scene.addPart("02", "2", 20);
        BackupPlace increment = golden("backup-v1-increment.zip", base, "");
        assertThat(scene.read(scene.open(increment, null))).isEqualTo(scene.facts());
        assertThat(scene.verify(increment, null)).isEmpty();
        try (BackupReader reader = scene.open(increment, null)) {
            BackupManifest manifest = reader.manifest();
            assertThat(manifest.catalog()).isEqualTo(scene.catalog);
            assertThat(manifest.time()).isEqualTo(BackupScene.TIME);
            assertThat(manifest.shards()).containsExactly(new BackupShard("01", 1, 1), new BackupShard("02", 2, 1));
            CutLedger ledger = scene.ledgers.getFirst();
            assertThat(manifest.ledgers())
                    .containsExactly(new BackupLedger(ledger.kafkaTable(), ledger.key(), ledger.state(), "kafka-1"));
            assertThat(manifest.table(scene.uuid("t")).placement()).contains(Placement.allOn("x", "01"));
            assertThat(manifest.table(scene.uuid("t")).rows()).extracting(BackupRows::mutations)
                    .containsOnly(scene.mutations);
            assertThat(reader.keeperRows(scene.uuid("map"))).containsExactly(new byte[] {1, 2}, new byte[] {3});
        }

        scene.partsOf("01").clear();
        scene.addPart("01", "1", (64 << 10) + 1); // two chunks
        BackupPlace sealed = golden("backup-v1-password.zip", null, "password = 'p'");
        assertThat(scene.read(scene.open(sealed, "p"))).isEqualTo(scene.facts());
        try (BackupReader reader = scene.open(sealed, "p")) {
            assertThat(ContentsCodec.encode(reader.manifest(), Optional.empty()))
                    .isEqualTo(text(reader, reader.head().overview()));
        }
    }

    @Test
    void aBackupWithUsersIsRead() throws IOException {
        start(true);
        scene.catalog = scene.catalog.with(new Directories().admin("CREATE ROLE r", "CREATE USER ann DEFAULT ROLE r",
                "GRANT SELECT(x) ON default.t TO r", "CREATE ROW POLICY p ON default.t USING x = 1 TO r").directory);

        try (BackupReader reader = scene.open(golden("backup-v1-access.zip", null, ""), null)) {
            assertThat(reader.manifest().catalog().directory()).isEqualTo(scene.catalog.directory());
            assertThat(reader.manifest().table(scene.uuid("t")).hadPolicies()).isTrue();
            assertThat(reader.manifest().table(scene.uuid("k")).hadPolicies()).isFalse();
        }
    }

    @Test
    void theFilesHaveNothingThatTheirAuthorMayNotSee() throws IOException {
        start(true);
        Directories users = new Directories().admin("CREATE USER ann", "GRANT BACKUP, SELECT ON default.t TO ann");
        scene.catalog = scene.catalog.with(users.directory);

        assertThat(overview(users.principal("ann"), "TABLE t", "a")).doesNotContain("topic", "VIEW", "\"access\"");
        users.admin("GRANT SELECT ON default.* TO ann");
        assertThat(overview(users.principal("ann"), "TABLE t", "b")).contains("topic", "VIEW")
                .doesNotContain("'secret'");
        assertThat(overview(users.principal("etl"), "ALL", "c")).contains("'secret'", "are not saved, because etl")
                .doesNotContain("\"access\"");
    }

    private String overview(Principal author, String what, String name) throws IOException {
        scene.author = author;
        scene.backup("n1", what, scene.file(name), null, "password = 'p'");
        try (BackupReader reader = scene.open(scene.file(name), "p")) {
            return text(reader, reader.head().overview());
        }
    }

    @Test
    void theFilesOfARunAndItsRequestsKeepTheirForm() throws IOException {
        start(false);
        BackupLink link = new BackupLink(ID, "../base");
        BackupKey key = JsonCodec.bare(BackupKey.class, BackupKey.IN_MESSAGES)
                .from(new Fields().with("salt", ID).with("iterations", 2).with("check", "").with("secret", ID + ID));
        FileRequest order = new PartGroup(scene.partsOf("02")).order("cut", ID, Optional.of(key));
        JsonCodec<FileRequest.Sent> requests = FileRequest.Sent.CODEC;
        String request = requests.text(order.sentFor(Optional.of(scene.s3("a"))));
        assertThat(requests.text(requests.parse(request, ""))).isEqualTo(request);
        GoldenFile.check("backup-work-v1.txt", String.join("\n", PlaceLocks.encode(RUN, BackupScene.info("n1")),
                WorkNote.CODEC.text(new WorkNote(false, Optional.of(key.recipe()), List.of(link))),
                Claim.CODEC.text(new Claim(link, Set.of(order.name()))), request,
                requests.text(order.sentFor(Optional.empty())), "")
                .getBytes(StandardCharsets.UTF_8));
    }

    private void putHead(String json) {
        String line = json.lines().findFirst().orElseThrow();
        CRC32C crc = new CRC32C();
        crc.update(line.getBytes(StandardCharsets.UTF_8));
        scene.bucket.at("in/next/")
                .put(BackupHead.NAME,
                        (line + "\n#" + HexFormat.of().toHexDigits((int) crc.getValue()))
                                .getBytes(StandardCharsets.UTF_8));
    }

    private BackupHead increment() {
        start(false);
        scene.backup(scene.file("in/base"));
        scene.addPart("02", "2", 20);
        return scene.backup("n1", "ALL", scene.file("in/next"), scene.file("in/base"), "");
    }

    @Test
    void aManifestCannotLeadOutOfTheAllowedPlaces() {
        String head = new String(increment().encode(), StandardCharsets.UTF_8);
        List<String> touched = new ArrayList<>();
        for (String where : List.of("../..", "../../base", "../next/../base", "File('../x')", "File('/')",
                "Disk('none', 'x')",
                "S3('http://127.0.0.1:1/bucket/x')", "base")) {
            putHead(head.replace("../base", where));
            scene.bucket.beforeEach((_, key) -> touched.add(key));
            assertThatThrownBy(() -> scene.open(scene.file("in/next"), null)).as(where)
                    .isInstanceOfSatisfying(UserException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_BASE_BACKUP));
        }
        putHead(head.replace("\"contents-", "\"../../base/contents-"));
        assertThatThrownBy(() -> scene.open(scene.file("in/next"), null))
                .hasMessageContaining("no backup has such a file");
        assertThat(touched).allMatch(key -> key.startsWith("in/next/"));
    }

    /** With right checksums, so that the parsers see it. */
    @Test
    void anyManifestIsReadOrRefusedWithAnErrorCode() throws IOException {
        BackupHead head = increment();
        BackupPlace place = scene.file("in/next");
        String overview;
        String list;
        BackupFile listFile;
        try (BackupReader reader = scene.open(place, null)) {
            overview = text(reader, head.overview());
            listFile = reader.manifest().table(scene.uuid("t")).rowsIn("02").orElseThrow().list();
            list = text(reader, listFile);
        }
        int refused = 0;
        int rounds = Integer.getInteger("rounds", 400);
        for (long seed = 0; seed < rounds; seed++) {
            Random random = new Random(Long.getLong("seed", 1) * 1_000_003 + seed * 7919);
            long victim = seed % 3;
            try (PieceWriter out = new PieceWriter(scene.bucket.at("in/next/"), head.id(), "contents-" + RUN, 0,
                    Optional.empty())) {
                out.write(victim == 0 ? changed(list, random) : list);
                String whole = overview.replace(json(listFile), json(out.endPiece()));
                out.write(victim == 1 ? changed(whole, random) : whole);
                String text = new String(head.encode(), StandardCharsets.UTF_8).replace(json(head.overview()),
                        json(out.endPiece()));
                out.commit();
                putHead(victim == 2 ? changed(text, random) : text);
            }
            try {
                refused += scene.verify(place, null).isEmpty() ? 0 : 1;
            } catch (UserException e) {
                assertThat(e.code()).as("round %d: %s", seed, e)
                        .isIn(ErrorCode.BACKUP_DAMAGED, ErrorCode.BACKUP_VERSION_NOT_SUPPORTED);
                refused++;
            } catch (RuntimeException e) {
                throw new AssertionError("round " + seed, e);
            }
        }
        assertThat(refused).isBetween(rounds / 2, rounds - 1);
    }

    private static String json(BackupFile file) {
        return new Fields().with("holder", file.holder())
                .with("name", file.name())
                .with("offset", file.offset())
                .with("bytes", file.sizeBytes())
                .with("checksum", file.checksum())
                .toJson();
    }

    private static String changed(String text, Random random) {
        int at = 1 + random.nextInt(text.length() - 1);
        if (random.nextInt(4) == 0) {
            return text.substring(0, at) + (char) (' ' + random.nextInt(90))
                    + (random.nextBoolean() ? text.substring(at + 1) : "");
        }
        List<MatchResult> values = VALUE.matcher(text).results().toList();
        MatchResult value = values.get(random.nextInt(values.size()));
        return text.substring(0, value.start()) + ODD_VALUES.get(random.nextInt(ODD_VALUES.size()))
                + text.substring(value.end());
    }
}
