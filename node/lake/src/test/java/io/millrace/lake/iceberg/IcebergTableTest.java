package io.millrace.lake.iceberg;

import static io.millrace.lake.iceberg.TestLake.BUCKET;
import static io.millrace.lake.iceberg.TestLake.IDS;
import static io.millrace.lake.iceberg.TestLake.append;
import static io.millrace.lake.iceberg.TestLake.begin;
import static io.millrace.lake.iceberg.TestLake.description;
import static io.millrace.lake.iceberg.TestLake.rows;
import static io.millrace.lake.iceberg.TestLake.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.api.LakeTable;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A table without a catalog, beside zombies, crashes and other engines. */
final class IcebergTableTest {
    private static final String VERSION = ".metadata.json";
    private static final String HINT = "t/metadata/version-hint.text";
    private static final LakeProgress NEXT = new LakeProgress(9, "a mark");

    private TestLake lake;
    private LakeTable table;
    private LakeTable other;

    @BeforeEach
    void create(@TempDir Path scratch) {
        lake = new TestLake(scratch);
        table = IcebergTables.create(description(BUCKET, IDS), lake);
        other = lake.open(BUCKET, Duration.ZERO);
    }

    private static void away() {
        throw new UserException(ErrorCode.S3_ERROR, "away");
    }

    private String hint() {
        return new String(lake.bucket.at("").get(HINT).orElseThrow(), StandardCharsets.UTF_8);
    }

    private void set(String property, String value) {
        lake.asAnotherEngine(BUCKET, foreign -> foreign.updateProperties().set(property, value).commit());
    }

    @Test
    void refusesAZombieAndRemovesItsFiles() {
        try (LakeAppend zombie = begin(table, "w", 1)) {
            append(other, "w", 1);
            assertThat(zombie.commit(NEXT)).isEqualTo(new LakeAppend.ProgressMoved());
        }
        assertThat(lake.ids(BUCKET)).containsExactly(1L);
        assertThat(lake.keys(".parquet")).hasSize(1);
        assertThat(table.readProgress("w")).contains(new LakeProgress(1, "m"));
        assertThat(table.begin("w", Optional.empty(), IDS)).isEmpty();
    }

    @Test
    void commitsAgainAfterAnotherWriterWasFaster() {
        try (LakeAppend slow = begin(table, "w", 1)) {
            lake.before("putIfAbsent", VERSION, () -> append(other, "other", 2));
            assertThat(slow.commit(NEXT)).isInstanceOf(LakeAppend.Committed.class);
        }
        assertThat(lake.ids(BUCKET)).containsExactly(1L, 2L);
        assertThat(table.readProgress("w")).contains(NEXT);
        assertThat(lake.keys(".avro")).as("a list and a manifest for each commit").hasSize(4);
    }

