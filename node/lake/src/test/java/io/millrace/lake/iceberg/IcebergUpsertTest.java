package io.millrace.lake.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.FieldCursor;
import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.formats.parquet.ParquetFile;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakeOwner;
import io.millrace.lake.api.LakePartitionField;
import io.millrace.lake.api.LakePlace;
import io.millrace.lake.api.LakeTable;
import io.millrace.lake.api.UpsertFailpoints;
import io.millrace.lake.data.PartitionedFiles;
import io.millrace.lake.delete.DeleteFiles;
import io.millrace.lake.place.LakeFiles;
import io.millrace.lake.place.TableVersions;
import io.millrace.lake.schema.MatchedColumns;
import io.millrace.values.type.Schema;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.relocated.com.google.common.util.concurrent.MoreExecutors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each row of the view has a number of its own in {@code v}, so the numbers in the lake tell which versions of which rows it has. */
final class IcebergUpsertTest {
    private static final LakePlace PLACE = TestLake.BUCKET;
    private static final LakeOwner OWNER = new LakeOwner("w", List.of(), false);
    private static final Failpoints NO_FAULTS = _ -> {};

    @TempDir
    private Path scratch;
    private TestLake lake;
    private LakeDescription description;
    private LakeTable table;
    private ViewInMemory view;
    private long lastValue;

    private void create(int formatVersion, List<LakePartitionField> partitioning, String... key) {
        Schema columns = TestLake.schema(Stream.concat(Stream.of(key), Stream.of("v Int64")).toArray(String[]::new));
        lake = new TestLake(scratch);
        description = new LakeDescription(columns, partitioning, Optional.of(columns.names().subList(0, key.length)),
                Set.of(),
                formatVersion, PLACE,
                LakeDescription.USUAL_FILE_BYTES, Duration.ofMinutes(1));
        table = IcebergTables.create(description, lake);
        view = new ViewInMemory(columns, 1);
    }

    private void createWithRows(int count) {
        create(2, List.of(), "id Int64");
        IntStream.range(0, count).forEach(id -> view.put(Integer.toString(id), ++lastValue));
        upsert();
    }

    @AfterEach
    void close() {
        table.close();
    }

    private void change(int... ids) {
        view.beginRound();
        IntStream.of(ids).forEach(id -> view.put(Integer.toString(id), ++lastValue));
    }

    private Optional<LakeAppend.Outcome> upsert() {
        return table.upsert(OWNER, view, NO_FAULTS);
    }

    private long rowsWritten() {
        return ((LakeAppend.Committed) upsert().orElseThrow()).rowCount();
    }

    /** The library decides which delete files apply to a data file. */
    private List<FileScanTask> tasks() {
        List<FileScanTask> tasks = new ArrayList<>();
        lake.asAnotherEngine(PLACE,
                read -> read.newScan()
                        .planWith(MoreExecutors.newDirectExecutorService())
                        .planFiles()
                        .forEach(tasks::add));
        return tasks;
    }

    private List<Long> values() {
        List<Long> values = new ArrayList<>();
        try (TableVersions versions = TableVersions.of(PLACE, lake, InstantSource.system())) {
            TableMetadata current = versions.current().orElseThrow();
            LakeFiles files = versions.openFiles();
            for (FileScanTask task : tasks()) {
                PositionDeleteIndex deleted = DeleteFiles.none();
                task.deletes().forEach(file -> deleted.merge(new DeleteFiles(files, current).read(file)));
                ParquetFile parquet = new ParquetFile(InputSection.of(
                        ColumnarBytes.wrap(files.read(task.file().location(), 0, (int) task.file().fileSizeInBytes())),
                        new UnpackBudget()), true);
                long position = 0;
                for (int count = parquet.nextBatch(); count >= 0; count = parquet.nextBatch()) {
                    FieldCursor cursor = parquet.fieldWithId(current.schema().findField("v").fieldId())
                            .orElseThrow()
                            .open(List.of());
                    for (int row = 0; row < count; row++) {
                        if (cursor.read(row) && !deleted.isDeleted(position++)) {
                            values.add(cursor.bits);
                        }
                    }
                }
            }
        }
        return values.stream().sorted().toList();
    }

