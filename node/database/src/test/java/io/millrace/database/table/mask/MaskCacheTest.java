package io.millrace.database.table.mask;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.PartId;
import io.millrace.sql.access.Principal;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.MemoryBudget;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a query gets masks instead of merging rows, and which masks the node keeps. */
final class MaskCacheTest {
    private static final int GRANULE = FakeParts.GRANULE;
    /** The masks of {@link #table(int)} take between 1 and 2 KB for each granule, so those of one granule fit twice but not four times. */
    private static final long LIMIT_BYTES = 3500;

    private final QueryContext context = QueryContext.builder(Principal.NODE).build();
    private final MemoryBudget memory = new MemoryBudget(4 * LIMIT_BYTES);
    private final MaskCache cache = new MaskCache(memory);

    /** Makes a table of two parts, in which each granule of the first part has one replaced row. */
    private static FakeParts table(int granuleCount) {
        FakeParts table = new FakeParts(true);
        table.insert(FakeParts.keys(0, (long) granuleCount * GRANULE, 1));
        table.insert(IntStream.range(0, granuleCount)
                .mapToObj(i -> new FakeParts.Row((long) i * GRANULE, 2, false))
                .toList());
        return table;
    }

    private Optional<TableMasks> ask(int tableId, FakeParts table, long rowCount, Predicate<PartId> isPresent) {
        table.reads.clear();
        return cache.masksFor(new MaskCache.Request(new MaskCache.Key(new UUID(0, tableId), 0, false),
                List.copyOf(table.parts), table, rowCount, isPresent), context);
    }

    /** Asks as a query that reads all rows of the table's present parts. */
    private Optional<TableMasks> ask(int tableId, FakeParts table) {
        return ask(tableId, table, table.parts.stream().mapToLong(part -> part.fact().rowCount()).sum(),
                id -> table.parts.stream().anyMatch(part -> part.partId().equals(id)));
    }

    @Test
    void masksAreKeptUntilThePartsChange() {
        FakeParts table = table(1);
        TableMasks first = ask(1, table).orElseThrow();
        assertThat(ask(1, table)).containsSame(first);

        table.parts.removeLast();
        assertThat(table.shownRows(ask(1, table).orElseThrow())).isEqualTo(table.expectedRows());
        table.insert(FakeParts.keys(5, 7, 3));
        assertThat(table.shownRows(ask(1, table).orElseThrow())).isEqualTo(table.expectedRows());
    }

    @Test
    void smallQueriesMergeUntilTogetherTheyHaveCostAQuarterOfTheMasks() {
        FakeParts table = table(1);
        for (int query = 1; query < 4; query++) {
            assertThat(ask(1, table, GRANULE / 16, _ -> true)).isEmpty();
            assertThat(table.reads).isEmpty();
        }
        assertThat(ask(1, table, GRANULE / 16, _ -> true)).isPresent();
        assertThat(ask(1, table, 1, _ -> true)).isPresent();
    }

    @Test
    void aQueryOfAnOlderSnapshotGetsItsOwnMasksAndLeavesTheNewerOnesInTheCache() {
        FakeParts table = table(1);
        TableMasks newer = ask(1, table).orElseThrow();
        VisiblePart latest = table.parts.removeLast();

        assertThat(table.shownRows(ask(1, table, GRANULE, _ -> true).orElseThrow())).isEqualTo(table.expectedRows());
        table.parts.add(latest);
        assertThat(ask(1, table)).containsSame(newer);
    }

    @Test
    void theLeastRecentlyUsedMasksMakeRoom() {
        FakeParts table = table(1);
        TableMasks first = ask(1, table).orElseThrow();
        TableMasks second = ask(2, table).orElseThrow();
        assertThat(ask(1, table)).containsSame(first);
        assertThat(ask(3, table)).isPresent();

        assertThat(cache.sizeBytes()).isEqualTo(2 * first.sizeBytes()).isEqualTo(memory.takenBytes());
        assertThat(ask(1, table)).containsSame(first);
        assertThat(ask(2, table).orElseThrow()).isNotSameAs(second);
    }

    @Test
    void masksThatDoNotFitAreTriedAgainOnlyWhenTheTableHasShrunk() {
        FakeParts table = table(4);
        assertThat(ask(1, table)).isEmpty();
        assertThat(table.reads).isNotEmpty();
        assertThat(memory.takenBytes()).isZero();

        for (int query = 0; query < 3; query++) {
            assertThat(ask(1, table)).isEmpty();
            assertThat(table.reads).isEmpty();
        }
        table.parts.set(0, table.newPart(0, FakeParts.keys(0, GRANULE, 1)));
        assertThat(ask(1, table, 8L * GRANULE, _ -> false)).isPresent();
    }

    @Test
    void forgettingATableReturnsOnlyItsMemory() {
        FakeParts table = table(1);
        TableMasks first = ask(1, table).orElseThrow();
        TableMasks second = ask(2, table).orElseThrow();
        cache.forget(new UUID(0, 1));

        assertThat(memory.takenBytes()).isEqualTo(second.sizeBytes());
        assertThat(ask(2, table)).containsSame(second);
        assertThat(ask(1, table).orElseThrow()).isNotSameAs(first);
    }
}
