package io.millrace.database.table.mergetree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PartBacklogTest {
    private final PartBacklog backlog = new PartBacklog();

    @Test
    void allPartsCountInATableThatGrewUpToItsLimit() {
        assertThat(backlog.observe(999, 1000, 1000)).isLessThan(1000);
        assertThat(backlog.observe(1002, 1000, 1000)).isEqualTo(1002);
        assertThat(backlog.observe(3000, 1000, 1000)).isEqualTo(3000);
    }

    @Test
    void partsFromBeforeAnUpgradeDoNotCount() {
        assertThat(backlog.observe(30_000, 1000, 1000)).isZero();
        assertThat(backlog.observe(20_000, 1000, 1000)).isZero();
        assertThat(backlog.observe(23_000, 1000, 1000)).isEqualTo(3000);
        assertThat(backlog.observe(50, 1000, 1000)).isEqualTo(50);
        assertThat(backlog.observe(3000, 1000, 1000)).isEqualTo(3000);
    }
}
