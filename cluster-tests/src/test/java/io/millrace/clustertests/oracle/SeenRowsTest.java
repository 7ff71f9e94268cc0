package io.millrace.clustertests.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeenRowsTest {
    private final SeenRows seen = new SeenRows(row -> row == 9);

    @Test
    void rowsMayArriveInAnyOrder() {
        assertThat(seen.accept(5, 1)).isEmpty();
        assertThat(seen.accept(1, 3, 5, 0)).isEmpty();
    }

    @Test
    void findsADuplicate() {
        assertThat(seen.accept(1, 2, 1)).contains("row 1 appears twice");
    }

    @Test
    void newRowsDoNotHideALoss() {
        assertThat(seen.accept(1, 2)).isEmpty();
        assertThat(seen.accept(1, 3, 4)).contains("row 2 is gone (1 in all)");
    }

    @Test
    void aDroppedRowMayGoButNotReturn() {
        assertThat(seen.accept(1, 9)).isEmpty();
        assertThat(seen.accept(1)).isEmpty();
        assertThat(seen.accept(1, 9)).contains("dropped row 9 is back");
    }
}
