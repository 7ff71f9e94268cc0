package io.millrace.database.table.mask;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.PartId;
import io.millrace.database.table.mask.FakeParts.Read;
import io.millrace.database.table.mask.FakeParts.Row;
import io.millrace.sql.access.Principal;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.VisiblePart;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which rows the masks hide as the parts of a table change, and which granules are read to find that out. */
final class GroupMasksTest {
    private static final int GRANULE = FakeParts.GRANULE;

    private final QueryContext context = QueryContext.builder(Principal.NODE).build();
    private FakeParts table = new FakeParts(true);
    private TableMasks masks = TableMasks.NONE;

    /** Derives the masks of the table's present parts from the last ones, and returns the shown rows of each part. */
    private List<List<Integer>> derive() {
        table.reads.clear();
        List<PartId> ids = table.parts.stream().map(VisiblePart::partId).toList();
        List<PartMask> made = GroupMasks.of(table, table.parts, masks, id -> !ids.contains(id), context, _ -> {});
        masks = new TableMasks(IntStream.range(0, ids.size()).boxed().collect(Collectors.toMap(ids::get, made::get)));
        return table.shownRows(masks);
    }

    private static Row row(long key, long version) {
        return new Row(key, version, false);
    }

    @Test
    void theHighestVersionWinsAndOfEqualOnesTheLaterRow() {
        table.insert(List.of(row(1, 9), row(2, 5), row(3, 5), row(3, 5)));
        table.insert(List.of(row(1, 8), row(2, 5)));

        assertThat(derive()).containsExactly(List.of(0, 3), List.of(1));
    }

    @Test
    void aPartThatArrivesLateLosesAgainstEqualVersionsAfterItInTheTable() {
        table.insert(List.of(row(1, 5), row(2, 5)));
        derive();
        table.parts.addFirst(table.newPart(0, List.of(row(1, 5), row(2, 6))));

        assertThat(derive()).containsExactly(List.of(1), List.of(0));
    }

    @Test
    void aDeleteMarkerHidesItselfAndOlderRowsButNoNewerOne() {
        table.insert(List.of(row(1, 1), row(2, 3)));
        table.insert(List.of(new Row(1, 2, true), new Row(2, 2, true)));

        assertThat(derive()).containsExactly(List.of(1), List.of());
    }

    @Test
    void whenTheNewestVersionIsDroppedOnlyTheNextOneComesBack() {
        for (int version = 1; version <= 3; version++) {
            table.insert(List.of(row(1, version)));
        }
        table.parts.addFirst(table.parts.removeLast()); // the first part now replaces the rows of both others
        derive();
        table.parts.removeFirst();

        assertThat(derive()).containsExactly(List.of(), List.of(0));
    }

    @Test
    void aKeyThatSpansSeveralGranulesIsFoundInEach() {
        table.insert(
                IntStream.range(0, 2 * GRANULE + 1).mapToObj(number -> row(7, number == GRANULE + 3 ? 2 : 1)).toList());
        assertThat(derive()).containsExactly(List.of(GRANULE + 3));

        table.insert(List.of(row(7, 2)));
        assertThat(derive()).containsExactly(List.of(), List.of(0));
    }

    @Test
    void aMergedPartIsReadOnlyWhereItMayHaveANewKey() {
        table.insert(FakeParts.keys(0, 4 * GRANULE, 5));
        VisiblePart large = table.merge(0, 1);
        derive();
        assertThat(table.reads).isEmpty();

        VisiblePart older = table.insert(List.of(row(2 * GRANULE + 1, 4)));
        assertThat(derive()).isEqualTo(table.expectedRows());
        assertThat(table.reads).containsExactly(new Read(older, 0, true), new Read(large, 2, true));

        // The granule's greatest version shows that the new row wins, so its versions need not be read.
        VisiblePart newer = table.insert(List.of(row(GRANULE + 1, 6)));
        assertThat(derive()).isEqualTo(table.expectedRows());
        assertThat(table.reads).containsExactly(new Read(newer, 0, true), new Read(large, 1, false));

        derive();
        assertThat(table.reads).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 12, 600", "false, 12, 600", "true, 20000, 20", "false, 20000, 20"})
    void masksDependOnlyOnThePartsWhateverChangesHaveMadeThem(boolean hasVersions, int keyCount, int steps) {
        table = new FakeParts(hasVersions);
        Random random = new Random(keyCount);
        for (int step = 0; step < steps; step++) {
            do {
                change(random, keyCount);
            } while (random.nextInt(3) == 0);
            assertThat(derive().equals(table.expectedRows())).as("the shown rows after step %d", step).isTrue();
        }
    }

    /** Inserts, merges or drops a part, or deletes some rows of one as a mutation does. */
    private void change(Random random, int keyCount) {
        int count = table.parts.size();
        int position = random.nextInt(Math.max(1, count));
        switch (count < 2 ? 0 : random.nextInt(7)) {
            case 0, 1, 2 -> table.parts.add(random.nextBoolean() ? count : position, table.newPart(0,
                    Stream.generate(() -> new Row(random.nextInt(keyCount), random.nextInt(4), random.nextInt(8) == 0))
                            .limit(1 + random.nextInt(keyCount))
                            .toList()));
            case 3, 4 -> table.merge(position, position + 1 + random.nextInt(count - position));
            case 5 -> table.parts.remove(position);
            default -> {
                VisiblePart old = table.parts.get(position);
                List<Row> rows = table.rowsOf(old);
                table.parts.set(position,
                        table.newPart(old.fact().level(), rows.subList(rows.size() / 2, rows.size())));
            }
        }
    }

    @Test
    void scansLeaveOutGranulesThatShowNoRow() {
        VisiblePart old = table.insert(FakeParts.keys(0, 2 * GRANULE + 2, 1));
        table.insert(FakeParts.keys(1, 2 * GRANULE + 1, 2));
        derive();
        GranulePruner pruner = masks.narrowing(GranulePruner.NONE);

        assertThat(pruner.granules(old)).containsExactly(0, 2);
        assertThat(pruner.mayMatch(old)).isTrue();
        assertThat(pruner.mayMatch(old, 0)).isTrue();
        assertThat(pruner.mayMatch(old, 1)).isFalse();
    }
}
