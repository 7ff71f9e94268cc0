package io.millrace.database.table.mask;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.PartId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bits of one part's mask, and the translation between the numbers of stored rows and of shown rows. */
final class PartMaskTest {
    private static final int GRANULE = FakeParts.GRANULE;
    private static final PartId FIRST = new PartId(1, 1);
    private static final PartId SECOND = new PartId(1, 2);

    private final PartMask none = PartMask.none(new FakeParts(true).insert(FakeParts.keys(0, 2 * GRANULE, 0)));

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.02, 0.5, 0.995})
    void storedRowsAndShownRowsTranslateIntoEachOther(double hiddenShare) {
        Random random = new Random(1);
        PartMask.Builder builder = new PartMask.Builder(none);
        List<Integer> shown = new ArrayList<>();
        for (int row = 0; row < GRANULE; row++) {
            if (row == 63 || row == 64 || random.nextDouble() < hiddenShare) {
                builder.delete(GRANULE + row);
            } else {
                shown.add(row);
            }
        }
        PartMask mask = builder.build();
        int[] places = IntStream.range(0, shown.size()).filter(_ -> random.nextInt(8) == 0).toArray();
        int[] rows = Arrays.stream(places).map(shown::get).toArray();

        assertThat(mask.hiddenCount(0)).isZero();
        assertThat(mask.hiddenCount(1)).isEqualTo(GRANULE - shown.size());
        assertThat(Arrays.stream(mask.shownRows(1, shown.size())).boxed().toList()).isEqualTo(shown);
        assertThat(mask.storedRows(1, places)).isNotEmpty().isEqualTo(rows);
        assertThat(mask.placesAmongShown(1, rows)).isEqualTo(places);
        assertThat(mask.placesAmongShown(1, IntStream.range(0, GRANULE).toArray()))
                .isEqualTo(IntStream.range(0, shown.size()).toArray());
    }

    @Test
    void aNewMaskLeavesTheOneThatRunningQueriesUseUnchanged() {
        PartMask.Builder first = new PartMask.Builder(none);
        first.replace(1, FIRST);
        PartMask inUse = first.build();

        PartMask.Builder second = new PartMask.Builder(inUse);
        second.forget(FIRST::equals);
        second.replace(2, SECOND);

        assertThat(second.build().shownRows(0, 3)).containsExactly(0, 1, 3);
        assertThat(inUse.shownRows(0, 3)).containsExactly(0, 2, 3);
        assertThat(inUse.dependsOn(FIRST::equals)).isTrue();
        assertThat(none.hiddenCount(0)).isZero();
    }

    @Test
    void aDeletedRowStaysHiddenWhenThePartThatAlsoReplacedItIsGone() {
        PartMask.Builder first = new PartMask.Builder(none);
        first.delete(0);
        first.replace(0, FIRST);
        first.replace(1, FIRST);
        first.replace(2, SECOND);

        PartMask.Builder second = new PartMask.Builder(first.build());
        second.forget(FIRST::equals);

        assertThat(second.hidesAllAgain()).isFalse();
        assertThat(second.build().shownRows(0, 2)).containsExactly(1, 3);
        second.replace(1, new PartId(1, 3));
        assertThat(second.hidesAllAgain()).isTrue();
        assertThat(second.build().dependsOn(FIRST::equals)).isFalse();
    }

    @Test
    void onlyGranulesWithHiddenRowsTakeMemoryForTheirBits() {
        PartMask.Builder builder = new PartMask.Builder(none);
        builder.delete(5);

        assertThat(none.sizeBytes()).isLessThan(GRANULE / Byte.SIZE);
        assertThat(builder.build().sizeBytes() - none.sizeBytes()).isBetween(GRANULE / 8L, GRANULE / 4L);
    }
}
