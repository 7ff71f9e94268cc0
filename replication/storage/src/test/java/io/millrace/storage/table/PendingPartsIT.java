package io.millrace.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.rocks.RocksMedium;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.storage.store.FileCheck;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.PendingParts;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.store.StreamedPart;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store of the second layout on a real RocksDB. It counts the steps that reach the disk. */
final class PendingPartsIT {
    private static final UUID TABLE = new UUID(1, 2);
    /** Each makes RocksDB rewrite its list of files, or reads that list. */
    private static final String[] FILE_LIST_STEPS = {"ingest", "ingestLinked", "deleteIngested", "ingested", "relink"};

    @TempDir
    private Path directory;
    private final Random random = new Random(5);
    private final Map<String, Integer> steps = new ConcurrentHashMap<>();
    private PartStore store;
    private TableStorage table;
    private long logIndex;
    /** The step that fails. */
    private String failing = "";
    private Runnable beforeWrite = () -> {};

    @BeforeEach
    void openNew() {
        open();
        store.useSecondLayout();
    }

    private void open() {
        Medium disk = RocksMedium.open(directory, StoreOptions.DEFAULT);
        Medium counted = (Medium) Proxy.newProxyInstance(Medium.class.getClassLoader(), new Class<?>[] {Medium.class},
                (_, method, arguments) -> {
                    steps.merge(method.getName(), 1, Integer::sum);
                    if (method.getName().equals("write")) {
                        beforeWrite.run();
                    }
                    if (method.getName().equals(failing)) {
                        throw new RetriableException("the disk fails");
                    }
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        store = PartStore.open(counted, Failpoints.NONE, InstantSource.system());
        table = TableStorage.open(store, TABLE, TableFixture.LAYOUT);
    }

    @AfterEach
    void close() {
        table.close();
        store.close();
    }

    private PartId insert(Block rows) {
        PartFact fact = table.prepare("token", TableFixture.rows(rows)).getFirst();
        table.change().add(fact.at(logIndex++), "replica").commit();
        return fact.partId();
    }

    private PartId insert(int rowCount) {
        return insert(TableFixture.block(rowCount, random));
    }

    private List<List<Object>> rows() {
        return TableFixture.readAll(table, TableFixture.LAYOUT);
    }

    private Path file(PartId part) {
        return directory.resolve("parts").resolve(part + ".sst");
    }

    private PartId prepare() {
        return table.prepare("token", TableFixture.rows(TableFixture.block(1, random))).getFirst().partId();
    }

    @Test
    void aPartThatIsLoggedDuringTheDropOfItsTableLeavesNoFile() {
        PartId part = prepare();
        beforeWrite = () -> table.loggedAt(part, 7);

        table.drop();

        assertThat(file(part)).doesNotExist();
    }

    @Test
    void aStartRemovesAPartThatWasPreparedAfterTheDropOfItsTable() {
        table.drop();
        beforeWrite = () -> failing = store.records().isEmpty() ? "" : "write";
        assertThatThrownBy(this::prepare).isInstanceOf(RetriableException.class);
        PartId part = store.records().getFirst().partId();
        beforeWrite = () -> failing = "";

        close();
        open();

        assertThat(store.records()).isEmpty();
        assertThat(file(part)).doesNotExist();
    }

    @Test
    void aStartKeepsThePreparedPartOfATableThatWasDroppedAndCreatedAgain() {
        table.drop();
        table = TableStorage.open(store, TABLE, TableFixture.LAYOUT);
        PartId part = prepare();

        close();
        open();

        assertThat(table.prepared()).extracting(PartRecord::partId).containsExactly(part);
    }

    @Test
    void aCopyForAnotherTableHasItsSchemaVersionAndNoBlockNumber() {
        StoredPart source = store.retain(insert(100)).orElseThrow();
        TableLayout later = new TableLayout(9, TableFixture.LAYOUT.columns(), TableFixture.LAYOUT.sortingKey());
        try (Preparation preparation = store.begin("copy")) {
            PartFact copy = preparation.copyAsNew(
                    new PartSpec(new PartId(4, 4), new UUID(3, 3), "all", later, 0, List.of()), source, () -> {});

            assertThat(copy.schemaVersion()).isEqualTo(9);
            assertThat(copy.minBlock()).isEqualTo(PartFact.OWN_LOG_INDEX);
        } finally {
            source.release();
        }
    }

    @Test
    void afterAPurgeNoFileHasTheCopyOfADeletedPart() throws IOException {
        PartId part = insert(1);
        String secret = "only in the copy 7f3a91c4";
        store.space("unsynced").put(part.toString(), secret.getBytes(StandardCharsets.UTF_8));
        table.change().remove(part).commit();
        assertThat(filesWith(secret)).isNotEmpty();
        store.deletion().purge();
        assertThat(filesWith(secret)).isEmpty();
    }

    private List<Path> filesWith(String text) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    @Test
    void afterAFailedSyncTheFileIsWrittenAgainFromItsCopy() throws IOException {
        PartId part = insert(5);
        byte[] whole = Files.readAllBytes(file(part));
        failing = "sync";
        assertThatThrownBy(() -> stored(part).syncedFile()).isInstanceOf(RetriableException.class);
        failing = "";
        Files.write(file(part), new byte[whole.length]); // the system has dropped the pages
        var _ = stored(part).syncedFile();
        assertThat(file(part)).hasBinaryContent(whole);
    }

    @Test
    void aStartDoesNotTrustAFileWhoseSyncHasFailed() throws IOException {
        PartId part = insert(5);
        Path cached = Files.createLink(directory.resolve("cached"), file(part));
        List<List<Object>> expected = rows();
        failing = "sync";
        close();
        failing = "";
        open();
        var _ = stored(part).syncedFile();
        Files.write(cached, new byte[(int) Files.size(cached)]); // the system drops the pages only now
        assertThat(rows()).isEqualTo(expected);
    }

    @Test
    void aStartMendsAFileThatWasFoundDamagedJustBefore() throws IOException {
        PartId part = insert(5);
        byte[] whole = Files.readAllBytes(file(part));
        Files.write(file(part), new byte[whole.length]);
        var _ = table.snapshot(); // a reader holds the part until the node ends
        table.change().lose(stored(part)).commit();
        failing = "sync";
        close();
        failing = "";
        open();
        assertThat(directory.resolve("quarantine").resolve(part + ".sst")).hasBinaryContent(whole);
    }

    @Test
    void aPartThatWasFoundDamagedBeforeItsCommitIsFetchedAfterIt() throws IOException {
        List<StoredPart> reported = new ArrayList<>();
        store.damageReports().listen(TABLE, reported::add);
        PartFact fact = table.prepare("token", TableFixture.rows(TableFixture.block(5, random))).getFirst();
        Files.delete(file(fact.partId()));
        store.pending().ingestDue(Duration.ZERO);
        table.change().lose(reported.removeFirst()).commit();

        table.change().add(fact.at(0), "replica").commit();
        reported.forEach(part -> table.change().lose(part).commit());

        assertThat(table.knownPartCount()).isEqualTo(1);
        assertThat(store.damageReports().partCount()).isEqualTo(1);
    }

    @Test
    void aDownloadThatCannotBeSyncedBeginsAgain() {
        PartId part = new PartId(3, 4);
        IncomingFile first = store.receive(part);
        first.append(new byte[10], 0, 10);
        first.close(); // makes the sync fail
        assertThatThrownBy(first::force).isInstanceOf(RetriableException.class);
        try (IncomingFile second = store.receive(part)) {
            assertThat(second.sizeBytes()).isZero();
        }
    }

    @Test
    void aRepairThatHasFailedDoesNotSpoilTheNext() throws IOException {
        PartId part = insert(5);
        byte[] whole = Files.readAllBytes(file(part));
        for (String step : List.of("sync", "addName")) {
            failing = step;
            assertThatThrownBy(() -> stored(part).syncedFile()).isInstanceOf(RetriableException.class);
            assertThat(directory.resolve("tmp")).isEmptyDirectory();
        }
        failing = "";
        var _ = stored(part).syncedFile();
        assertThat(file(part)).hasBinaryContent(whole);
    }

    private StoredPart stored(PartId part) {
        return table.index().describe(part).orElseThrow().stored();
    }

    private Map<String, Integer> stepsOfAnInsertAndItsRemoval() {
        steps.clear();
        table.change().remove(insert(1)).commit();
        return Map.copyOf(steps);
    }

    @Test
    void aSmallPartComesAndGoesWithoutTheListOfFilesAndWithTheSameStepsBesideAnyNumberOfOthers() {
        Map<String, Integer> alone = stepsOfAnInsertAndItsRemoval();
        // No sync for the file and its name, and three for the records: prepared, added and removed.
        assertThat(alone).doesNotContainKeys(FILE_LIST_STEPS)
                .containsEntry("create", 1)
                .doesNotContainKeys("link", "sync", "syncNames")
                .containsEntry("write", 3);
        for (int i = 0; i < 60; i++) {
            insert(1);
        }
        steps.clear();
        store.pending().ingestDue(PendingParts.SMALL_PART_WAIT);
        assertThat(store.pending().count()).isEqualTo(60);
        store.pending().ingestDue(Duration.ZERO);
        assertThat(store.pending().count()).isZero();
        assertThat(steps).containsEntry("ingestLinked", 1);
        assertThat(stepsOfAnInsertAndItsRemoval()).isEqualTo(alone);
    }

    @Test
    void theRowsAreTheSameFromTheFileAndFromTheDatabaseAndAfterEachStart() {
        for (int rowCount : new int[] {1, 100, 8193}) {
            insert(rowCount);
        }
        List<List<Object>> pending = rows();
        assertThat(pending).hasSize(8294);
        assertThat(steps).doesNotContainKey("chunk");
        close();
        open();
        assertThat(store.pending().count()).isEqualTo(3);
        assertThat(rows()).isEqualTo(pending);

        store.pending().ingestDue(Duration.ZERO);
        assertThat(rows()).isEqualTo(pending);
        assertThat(steps).containsKey("chunk");
        close();
        open();
        assertThat(store.pending().count()).isZero();
        assertThat(rows()).isEqualTo(pending);
        table.drop();
        assertThat(directory.resolve("parts")).isEmptyDirectory();
        assertThat(directory.resolve("tmp")).isEmptyDirectory();
        assertThat(store.space("statistics").scan("")).isEmpty();
    }

    @Test
    void aStartOpensNoPartAndStillFindsOneThatIsCutShortOrGone() throws IOException {
        List<PartId> parts = List.of(insert(5), insert(6), insert(7), insert(8));
        store.pending().ingestDue(Duration.ZERO);
        PartId cut = insert(100);
        PartId gone = insert(200);
        close();
        steps.clear();
        open();
        assertThat(steps).doesNotContainKeys("chunk", "open", "openPairs");
        close();
        Files.write(file(cut), Arrays.copyOf(Files.readAllBytes(file(cut)), 300));
        Files.delete(file(gone));
        open();
        assertThat(table.index().absent()).extracting(PartFact::partId).containsExactlyInAnyOrder(cut, gone);
        assertThat(store.quarantine().has(cut)).isTrue();
        assertThat(parts).allMatch(part -> table.index().describe(part).isPresent());
        assertThat(table.rowCount()).isEqualTo(26);
    }

    @Test
    void aDamagedPendingPartIsReportedAndKeepsNoOtherOutOfTheDatabase() throws IOException {
        PartId good = insert(10);
        PartId damaged = insert(10);
        byte[] bytes = Files.readAllBytes(file(damaged));
        bytes[bytes.length - 1] ^= 1;
        Files.write(file(damaged), bytes);
        Files.delete(file(insert(10)));
        store.pending().ingestDue(Duration.ZERO);
        assertThat(store.damageReports().partCount()).isEqualTo(2);
        assertThat(store.retain(damaged)).isEmpty();
        store.pending().ingestDue(Duration.ZERO);
        assertThat(store.pending().count()).isEqualTo(2);
        assertThat(table.index().describe(good).orElseThrow().stored().isDamaged()).isFalse();
        assertThat(directory.resolve("tmp")).isEmptyDirectory();
    }

    @Test
    void noFlippedBitOfAPendingPartIsReadAsAValue() throws IOException {
        PartId part = insert(50);
        List<List<Object>> expected = rows();
        byte[] whole = Files.readAllBytes(file(part));
        int found = 0;
        for (int region = 0; region < 12; region++) {
            close();
            byte[] bytes = whole.clone();
            bytes[(int) ((region + random.nextDouble()) * bytes.length / 12)] ^= (byte) (1 << random.nextInt(8));
            Files.write(file(part), bytes);
            open();
            try {
                assertThat(rows()).isEqualTo(expected);
            } catch (CorruptionException e) {
                assertThat(e).hasMessageContaining(part.toString());
                found++;
            }
        }
        assertThat(found).isGreaterThan(9);
    }

    @Test
    void aPartThatIsWrittenOnAPoolHasTheSameContentAndGoesIntoTheDatabaseAtOnce() {
        Block block = TableFixture.block(20_000, random);
        PartId alone = insert(block);
        try (ThreadPool pool = new ThreadPool("test", 4)) {
            store.writeOn(pool);
            PartId pooled = insert(block);
            List<PartFact> facts = Stream.of(alone, pooled)
                    .map(part -> table.index().find(part).orElseThrow().fact())
                    .toList();
            assertThat(facts.getLast().contentChecksum()).isEqualTo(facts.getFirst().contentChecksum());
            store.pending().ingestDue(PendingParts.SMALL_PART_WAIT);
            assertThat(store.pending().count()).isZero();
            table.index().describe(pooled).orElseThrow().stored().newReader().verify();
        }
    }

    @Test
    void afterAChangeOnlyTheBoundsOfThePartsFromThereOnAreWorkedOutAgain() {
        List<PartId> parts = List.of(insert(1), insert(2), insert(3));
        List<Long> asked = new ArrayList<>();
        Supplier<List<Object>> rowCounts = () -> {
            asked.clear();
            try (PartSnapshot snapshot = table.snapshot()) {
                return ColumnFixtures.plainValues(snapshot.bounds("rows", NumberType.UINT64, part -> {
                    asked.add(part.rowCount());
                    return new LongColumn(new long[] {part.rowCount()}, 0, 1);
                }).orElseThrow().level(0).least());
            }
        };
        assertThat(rowCounts.get()).containsExactly(1L, 2L, 3L);
        insert(4);
        insert(5);
        assertThat(rowCounts.get()).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(asked).containsExactly(4L, 5L);
        table.change().remove(parts.get(2)).commit();
        assertThat(rowCounts.get()).containsExactly(1L, 2L, 4L, 5L);
        assertThat(asked).containsExactly(4L, 5L);
    }

    @Test
    void aFileIsCheckedInStretchesAndItsDamageIsFoundAtTheEnd() throws IOException {
        PartId part = insert(1000);
        StoredPart stored = table.index().describe(part).orElseThrow().stored();
        byte[] bytes = Files.readAllBytes(file(part));
        bytes[10] ^= 1;
        Files.write(file(part), bytes);
        FileCheck check = new FileCheck(stored);
        for (long left = bytes.length; left > 1000; left -= 1000) {
            assertThat(check.read(1000)).isEqualTo(1000);
        }
        assertThat(stored.isDamaged()).isFalse();
        assertThatThrownBy(() -> check.read(1000)).isInstanceOf(CorruptionException.class);
        assertThat(stored.isDamaged()).isTrue();
    }

    @Test
    void theScratchFileOfAMergeHoldsCompressedRows() throws IOException {
        Schema schema = new Schema(List.of(new Field("s", StringType.STRING)));
        PartSpec spec = new PartSpec(new PartId(7, 7), new UUID(7, 7), "all", TableLayout.of(schema, List.of()), 1,
                List.of());
        try (Preparation preparation = store.begin("merge"); StreamedPart part = preparation.stream(spec)) {
            for (int granule = 0; granule < 40; granule++) {
                StringColumnBuilder texts = new StringColumnBuilder(PartLayout.GRANULE_ROWS);
                for (int row = 0; row < PartLayout.GRANULE_ROWS; row++) {
                    texts.append("the same long beginning, again and again and again, and then " + random.nextLong());
                }
                part.addGranule(new Block(schema, List.of(texts.build()), PartLayout.GRANULE_ROWS), SortKey.NONE);
            }
            long scratchBytes;
            try (Stream<Path> files = Files.list(directory.resolve("tmp"))) {
                scratchBytes = Files.size(files.findFirst().orElseThrow());
            }
            PartFact fact = part.finish(0, 1, () -> {});
            StoredPart stored = preparation.ingest().getFirst();
            assertThat(scratchBytes).isLessThan(fact.sizeBytes()).isLessThan(stored.valueBytes() / 4);
            stored.newReader().verify();
            store.pending().ingestDue(Duration.ZERO);
            stored.newReader().verify();
            stored.release();
        }
    }
}