    /** Replaces all files by one, and leaves their delete files behind, as Spark does. */
    private void compact() {
        List<FileScanTask> old = tasks();
        try (TableVersions versions = TableVersions.of(PLACE, lake, InstantSource.system())) {
            TableMetadata current = versions.current().orElseThrow();
            LakeFiles files = versions.openFiles();
            String folder = "data/other-" + current.lastSequenceNumber() + "/";
            try (PartitionedFiles data = new PartitionedFiles(
                    new MatchedColumns(description.columns(), current.schema()), current.spec(),
                    new PartitionedFiles.Folder(files.store(), folder, files.locationOf(folder)),
                    new PartitionedFiles.Sizes(1 << 20, 1 << 20), scratch)) {
                view.rowsAfter(0, data::write);
                List<DataFile> written = data.finish();
                lake.asAnotherEngine(PLACE, other -> {
                    RewriteFiles rewrite = other.newRewrite()
                            .validateFromSnapshot(other.currentSnapshot().snapshotId());
                    old.forEach(task -> rewrite.deleteFile(task.file()));
                    written.forEach(rewrite::addFile);
                    rewrite.scanManifestsWith(MoreExecutors.newDirectExecutorService()).commit();
                });
            }
        }
    }

    static Stream<Arguments> keys() {
        Map<String, IntFunction<String>> keys = new LinkedHashMap<>();
        keys.put("a Int32", n -> Integer.toString(n - 200));
        keys.put("a UInt64", n -> Long.toUnsignedString(n * 0x0123_4567_89AB_CDEFL));
        keys.put("a Decimal(9, 2)", n -> (n - 200) + ".25");
        keys.put("a Decimal(38, 1)", n -> (n - 200) + (n % 2 == 0 || n == 200 ? "" : "0".repeat(30)));
        keys.put("a String",
                n -> (n % 3 == 0 ? "é" : "the same long beginning, of more than 32 bytes, ".repeat(n % 2)) + n);
        keys.put("a UUID", n -> UUID.nameUUIDFromBytes(new byte[] {(byte) n, (byte) (n >> 8)}).toString());
        keys.put("a Nullable(Int64)", n -> n == 7 ? "NULL" : Integer.toString(n + 1000));
        keys.put("a Date;b LowCardinality(String);c Bool",
                n -> "2024-01-1" + n % 10 + "|" + n / 20 + "|" + (n / 10 % 2 == 0));
        return keys.entrySet()
                .stream()
                .flatMap(key -> IntStream.of(2, 3)
                        .mapToObj(version -> Arguments.of(key.getKey(), version, key.getValue())));
    }

