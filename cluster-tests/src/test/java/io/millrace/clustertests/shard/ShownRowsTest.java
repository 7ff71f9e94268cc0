package io.millrace.clustertests.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.oracle.ChangeHistory.Offsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShownRowsTest {
    private final ShownRows shown = new ShownRows();

    @Test
    void everyNodeOwesWhatAnyHasShown() {
        shown.add("a", "t", List.of(new Offsets(1, 3, 3, 5, 0)));
        shown.add("a", "t", List.of(new Offsets(1, 2, 2, 2, 0)));
        assertThat(shown.floor("b", "u", false)).containsExactly(0L, 5L, 0L, 0L, 0L, 0L);
    }

    @Test
    void inTheOlderReleaseANodeOwesWhatItHasShownWithoutAHole() {
        shown.add("a", "t", List.of(new Offsets(0, 4, 4, 4, 0), new Offsets(1, 3, 3, 5, 0)));
        assertThat(shown.floor("a", "t", true)).containsExactly(4L, 0L, 0L, 0L, 0L, 0L);
        assertThat(shown.floor("b", "t", true)).isEqualTo(ShownRows.NO_FLOOR);
        assertThat(shown.floor("a", "u", true)).isEqualTo(ShownRows.NO_FLOOR);
    }
}
