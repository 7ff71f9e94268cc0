package io.millrace.ingest.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.memory.ManualTicker;
import io.millrace.values.allowance.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IngestBudgetTest {
    private final ManualTicker ticker = new ManualTicker();
    private final MemoryBudget statements = new MemoryBudget(800);
    private final IngestBudget budget = new IngestBudget(300, 600, statements, ticker);
    private final List<String> woken = new ArrayList<>();
    private final IngestBudget.Account a = budget.newAccount(() -> woken.add("a"));
    private final IngestBudget.Account b = budget.newAccount(() -> woken.add("b"));
    private final IngestBudget.Account c = budget.newAccount(() -> woken.add("c"));

    @Test
    void onlyWhatIsAboveTheFloorIsTakenFromStatements() {
        assertThat(a.tryGrow(300)).isTrue();
        assertThat(statements.takenBytes()).isZero();
        assertThat(a.tryGrow(600)).isTrue();
        assertThat(statements.takenBytes()).isEqualTo(300);
        assertThat(a.tryGrow(601)).isFalse();
        a.clear();
        assertThat(statements.takenBytes()).isZero();
    }

    @Test
    void statementsCannotTakeTheFloor() {
        statements.lend(800);
        assertThat(a.tryGrow(301)).isFalse();
        assertThat(a.tryGrow(300)).isTrue();
    }

    @Test
    void busyConsumersShareAndThoseThatTrickleDoNotCount() {
        assertThat(a.tryGrow(10)).isTrue();
        assertThat(b.shareBytes()).isEqualTo(600);
        assertThat(a.tryGrow(100)).isTrue();
        assertThat(b.tryGrow(301)).isFalse();
        assertThat(b.tryGrow(300)).isTrue();
    }

    @Test
    void theLineIsServedInOrderAndNobodyGrowsPastIt() {
        a.hold(550);
        assertThat(b.tryTurn(100)).isFalse();
        assertThat(c.tryTurn(10)).isFalse();
        assertThat(budget.newAccount(() -> {}).tryGrow(1)).isFalse();

        a.hold(400);
        assertThat(woken).containsExactly("b");
        assertThat(b.tryTurn(100)).isTrue();
        assertThat(woken).containsExactly("b", "c");
        assertThat(c.tryTurn(10)).isTrue();
        assertThat(budget.heldBytes()).isEqualTo(510);
    }

    @Test
    void theLargestGivesBackFirstAndTheOthersIfItDoesNot() throws Exception {
        a.hold(450);
        b.hold(120);
        assertThat(a.isAskedToGiveBack()).isFalse();
        assertThat(c.tryTurn(100)).isFalse();
        assertThat(a.isAskedToGiveBack()).isTrue();
        assertThat(b.isAskedToGiveBack()).isFalse();
        ticker.sleep(IngestBudget.TIMEOUT.dividedBy(2));
        assertThat(c.tryTurn(100)).isFalse();
        assertThat(b.isAskedToGiveBack()).isTrue();
    }

    @Test
    void whatNeedsMoreThanTheLimitRunsAlone() {
        a.hold(1);
        assertThat(b.tryTurn(700)).isFalse();
        a.hold(0);
        assertThat(b.tryTurn(700)).isTrue();
        assertThat(c.tryTurn(1)).isFalse();
    }

    @Test
    void besideAStuckHolderOneAtATimeExceedsTheLimit() throws Exception {
        a.hold(600);
        assertThat(b.tryTurn(100)).isFalse();
        assertThat(c.tryTurn(100)).isFalse();
        ticker.sleep(IngestBudget.TIMEOUT);
        assertThat(b.tryTurn(100)).isTrue();
        assertThat(c.tryTurn(100)).isFalse();
        b.hold(0);
        assertThat(c.tryTurn(100)).isTrue();
    }

    @Test
    void aWaiterThatHangsLosesItsPlace() throws Exception {
        a.hold(550);
        assertThat(b.tryTurn(100)).isFalse();
        a.hold(0);
        assertThat(c.tryTurn(100)).isFalse();
        ticker.sleep(IngestBudget.SILENCE.plusSeconds(1));
        assertThat(c.tryTurn(100)).isTrue();
        assertThat(a.tryGrow(100)).isTrue();
    }

    @Test
    void aConsumerThatEndsLeavesTheLine() {
        a.hold(550);
        assertThat(b.tryTurn(100)).isFalse();
        b.clear();
        assertThat(c.tryTurn(50)).isTrue();
    }

    @Test
    void nobodyWaitsWhileHolding() {
        a.hold(1);
        assertThatThrownBy(() -> a.tryTurn(100)).isInstanceOf(IllegalStateException.class);
    }
}