    @ParameterizedTest(name = "{0}, version {1}")
    @MethodSource("keys")
    void equalsTheViewAfterEachRoundWhateverFailsAndWhoeverCompacts(String key, int formatVersion,
            IntFunction<String> keys) {
        create(formatVersion, formatVersion == 2 ? List.of()
                : List.of(new LakePartitionField("v", LakePartitionField.Transform.BUCKET, 2)), key.split(";"));
        Random random = new Random(key.hashCode() + formatVersion);
        IntStream.range(0, 300).forEach(n -> view.put(keys.apply(n), ++lastValue));
        upsert();
        int roundsWithDeletes = 0;
        for (int round = 0; round < 30; round++) {
            view.beginRound();
            random.ints(1 + random.nextInt(8), 0, 400).forEach(n -> view.put(keys.apply(n), ++lastValue));
            random.ints(random.nextInt(3), 0, 400).forEach(n -> view.delete(keys.apply(n)));
            if (random.nextInt(5) == 0) {
                String step = List.of(UpsertFailpoints.AFTER_DELETES, UpsertFailpoints.AFTER_ROWS)
                        .get(random.nextInt(2));
                assertThatThrownBy(() -> table.upsert(OWNER, view, reached -> assertThat(reached).isNotEqualTo(step)))
                        .isInstanceOf(AssertionError.class);
                continue;
            }
            List<String> reached = new ArrayList<>();
            assertThat(table.upsert(OWNER, view, reached::add)).containsInstanceOf(LakeAppend.Committed.class);
            // A key that is not found would be made up for by writing all rows.
            assertThat(reached).containsOnlyOnce(UpsertFailpoints.AFTER_DELETES);
            assertThat(values()).as("round %d", round).isEqualTo(view.values());
            roundsWithDeletes += tasks().stream().anyMatch(task -> !task.deletes().isEmpty()) ? 1 : 0;
            if (random.nextInt(8) == 0) {
                compact();
            }
        }
        assertThat(roundsWithDeletes).isGreaterThan(10);
        assertThat(lake.keys(".puffin").isEmpty()).isEqualTo(formatVersion == 2);
    }

    @Test
    void staysSmallAndLeavesNoFileBehind() {
        createWithRows(1000);
        long written = 0;
        for (int round = 0; round < 90; round++) {
            change(round * 11, round * 11 + 1, round * 11 + 2, 1000 + round);
            written += rowsWritten();
            assertThat(tasks()).hasSizeLessThan(11);
            assertThat(tasks().stream().mapToLong(task -> task.file().recordCount()).sum())
                    .isLessThanOrEqualTo(view.rowCount() * 5 / 4);
        }
        assertThat(written).isLessThan(3000);
        try (LakeTable later = IcebergTables.open(description, lake,
                InstantSource.offset(InstantSource.system(), Duration.ofDays(2)))) {
            later.keepUp("w");
        }
        assertThat(lake.keys(".parquet")).hasSize(tasks().stream().mapToInt(task -> 1 + task.deletes().size()).sum());
        assertThat(values()).isEqualTo(view.values());
    }

    @Test
    void readsNoFileWhoseBoundsExcludeTheKeys() {
        createWithRows(100);
        String first = lake.keys(".parquet").getFirst();
        lake.bucket.beforeEach((_, key) -> assertThat(key).isNotEqualTo(first));
        change(-1, 100);
        assertThat(rowsWritten()).isEqualTo(2);
        assertThat(upsert()).isEmpty();
    }

    @Test
    void writesAllRowsIfTheViewHasForgottenADelete() {
        createWithRows(100);
        change(1);
        view.delete("2");
        view.forgetDeletes();
        assertThat(rowsWritten()).isEqualTo(99);
        assertThat(values()).isEqualTo(view.values());
    }

    @Test
    void findsKeysInFilesFromBeforeTheKeyWasWidened() {
        create(2, List.of(), "id Int32");
        IntStream.range(-50, 50).forEach(id -> view.put(Integer.toString(id), ++lastValue));
        upsert();
        table.close();
        Schema wider = TestLake.schema("id Int64", "v Int64");
        table = IcebergTables.open(
                new LakeDescription(wider, List.of(), description.key(), Set.of(), 2, PLACE, 1 << 20, Duration.ZERO),
                lake,
                InstantSource.system());
        view = new ViewInMemory(wider, 1);
        IntStream.range(-50, 50).forEach(id -> view.put(Integer.toString(id), id + 51));
        change(-7);
        assertThat(rowsWritten()).isEqualTo(1);
        assertThat(values()).isEqualTo(view.values());
    }

    @Test
    void commitsNothingOverACompactionThatComesBetween() {
        createWithRows(100);
        change(5);
        Optional<LakeAppend.Outcome> outcome = table.upsert(OWNER, view, step -> {
            if (step.equals(UpsertFailpoints.AFTER_ROWS)) {
                compact();
            }
        });
        assertThat(outcome).contains(new LakeAppend.ProgressMoved());
        assertThat(rowsWritten()).isEqualTo(1);
        assertThat(values()).isEqualTo(view.values());
    }

