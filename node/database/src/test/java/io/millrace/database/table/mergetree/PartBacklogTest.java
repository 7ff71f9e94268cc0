package io.millrace.database.table.mergetree;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.ManualTicker;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PartBacklogTest {
    private final ManualTicker ticker = new ManualTicker();
    private boolean isClusterReady = true;
    private int questionCount;
    private final PartBacklog backlog = new PartBacklog(() -> { questionCount++; return isClusterReady; }, ticker);

    @Test
    void allPartsCountInATableThatGrewUpToItsLimit() {
        assertThat(backlog.observe(999, 1000)).isLessThan(1000);
        assertThat(questionCount).isZero();
        assertThat(backlog.observe(1002, 1000)).isEqualTo(1002);
        assertThat(backlog.observe(3000, 1000)).isEqualTo(3000);
    }

    @Test
    void partsFromBeforeAnUpgradeDoNotCount() {
        isClusterReady = false;
        assertThat(backlog.observe(1000, 1000)).isZero();
        assertThat(backlog.observe(29_000, 1000)).isZero();
        assertThat(questionCount).isOne();
        isClusterReady = true;
        ticker.advance(Duration.ofMinutes(1));
        assertThat(backlog.observe(30_000, 1000)).isZero();
        assertThat(backlog.observe(20_000, 1000)).isZero();
        assertThat(backlog.observe(23_000, 1000)).isEqualTo(3000);
        assertThat(backlog.observe(50, 1000)).isEqualTo(50);
        assertThat(backlog.observe(3000, 1000)).isEqualTo(3000);
    }
}