    @Test
    void aZombieThatCreatesADeletedVersionAgainHasNotCommitted() {
        set(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "1");
        try (LakeAppend slow = begin(table, "w", 1)) {
            lake.before("putIfAbsent", VERSION, () -> LongStream.of(2, 3, 4).forEach(id -> append(other, "other", id)));
            assertThat(slow.commit(NEXT)).isInstanceOf(LakeAppend.Committed.class);
        }
        assertThat(lake.ids(BUCKET)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(lake.keys(VERSION)).containsExactly("t/metadata/v5" + VERSION, "t/metadata/v6" + VERSION);
    }

    @Test
    void knowsItsCommitBelowALaterOne() {
        try (LakeAppend first = begin(table, "w", 1)) {
            lake.afterNextVersion.set(() -> append(other, "other", 2));
            assertThat(first.commit(NEXT)).isInstanceOfSatisfying(LakeAppend.Committed.class,
                    committed -> assertThat(committed.snapshotId()).isNotZero());
        }
        assertThat(lake.ids(BUCKET)).containsExactly(1L, 2L);
    }

    @Test
    void keepsItsFilesAfterALostReplyAndMendsTheHint() {
        try (LakeAppend append = begin(table, "w", 1)) {
            lake.afterNextVersion.set(IcebergTableTest::away);
            assertThat(append.commit(NEXT)).isInstanceOf(LakeAppend.Unknown.class);
        }
        assertThat(other.readProgress("w")).contains(NEXT);
        assertThat(hint()).isEqualTo("1");
        other.publish();
        assertThat(hint()).isEqualTo("2");
        other.keepUp("w");
        assertThat(lake.ids(BUCKET)).containsExactly(1L);
        assertThat(lake.keys(".avro")).noneMatch(key -> key.contains("begun"));
    }

    @Test
    void aSlowWriterDoesNotLeaveAnOldHint() {
        lake.before("put", HINT, () -> append(other, "other", 2));
        append(table, "w", 1);
        assertThat(hint()).isEqualTo("3");
    }

    @Test
    void removesTheFilesOfAFailedCommitOnlyWhenItCanNoLongerHappen() {
        try (LakeAppend lost = begin(table, "w", 1)) {
            lake.before("putIfAbsent", VERSION, IcebergTableTest::away);
            assertThat(lost.commit(NEXT)).isInstanceOf(LakeAppend.Unknown.class);
        }
        lake.bucket.at("t/").put("data/foreign.parquet", new byte[1]);
        append(other, "other", 2);
        LakeTable later = lake.open(BUCKET, Duration.ofDays(2));
        later.keepUp("w");
        assertThat(lake.keys(".parquet")).hasSize(3);
        append(other, "w", 1);
        later.keepUp("w");
        assertThat(lake.keys(".parquet")).hasSize(3).contains("t/data/foreign.parquet");
        assertThat(lake.ids(BUCKET)).containsExactly(1L, 2L);
        assertThat(lake.keys(".avro")).as("one list and two manifests").hasSize(3);
    }

    @Test
    void keepsItsProgressWhenAnotherEngineCompactsAndExpires() {
        LakeAppend zombie = begin(other, "w", 1);
        append(table, "w", 1);
        DataFile old = lake.dataFiles(BUCKET).getFirst();
        ObjectStore store = lake.bucket.at("t/");
        store.put("data/compacted.parquet", store.get(old.location().substring("s3://lake/t/".length())).orElseThrow());
        lake.asAnotherEngine(BUCKET, foreign -> foreign.newRewrite()
                .deleteFile(old)
                .addFile(DataFiles.builder(foreign.spec())
                        .copy(old)
                        .withPath("s3a://lake/t/data/compacted.parquet")
                        .build())
                .commit());
        lake.open(BUCKET, Duration.ofHours(2)).keepUp("w");
        assertThat(lake.keys(".parquet")).containsExactly("t/data/compacted.parquet");
        lake.asAnotherEngine(BUCKET, foreign -> assertThat(foreign.snapshots()).extracting(Snapshot::operation)
                .containsExactly("replace"));
        assertThat(zombie.commit(NEXT)).isEqualTo(new LakeAppend.ProgressMoved());
        append(table, "w", 2);
        assertThat(lake.ids(BUCKET)).containsExactly(1L, 2L);
    }

    @Test
    void metadataStaysBoundedAndTagsStay() {
        set(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "3");
        set(TableProperties.MANIFEST_MIN_MERGE_COUNT, "4");
        append(table, "w", 0);
        lake.asAnotherEngine(BUCKET,
                foreign -> foreign.manageSnapshots()
                        .createTag("first", foreign.currentSnapshot().snapshotId())
                        .commit());
        LongStream.range(1, 12).forEach(id -> append(table, "w", id));
        table.keepUp("w");
        lake.asAnotherEngine(BUCKET, foreign -> assertThat(foreign.snapshots()).hasSize(12));
        lake.open(BUCKET, Duration.ofHours(2)).keepUp("w");
        assertThat(lake.keys(VERSION)).hasSize(4);
        assertThat(lake.keys(".avro")).hasSizeLessThanOrEqualTo(6);
        assertThat(lake.ids(BUCKET)).hasSize(12);
        lake.asAnotherEngine(BUCKET, foreign -> assertThat(foreign.newScan().useRef("first").planFiles()).hasSize(1));
    }

    @Test
    void goesOnAfterACommitByAClockThatWasAhead() {
        append(table, "w", 1);
        append(table, "w", 2);
        long aheadMs = moveTimesAhead("t/metadata/v3" + VERSION, Duration.ofHours(3));

        append(table, "w", 3);
        table.addColumns(schema("id Int64", "more String"));
        table.recordSources(Map.of("topic", "group"));
        table.keepUp("w");

        assertThat(lake.ids(BUCKET)).containsExactly(1L, 2L, 3L);
        lake.asAnotherEngine(BUCKET, foreign -> {
            assertThat(foreign.history()).hasSize(3)
                    .allMatch(entry -> entry.timestampMillis() <= InstantSource.system().millis());
            assertThat(foreign.snapshots()).extracting(Snapshot::timestampMillis).hasSize(3).contains(aheadMs);
        });
    }

    @Test
    void aNodeWhoseClockIsBehindTheClustersSaysSoAndCommitsNothing() {
        append(table, "w", 1);
        long aheadMs = moveTimesAhead("t/metadata/v2" + VERSION, Duration.ofHours(3));

        assertThatThrownBy(() -> append(lake.open(BUCKET, Duration.ofHours(3)), "w", 2))
                .hasMessageContainingAll("last changed at", "by the clock of this node");

        assertThat(lake.keys(VERSION)).hasSize(2);
        assertThat(lake.keys(".parquet")).hasSize(1);
        lake.asAnotherEngine(BUCKET,
                foreign -> assertThat(foreign.currentSnapshot().timestampMillis()).isEqualTo(aheadMs));
    }

    /** Changes a version as if a wrong clock had made all of it, and returns the new time of its current snapshot. */
    private long moveTimesAhead(String key, Duration ahead) {
        ObjectStore store = lake.bucket.at("");
        String json = Pattern.compile("(\"(?:last-updated|timestamp)-ms\":)(\\d+)")
                .matcher(new String(store.get(key).orElseThrow(), StandardCharsets.UTF_8))
                .replaceAll(time -> time.group(1) + (Long.parseLong(time.group(2)) + ahead.toMillis()));
        store.put(key, json.getBytes(StandardCharsets.UTF_8));
        return TableMetadataParser.fromJson(json).currentSnapshot().timestampMillis();
    }

    @Test
    void deletesNothingWhereTheTableForbidsIt() {
        set(TableProperties.GC_ENABLED, "false");
        append(table, "w", 1);
        append(table, "w", 2);
        List<String> before = lake.bucket.keys();
        lake.open(BUCKET, Duration.ofDays(9)).keepUp("w");
        assertThat(lake.bucket.keys()).isEqualTo(before);
    }

    @Test
    void aZombieDoesNotTakeOverANewTable() {
        append(table, "w", 1);
        try (LakeAppend zombie = begin(table, "w", 2)) {
            lake.before("putIfAbsent", VERSION, () -> {
                lake.bucket.at("").delete(lake.bucket.keys());
                IcebergTables.create(description(BUCKET, IDS), lake).close();
            });
            assertThatThrownBy(() -> zombie.commit(NEXT)).hasMessageContaining("dropped and made again");
        }
        assertThat(lake.keys(VERSION)).containsExactly("t/metadata/v1" + VERSION);
    }

    @Test
    void twoWritersAddTheSameColumnOnce() {
        Schema wider = schema("id Int64", "a.b Array(String)");
        lake.before("putIfAbsent", VERSION, () -> other.addColumns(wider));
        table.addColumns(wider);
        append(table, wider, List.of(rows(IDS, Stream.of("1")), rows(wider, Stream.of("2|['x']"))));
        lake.asAnotherEngine(BUCKET, foreign -> {
            assertThat(foreign.schemas()).hasSize(2);
            assertThat(foreign.schema().asStruct())
                    .hasToString("struct<1: id: required long, 2: a.b: optional list<string>>");
        });
        assertThat(lake.dataFiles(BUCKET)).extracting(DataFile::recordCount).containsExactly(2L);
    }

    @Test
    void followsTheSchemaAndTheSpecOfAnotherEngine() {
        lake.asAnotherEngine(BUCKET, foreign -> foreign.updateSchema()
                .addColumn("extra", Types.StringType.get())
                .addColumn("t", Types.StructType.of(Types.NestedField.optional(9, "n", Types.LongType.get())))
                .commit());
        lake.asAnotherEngine(BUCKET,
                foreign -> foreign.updateSpec().addField(Expressions.truncate("t.n", 10)).addField("extra").commit());
        Schema ours = schema("t Tuple(n Int8)", "id UInt16");
        append(table, ours, List.of(rows(ours, Stream.of("(-1)|1", "(12)|2", "(-10)|3"))));
        assertThat(lake.dataFiles(BUCKET)).extracting(file -> file.partition().get(0, Long.class) + " "
                + file.partition().get(1, String.class) + " " + file.recordCount())
                .containsExactly("-10 null 2", "10 null 1");

        lake.asAnotherEngine(BUCKET, foreign -> foreign.updateSchema().renameColumn("id", "key").commit());
        assertThatThrownBy(() -> table.addColumns(ours)).hasMessageContaining("dropped or renamed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"id String|does not take the values of String", "id UInt64|does not take",
        "id Nullable(Int64)|Take Nullable away", "other Int64|requires the column id"})
    void refusesATableThatDoesNotFit(String column, String message) {
        assertThatThrownBy(() -> IcebergTables.create(description(BUCKET, schema(column)), lake))
                .hasMessageContaining(message);
    }

    @Test
    void leavesATableOfACatalogAlone() {
        lake.bucket.at("t/").put("metadata/00001-" + UUID.randomUUID() + VERSION, new byte[1]);
        assertThatThrownBy(() -> lake.open(BUCKET, Duration.ZERO)).hasMessageContaining("through that catalog");
    }

    @Test
    void aCommitListsTheManifestsOnlyOnce() {
        IntStream.range(0, 100).forEach(i -> lake.bucket.at("t/").put("metadata/snap-" + i + ".avro", new byte[1]));
        lake.listedCount.set(0);
        append(lake.open(BUCKET, Duration.ZERO), "w", 1);
        assertThat(lake.listedCount).hasValueLessThan(200);
    }

    @Test
    void refusesAStoreThatIgnoresConditions() {
        lake.ignoresConditions = true;
        assertThatThrownBy(() -> IcebergTables.create(description(BUCKET, IDS), lake))
                .hasMessageContaining("ignores If-None-Match");
        assertThat(lake.keys(".avro")).isEmpty();
    }

    @Test
    void findsItsProgressInItsSnapshotsIfThePropertyIsRemoved() {
        append(table, "w", 1);
        append(table, "w", 2);
        append(other, "other", 3);
        lake.asAnotherEngine(BUCKET, foreign -> foreign.updateProperties().remove("millrace.progress.w").commit());
        assertThat(table.readProgress("w")).contains(new LakeProgress(2, "m"));
    }

    @Test
    void doesNotRepeatWhatAnotherEngineHasRolledBack() {
        append(table, "w", 1);
        LakeAppend zombie = begin(other, "w", 2);
        append(table, "w", 2);
        lake.asAnotherEngine(BUCKET,
                foreign -> foreign.manageSnapshots().rollbackTo(foreign.currentSnapshot().parentId()).commit());
        assertThat(zombie.commit(NEXT)).isEqualTo(new LakeAppend.ProgressMoved());
        zombie.close();
        append(table, "w", 3);
        lake.open(BUCKET, Duration.ofHours(2)).keepUp("w");
        assertThat(lake.ids(BUCKET)).containsExactly(1L, 3L);
        assertThat(lake.keys(".parquet")).hasSize(2);
    }

    @Test
    void expiresSnapshotsWithTheDeleteFilesOfAnotherEngine() {
        append(table, "w", 1);
        append(table, "w", 2);
        DeleteFile deletes = FileMetadata.deleteFileBuilder(PartitionSpec.unpartitioned())
                .ofPositionDeletes()
                .withPath("s3://lake/t/data/deletes.parquet")
                .withFileSizeInBytes(1)
                .withRecordCount(1)
                .build();
        lake.bucket.at("t/").put("data/deletes.parquet", new byte[1]);
        lake.asAnotherEngine(BUCKET, foreign -> foreign.newRowDelta().addDeletes(deletes).commit());
        DataFile gone = lake.dataFiles(BUCKET).getFirst();
        lake.asAnotherEngine(BUCKET, foreign -> foreign.newDelete().deleteFile(gone).commit());
        lake.open(BUCKET, Duration.ofHours(2)).keepUp("w");
        assertThat(lake.keys(".parquet")).hasSize(2).contains("t/data/deletes.parquet");
    }

    @Test
    void refusesAColumnWithTheNameOfAPartitionField() {
        lake.asAnotherEngine(BUCKET,
                foreign -> foreign.updateSpec().addField("part", Expressions.bucket("id", 2)).commit());
        assertThatThrownBy(() -> table.addColumns(schema("id Int64", "part String")))
                .hasMessageContaining("has a partition field part");
    }

    /** Upkeep has a thread and a connection of its own, so it may run at any step of a commit. */
    @ParameterizedTest
    @ValueSource(strings = {".parquet", ".avro", ".metadata.json", "version-hint.text"})
    void upkeepLeavesTheFilesOfACommitUnderWay(String ending, @TempDir Path scratch) {
        TestLake own = new TestLake(scratch);
        try (LakeTable sender = IcebergTables.create(TestLake.description(TestLake.BUCKET, TestLake.IDS), own);
                LakeTable upkeep = own.open(TestLake.BUCKET, Duration.ofDays(2))) {
            TestLake.append(sender, "w", 1);
            TestLake.append(sender, "w", 2);
            AtomicInteger runCount = new AtomicInteger();
            try (LakeAppend append = TestLake.begin(sender, "w", 3)) {
                own.bucket.beforeEach((_, key) -> {
                    if (key.endsWith(ending) && runCount.getAndIncrement() == 0) {
                        upkeep.keepUp("w");
                    }
                });
                assertThat(append.commit(new LakeProgress(3, "m"))).isInstanceOf(LakeAppend.Committed.class);
            }
            assertThat(runCount).hasPositiveValue();
        }
        assertThat(own.ids(TestLake.BUCKET)).containsExactly(1L, 2L, 3L);
    }
}
