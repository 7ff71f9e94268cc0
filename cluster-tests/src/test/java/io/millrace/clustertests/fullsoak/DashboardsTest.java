package io.millrace.clustertests.fullsoak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.fullsoak.Dashboards.Lane;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DashboardsTest {
    private static final List<Long> FLOOR = List.of(3L, 2L);

    @Test
    void anAnswerHasEachClickBelowTheFloorOnce() {
        Lane first = new Lane(0, 3, 0, 5);
        assertThat(Dashboards.judge(List.of(first, new Lane(1, 2, 0, 2)), FLOOR)).isEmpty();
        assertThat(Dashboards.judge(List.of(first, new Lane(1, 1, 0, 2)), FLOOR)).get().asString().contains("lacks");
        assertThat(Dashboards.judge(List.of(first), FLOOR)).get().asString().contains("lacks");
        assertThat(Dashboards.judge(List.of(first, new Lane(1, 2, 1, 4)), FLOOR)).get().asString().contains("twice");
    }

    @Test
    void anAnswerWithANoticeMayLackClicksButNotDoubleThem() {
        assertThat(Dashboards.judge(List.of(new Lane(1, 1, 0, 2)), List.of())).isEmpty();
        assertThat(Dashboards.judge(List.of(new Lane(1, 1, 1, 2)), List.of())).isPresent();
    }
}
