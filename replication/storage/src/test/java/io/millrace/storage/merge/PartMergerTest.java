package io.millrace.storage.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.part.ContentHash;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.RandomObjects;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.ColumnFixtures;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartMergerTest {
    private static final PartId RESULT = new PartId(7, 7);

    private final Random random = new Random(5);
    private final MemoryDisk disk = new MemoryDisk();
    private final PartStore store = PartStore.open(disk.open(), Failpoints.NONE, InstantSource.system());
    private final MergeProgress progress = new MergeProgress();
    private Allowance allowance = Allowance.unlimited();
    private long blockNumber;

    /** Sorts by the first column, if at all. */
    private record Recipe(TableLayout layout, boolean isDescending, MergeRule rule) implements MergeRecipe {
        static Recipe of(Block rows) {
            return new Recipe(TableLayout.of(rows.schema(), List.of("k")), false, MergeRule.KEEP_ALL);
        }

        SortKey key(Block block) {
            SortKey key = SortKey.of(block, layout.sortingKey());
            return new SortKey(key.names(), key.types(), key.columns(), Collections.nCopies(key.size(), isDescending));
        }

        @Override
        public SortedRows read(VisiblePart part) {
            Iterator<Integer> granules = IntStream.range(0, part.manifest().granuleCount()).iterator();
            return () -> {
                if (!granules.hasNext()) {
                    return null;
                }
                Block block = TableScan.readGranule(new ReadRequest(layout.columns()), part, granules.next());
                return new KeyedBlock(block, key(block));
            };
        }

        @Override
        public MergeSettings settings() {
            return MergeSettings.DEFAULT;
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    static Stream<DataType> types() {
        return ColumnFixtures.allTypes();
    }

    private Block rows(DataType type, int rowCount, ColumnFixtures.Draw draw) {
        return new Block(new Schema(List.of(new Field("k", type), new Field("v", NumberType.UINT64))),
                List.of(ColumnFixtures.column(type, rowCount, draw, random),
                        new LongColumn(random.longs(rowCount).toArray(), 0, rowCount)),
                rowCount);
    }

    /** Too large for the memory of the spool. */
    private Block manyRows() {
        return rows(NumberType.UINT8, 600_000, ColumnFixtures.Draw.WILD);
    }

    private VisiblePart insert(Recipe recipe, Block rows) {
        long number = blockNumber++;
        try (Preparation preparation = store.begin("insert")) {
            PartSpec spec = new PartSpec(new PartId(1, number), new UUID(1, 1), "all", recipe.layout(), 0,
                    List.of(new SourceRange("id", "topic", 0, number, number + 1)));
            PartFact fact = preparation.write(spec, rows, recipe.key(rows), null, rows.rowCount());
            return new VisiblePart(preparation.ingest().getFirst(), fact.at(number), "r1", 0);
        }
    }

    private List<Block> cut(Block rows, int count) {
        int[] cuts = IntStream.concat(IntStream.of(0, rows.rowCount()), random.ints(count - 1, 0, rows.rowCount() + 1))
                .sorted()
                .toArray();
        return IntStream.range(0, count).mapToObj(i -> rows.slice(cuts[i], cuts[i + 1])).toList();
    }

    private List<VisiblePart> insertCut(Recipe recipe, Block rows, int count) {
        return cut(rows, count).stream().map(piece -> insert(recipe, piece)).toList();
    }

    private Optional<StoredPart> merge(Recipe recipe, List<VisiblePart> sources, Runnable checkpoint) {
        return new PartMerger(recipe, allowance, progress, checkpoint)
                .merge(store, "merge", RESULT, Optional.empty(), sources);
    }

    private void assertMergesAsInserted(Recipe recipe, Block rows, int sourceCount) {
        StoredPart merged = merge(recipe, insertCut(recipe, rows, sourceCount), () -> {}).orElseThrow();
        PartManifest atOnce = insert(recipe, rows).manifest();
        assertThat(merged.fact().contentChecksum()).isEqualTo(atOnce.contentChecksum());
        assertThat(index(merged.manifest())).isEqualTo(index(atOnce));
        merged.newReader().verify();
        merged.verifyFile();
        assertThat(merged.fact().name()).isEqualTo("all_0_" + (sourceCount - 1) + "_1");
        assertThat(merged.fact().sourceRanges()).containsExactly(new SourceRange("id", "topic", 0, 0, sourceCount));
        assertThat(progress.rowsRead()).isEqualTo(progress.rowsWritten()).isEqualTo(rows.rowCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 40})
    void aPoolWritesTheSamePartAsOneInsert(int sourceCount) {
        Block rows = manyRows();
        Recipe recipe = Recipe.of(rows);
        List<SortedRows> sources = insertCut(recipe, rows, sourceCount).stream().map(recipe::read).toList();
        PartFact atOnce = insert(recipe, rows).fact();
        try (ThreadPool pool = new ThreadPool("test", 4); Preparation preparation = store.begin("copy")) {
            PartFact copy = new PartMerger(recipe, allowance, progress, () -> {})
                    .writeNew(preparation, new PartSpec(RESULT, new UUID(1, 1), "all", recipe.layout(), 0, List.of()),
                            sources, pool);
            assertThat(copy.contentChecksum()).isEqualTo(atOnce.contentChecksum());
        }
    }

    private static List<List<Object>> index(PartManifest manifest) {
        return Stream
                .concat(manifest.marks().stream(),
                        manifest.columns().stream().flatMap(c -> Stream.of(c.min(), c.max())))
                .filter(Objects::nonNull)
                .map(ColumnFixtures::plainValues)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("types")
    void aMergedPartIsThePartOfTheSameRowsInsertedAtOnce(DataType type) {
        random.setSeed(type.text().hashCode());
        Block rows = Columns.concat(
                ColumnFixtures.DRAWS.stream().map(draw -> rows(type, 1700 + random.nextInt(1000), draw)).toList());
        assertMergesAsInserted(new Recipe(Recipe.of(rows).layout(), random.nextBoolean(), MergeRule.KEEP_ALL), rows,
                1 + random.nextInt(25));
    }

    @ParameterizedTest
    @MethodSource("types")
    void streamsMergeStablyWhereverTheirBlocksAreCut(DataType type) {
        for (ColumnFixtures.Draw draw : ColumnFixtures.DRAWS) {
            Block rows = rows(type, 300, draw);
            Recipe recipe = new Recipe(Recipe.of(rows).layout(), random.nextBoolean(), MergeRule.KEEP_ALL);
            SortedRows merged = MergedRows.of(cut(rows, 5).stream()
                    .map(source -> SortedRows.of(cut(sorted(recipe, source), 8).stream()
                            .map(b -> new KeyedBlock(b, recipe.key(b)))
                            .toList()))
                    .toList());
            Block all = Columns
                    .concat(Stream.generate(merged::next).takeWhile(Objects::nonNull).map(KeyedBlock::block).toList());
            assertThat(ContentHash.of(all)).as("%s", draw).isEqualTo(ContentHash.of(sorted(recipe, rows)));
        }
    }

    @Test
    void overlappingSourcesComeInWholeGranules() {
        for (int spread : new int[] {3, 5000, 1 << 30}) {
            int rowCount = 20 * PartLayout.GRANULE_ROWS;
            Block rows = new Block(rows(NumberType.UINT64, 1, ColumnFixtures.Draw.WILD).schema(),
                    List.of(new LongColumn(random.longs(rowCount, 0, spread).toArray(), 0, rowCount),
                            new LongColumn(random.longs(rowCount).toArray(), 0, rowCount)),
                    rowCount);
            Recipe recipe = Recipe.of(rows);
            SortedRows merged = MergedRows.of(insertCut(recipe, rows, 6).stream().map(recipe::read).toList());

            List<Block> blocks = blocksOf(merged);

            assertThat(ContentHash.of(Columns.concat(blocks))).isEqualTo(ContentHash.of(sorted(recipe, rows)));
            if (spread > 3) {
                assertThat(blocks).filteredOn(block -> block.rowCount() == PartLayout.GRANULE_ROWS)
                        .hasSizeGreaterThan(14);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7, 100})
    void blocksEndWithGranulesHoweverUnevenTheSourcesAre(int sourceCount) {
        Schema schema = rows(NumberType.UINT64, 1, ColumnFixtures.Draw.WILD).schema();
        for (int spread : new int[] {300, 1 << 30}) {
            List<Block> sources = IntStream.range(0, sourceCount).mapToObj(source -> {
                int rowCount = PartLayout.GRANULE_ROWS / (source % 3 == 2 ? 50 : 1) - random.nextInt(100);
                return new Block(schema,
                        List.of(new LongColumn(random.longs(rowCount, 0, spread).sorted().toArray(), 0, rowCount),
                                new LongColumn(random.longs(rowCount).toArray(), 0, rowCount)),
                        rowCount);
            }).toList();
            Block all = Columns.concat(sources);

            List<Block> blocks = blocksOf(MergedRows.of(sources.stream().map(PartMergerTest::inGranules).toList()));

            assertThat(ContentHash.of(Columns.concat(blocks))).isEqualTo(ContentHash.of(sorted(Recipe.of(all), all)));
            // Where the sources end, the blocks are shorter.
            assertThat(blocks.subList(0, all.rowCount() / PartLayout.GRANULE_ROWS * 3 / 4 + 1))
                    .extracting(Block::rowCount)
                    .containsOnly(PartLayout.GRANULE_ROWS);
        }
    }

    /** Keys are computed again, and a part is out of order after a change of the time zone. FINAL and moves between shards do not check. */
    @Test
    void sourcesThatAreOutOfOrderStillGiveEachRowOnce() {
        Schema schema = rows(NumberType.UINT64, 1, ColumnFixtures.Draw.WILD).schema();
        for (int round = 0; round < 60; round++) {
            List<SortedRows> sources = new ArrayList<>();
            int rowCount = 0;
            for (int source = 0; source < 4; source++) {
                int disorder = 1 << random.nextInt(2) * random.nextInt(14);
                int period = random.nextBoolean() ? PartLayout.GRANULE_ROWS : 1 + random.nextInt(50_000);
                long[] keys = LongStream.range(0, 1 + random.nextInt(20_000))
                        .map(row -> row % period + random.nextInt(disorder))
                        .toArray();
                long[] ids = LongStream.range(rowCount, rowCount + keys.length).toArray();
                rowCount += keys.length;
                sources.add(inGranules(new Block(schema,
                        List.of(new LongColumn(keys, 0, keys.length), new LongColumn(ids, 0, ids.length)),
                        ids.length)));
            }

            long[] ids = ((LongColumn) Columns.concat(blocksOf(MergedRows.of(sources))).column("v")).copyValues();

            Arrays.sort(ids);
            assertThat(Arrays.mismatch(ids, LongStream.range(0, rowCount).toArray())).as("round %d", round)
                    .isEqualTo(-1);
        }
    }

    @Test
    void aStepCopiesLittleMoreThanAGranuleWhenManySourcesJoinIn() {
        Schema schema = new Schema(List.of(new Field("k", NumberType.UINT64), new Field("s", StringType.STRING)));
        int rowBytes = 100;
        StringColumn texts = new StringColumn(new byte[rowBytes * PartLayout.GRANULE_ROWS],
                IntStream.rangeClosed(0, PartLayout.GRANULE_ROWS).map(row -> row * rowBytes).toArray(), 0,
                PartLayout.GRANULE_ROWS);
        List<SortedRows> sources = new ArrayList<>();
        for (int source = 0; source < 42; source++) {
            long[] keys = source < 2 ? LongStream.range(0, 500).toArray()
                    : LongStream.range(1000, 1000 + PartLayout.GRANULE_ROWS).toArray();
            sources.add(inGranules(new Block(schema,
                    List.of(new LongColumn(keys, 0, keys.length), texts.slice(0, keys.length)), keys.length)));
        }
        SortedRows merged = MergedRows.of(sources);

        try (Allowance fourGranules = new Allowance(new MemoryBudget(4L * texts.sizeBytes()), 0, 0, false)) {
            assertThat(Objects.requireNonNull(fourGranules.during(merged::next)).rowCount())
                    .isEqualTo(PartLayout.GRANULE_ROWS);
        }
    }

    private static SortedRows inGranules(Block rows) {
        Recipe recipe = Recipe.of(rows);
        return SortedRows.of(IntStream.range(0, PartLayout.granuleCount(rows.rowCount()))
                .map(granule -> granule * PartLayout.GRANULE_ROWS)
                .mapToObj(from -> rows.slice(from, Math.min(rows.rowCount(), from + PartLayout.GRANULE_ROWS)))
                .map(granule -> new KeyedBlock(granule, recipe.key(granule)))
                .toList());
    }

    private static List<Block> blocksOf(SortedRows rows) {
        return Stream.generate(rows::next).takeWhile(Objects::nonNull).map(KeyedBlock::block).toList();
    }

    /** The last release cannot read that encoding, and may run until the store changes its layout. */
    @Test
    void longTextIsStoredApartOnlyInTheSecondLayout() {
        StringColumnBuilder texts = new StringColumnBuilder(100);
        IntStream.range(0, 100).forEach(row -> texts.append(Integer.toString(row).repeat(2000)));
        Block rows = new Block(new Schema(List.of(new Field("k", StringType.STRING))), List.of(texts.build()), 100);
        Recipe recipe = Recipe.of(rows);
        List<VisiblePart> old = List.of(insert(recipe, rows));
        StoredPart mergedBefore = new PartMerger(recipe, allowance, progress, () -> {})
                .merge(store, "before", new PartId(6, 6), Optional.empty(), old)
                .orElseThrow();

        store.useSecondLayout();

        assertThat(old.getFirst().stored().startsSplit(0)).isFalse();
        assertThat(mergedBefore.startsSplit(0)).isFalse();
        assertThat(insert(recipe, rows).stored().startsSplit(0)).isTrue();
        assertThat(merge(recipe, old, () -> {}).orElseThrow().startsSplit(0)).isTrue();
    }

    private static Block sorted(Recipe recipe, Block rows) {
        int[] order = RowOrder.sort(recipe.key(rows), rows.rowCount());
        return order == null ? rows : rows.gather(order, order.length);
    }

    @Test
    void wholeAndSplitJsonMergeIntoSplitJson() {
        JsonType type = RandomObjects.type(random);
        Block rows = new Block(new Schema(List.of(new Field("k", NumberType.UINT64), new Field("j", type))),
                List.of(new LongColumn(random.longs(9000).toArray(), 0, 9000),
                        RandomObjects.column(type, 1000, random).gather(random.ints(9000, 0, 1000).toArray(), 9000)),
                9000);
        Recipe recipe = Recipe.of(rows);
        VisiblePart whole = insert(recipe, rows.slice(0, 3)); // too few rows to split
        VisiblePart split = insert(recipe, rows.slice(3, 9000));
        StoredPart merged = merge(recipe, List.of(whole, split), () -> {}).orElseThrow();

        assertThat(Stream.of(whole.stored(), split.stored(), merged).map(part -> part.startsSplit(1)))
                .containsExactly(false, true, true);
        assertThat(merged.fact().contentChecksum()).isEqualTo(ContentHash.of(sorted(recipe, rows)));
        merged.newReader().verify();
    }

    @Test
    void withoutAKeyRowsKeepTheOrderOfInserts() {
        Block rows = rows(NumberType.UINT8, 4 * PartLayout.GRANULE_ROWS, ColumnFixtures.Draw.WILD);
        assertMergesAsInserted(new Recipe(TableLayout.of(rows.schema(), List.of()), false, MergeRule.KEEP_ALL), rows,
                3);
    }

    @Test
    void largePartsMergeInLittleMemory() {
        allowance = new Allowance(new MemoryBudget(Long.MAX_VALUE), 1 << 20, 0, false);
        Block rows = manyRows();
        assertMergesAsInserted(Recipe.of(rows), rows, 3);
    }

    @Test
    void aFullDiskOrACancelLeavesNothing() {
        Block rows = manyRows();
        Recipe recipe = Recipe.of(rows);
        List<VisiblePart> sources = insertCut(recipe, rows, 3);
        long usedBytes = disk.usedBytes();
        for (long roomBytes : new long[] {0, 1 << 20, 4_500_000}) {
            disk.setQuotaBytes(usedBytes + roomBytes);
            assertThatThrownBy(() -> merge(recipe, sources, () -> {})).isInstanceOf(RetriableException.class);
            assertThat(disk.usedBytes()).isEqualTo(usedBytes);
        }
        disk.setQuotaBytes(Long.MAX_VALUE);
        assertThatThrownBy(() -> merge(recipe, sources, () -> {
            if (disk.usedBytes() > usedBytes) {
                allowance.cancel();
            }
        })).hasMessageContaining("cancelled");
        assertThat(disk.usedBytes()).isEqualTo(usedBytes);
        assertThat(store.records()).hasSize(3);
        assertThat(progress.memoryBytes()).isZero();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void theStoreClosesWhileTheResultIsWritten() {
        Block rows = rows(NumberType.UINT8, 100, ColumnFixtures.Draw.WILD);
        List<VisiblePart> sources = insertCut(Recipe.of(rows), rows, 2);
        assertThatThrownBy(() -> merge(Recipe.of(rows), sources, () -> {
            if (progress.rowsWritten() == 100) {
                store.close();
            }
        })).isInstanceOf(RetriableException.class).hasMessageContaining("closed");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, PartLayout.GRANULE_ROWS})
    void aSourceThatIsNotSortedByTheKeyIsRefused(int wrongRow) {
        long[] keys = LongStream.rangeClosed(1, 10_000).toArray();
        keys[wrongRow] = 0;
        Block rows = new Block(new Schema(List.of(new Field("k", NumberType.UINT64))),
                List.of(new LongColumn(keys, 0, keys.length)), keys.length);
        Recipe unsorted = new Recipe(TableLayout.of(rows.schema(), List.of()), false, MergeRule.KEEP_ALL);
        List<VisiblePart> sources = List.of(insert(Recipe.of(rows), rows), insert(unsorted, rows));
        assertThatThrownBy(() -> merge(Recipe.of(rows), sources, () -> {}))
                .hasMessageContaining("all_1_1_0: row " + (wrongRow + 1) + " is not in the order");
        assertThat(sources).map(part -> part.stored().mergeNotes().isStuck()).containsExactly(false, true);
    }

    @Test
    void afterAFailureTheEstimateKnowsOfUnevenRows() {
        StringColumnBuilder keys = new StringColumnBuilder(400_000);
        for (int row = 0; row < 400_000; row++) {
            keys.append(row < 2000 ? row + "x".repeat(1000) : "");
        }
        Block rows = new Block(new Schema(List.of(new Field("k", DataTypes.parse("String")))), List.of(keys.build()),
                keys.rowCount());
        Recipe recipe = Recipe.of(rows);
        List<VisiblePart> sources = List.of(insert(recipe, rows), insert(recipe, rows));
        allowance = new Allowance(new MemoryBudget(Long.MAX_VALUE), MergePolicy.memoryBytes(sources), 0, false);
        assertThatThrownBy(() -> merge(recipe, sources, () -> {})).hasMessageContaining("memory limit exceeded");
        assertThat(MergePolicy.memoryBytes(sources)).isGreaterThan(8_000_000);
    }

    @Test
    void noRowsMakeNoPart() {
        Block rows = rows(NumberType.UINT8, 100, ColumnFixtures.Draw.WILD);
        Recipe recipe = new Recipe(Recipe.of(rows).layout(), false, all -> () -> null);
        assertThat(merge(recipe, insertCut(recipe, rows, 2), () -> {})).isEmpty();
        assertThat(store.records()).hasSize(2);
    }

    @Test
    void aSourceOfANewerSchemaIsRefused() {
        Block rows = rows(NumberType.UINT8, 100, ColumnFixtures.Draw.WILD);
        Recipe old = Recipe.of(rows);
        Recipe newer = new Recipe(new TableLayout(1, old.layout().columns(), List.of("k")), false, MergeRule.KEEP_ALL);
        assertThatThrownBy(() -> merge(old, insertCut(newer, rows, 2), () -> {}))
                .hasMessageContaining("schema version 1");
    }

    @Test
    void onlyTheNewestOfTooManyTopicPartitionsAreKept() {
        List<SourceRange> ranges = IntStream.range(0, 1000)
                .mapToObj(i -> new SourceRange("id", "topic", i, 0, 1))
                .toList();
        assertThat(JoinedRanges.of(ranges)).isEqualTo(ranges.subList(1000 - JoinedRanges.MAX_RANGES, 1000));
    }
}