    @Test
    void stopsAtForeignChangesUnlessToldToOverwriteThem() {
        createWithRows(100);
        change(200);
        upsert();
        Map<String, Consumer<Table>> changes = Map.of("has been changed by another writer, in snapshot",
                other -> other.newDelete().deleteFile(tasks().getFirst().file()).commit(), "has been rolled back",
                other -> other.manageSnapshots().rollbackTo(other.currentSnapshot().parentId()).commit());
        changes.forEach((message, change) -> {
            lake.asAnotherEngine(PLACE, change);
            assertThatThrownBy(this::upsert).hasMessageContaining(message)
                    .hasMessageContaining("iceberg_overwrite_foreign_rows = 1");
            assertThat(table.upsert(new LakeOwner("w", List.of(), true), view, NO_FAULTS)).isPresent();
            assertThat(values()).isEqualTo(view.values());
        });
    }

    @Test
    void anotherTableWritesOnlyAsTheSuccessorOfTheLastWriter() {
        createWithRows(10);
        change(3);
        assertThatThrownBy(() -> table.upsert(new LakeOwner("next", List.of(), false), view, NO_FAULTS))
                .hasMessageEndingWith("iceberg_previous_writers = 'w'");
        assertThat(table.upsert(new LakeOwner("next", List.of("idle", "w"), false), view, NO_FAULTS)).isPresent();
        assertThat(values()).isEqualTo(view.values());
        assertThatThrownBy(() -> table.upsert(new LakeOwner("w", List.of("next"), true), view, NO_FAULTS))
                .hasMessageContaining("was taken over");
    }

    @Test
    void aCompactionAndAnExpiryDoNotHideARollback() {
        createWithRows(100);
        change(5);
        upsert();
        lake.asAnotherEngine(PLACE,
                other -> other.manageSnapshots().rollbackTo(other.currentSnapshot().parentId()).commit());
        lake.asAnotherEngine(PLACE, other -> other.rewriteManifests().clusterBy(_ -> 0).commit());
        lake.asAnotherEngine(PLACE,
                other -> other.expireSnapshots()
                        .expireOlderThan(Long.MAX_VALUE)
                        .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE)
                        .commit());
        assertThat(rowsWritten()).isEqualTo(100);
        assertThat(values()).isEqualTo(view.values());
    }

    @Test
    void asksIfAnExpiredSnapshotOfAnotherEngineMayHaveChangedRows() {
        createWithRows(100);
        change(200);
        upsert();
        lake.asAnotherEngine(PLACE, other -> other.newDelete().deleteFile(tasks().getFirst().file()).commit());
        lake.asAnotherEngine(PLACE, other -> other.rewriteManifests().clusterBy(_ -> 0).commit());
        lake.asAnotherEngine(PLACE,
                other -> other.expireSnapshots()
                        .expireOlderThan(Long.MAX_VALUE)
                        .cleanupLevel(ExpireSnapshots.CleanupLevel.NONE)
                        .commit());

        assertThatThrownBy(this::upsert).hasMessageContaining("they have expired")
                .hasMessageContaining("iceberg_overwrite_foreign_rows = 1");
        assertThat(table.upsert(new LakeOwner("w", List.of(), true), view, NO_FAULTS)).isPresent();
        assertThat(values()).isEqualTo(view.values());
    }

    @Test
    void aLaterViewReplacesTheRowsOfAnEarlierOneButNotTheOtherWayRound() {
        createWithRows(10);
        ViewInMemory earlier = view;
        view = new ViewInMemory(description.columns(), 2);
        change(77);
        upsert();
        assertThatThrownBy(() -> table.upsert(OWNER, earlier, NO_FAULTS))
                .hasMessageContaining("a view that began later");
        assertThat(values()).isEqualTo(view.values());
    }
}
