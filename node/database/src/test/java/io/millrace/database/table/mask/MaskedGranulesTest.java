package io.millrace.database.table.mask;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.log.PartFact;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.KnownOutcomes;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.table.GranuleList;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.PartitionIds;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.RowPartitions;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every way of reading a granule leaves out its hidden rows. The value of each stored row is its number in the part. */
final class MaskedGranulesTest {
    private static final int GRANULE = FakeParts.GRANULE;
    private static final Schema SCHEMA = new Schema(List.of(new Field("a", NumberType.INT64)));
    private static final TableLayout LAYOUT = TableLayout.of(SCHEMA, List.of("a"));

    private final PartStore store = PartStore.open(new MemoryDisk().open(), Failpoints.NONE,
            InstantSource.fixed(Instant.EPOCH));
    private final TableStorage table = TableStorage.open(store, new UUID(0, 1), LAYOUT);
    /** What the stored granules were told about whether a row passes a condition, by granule. */
    private final Map<Integer, Boolean> noted = new HashMap<>();
    /** Granule 0 is whole. Granule 1 has five rows, of which rows 0 and 2 are hidden. */
    private Granules masked;

    @BeforeEach
    void maskTwoRows() {
        long[] values = LongStream.range(0, GRANULE + 5).toArray();
        Block block = new Block(SCHEMA, List.of(new LongColumn(values, 0, values.length)), values.length);
        PartFact fact = table.prepare("token", new InsertRows(block, RowPartitions.single(PartitionIds.ALL),
                SortKey.of(block, List.of("a")), List.of())).getFirst().at(1);
        table.change().add(fact, "me").commit();
        PartSnapshot snapshot = table.snapshot();
        PartMask.Builder mask = new PartMask.Builder(PartMask.none(snapshot.parts().getFirst()));
        mask.delete(GRANULE);
        mask.delete(GRANULE + 2);
        GranuleList list = snapshot.scan(new ReadRequest(LAYOUT.columns())).granules();
        masked = new MaskedGranules(new StoredGranules(snapshot, list, noted), list,
                new TableMasks(Map.of(fact.partId(), mask.build())));
    }

    @AfterEach
    void close() {
        masked.close();
        table.close();
        store.close();
    }

    private static long[] values(Column column) {
        return IntStream.range(0, column.rowCount()).mapToLong(((LongColumn) Columns.full(column))::valueAt).toArray();
    }

    @Test
    void wholeColumnsHaveOnlyTheShownRows() {
        assertThat(List.of(masked.rowCount(0), masked.rowCount(1))).containsExactly(GRANULE, 3);
        assertThat(masked.read(0, 0).rowCount()).isEqualTo(GRANULE);
        for (Column column : List.of(masked.read(1, 0), masked.readCoded(1, 0),
                masked.lengths(0).orElseThrow().apply(1))) {
            assertThat(values(column)).containsExactly(GRANULE + 1, GRANULE + 3, GRANULE + 4);
        }
    }

    @Test
    void singleRowsAreNumberedAmongTheShownOnes() {
        assertThat(masked.candidates(0)).containsExactly(2, 3);
        assertThat(masked.candidates(1)).containsExactly(1);
        assertThat(values(masked.readRows(0, 0, new int[] {1}))).containsExactly(1);
        assertThat(values(masked.readRows(1, 0, new int[] {1}))).containsExactly(GRANULE + 3);
    }

    @Test
    void thatNoShownRowPassesAConditionIsNotRememberedForQueriesWithoutFinal() {
        KnownOutcomes outcomes = masked.outcomesOf("a = 1", List.of(0));
        outcomes.note(0, false);
        outcomes.note(1, false);
        assertThat(noted).isEqualTo(Map.of(0, false));

        outcomes.note(1, true);
        assertThat(noted).containsEntry(1, true);
    }

    /** An index has found rows 2 and 3 of each granule, and the values also stand for the lengths. */
    private record StoredGranules(PartSnapshot snapshot, GranuleList list,
            Map<Integer, Boolean> noted) implements Granules {
        @Override
        public int count() {
            return list.count();
        }

        @Override
        public int rowCount(int granule) {
            return list.rowCount(granule);
        }

        @Override
        public long estimatedBytes(int granule) {
            return list.estimatedBytes(granule);
        }

        @Override
        public Column read(int granule, int column) {
            return list.read(granule, column);
        }

        @Override
        public int[] candidates(int granule) {
            return new int[] {2, 3};
        }

        @Override
        public Optional<IntFunction<Column>> lengths(int column) {
            return Optional.of(granule -> read(granule, column));
        }

        @Override
        public KnownOutcomes outcomesOf(String condition, List<Integer> columns) {
            return new KnownOutcomes() {
                @Override
                public void note(int granule, boolean hasRow) {
                    noted.put(granule, hasRow);
                }
            };
        }

        @Override
        public Optional<Column> bounds(int column, boolean isGreatest) {
            return list.bounds(column, isGreatest);
        }

        @Override
        public void close() {
            snapshot.close();
        }
    }
}
