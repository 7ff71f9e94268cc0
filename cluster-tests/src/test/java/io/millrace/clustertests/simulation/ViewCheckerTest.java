package io.millrace.clustertests.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.clustertests.simulation.ViewSources.Cut;
import io.millrace.clustertests.simulation.ViewSources.Order;
import io.millrace.clustertests.simulation.Violation.Kind;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** In the first step, account 0 has an order of customer 0 and one of customer 1. In the second, 5 move from one order to the other. */
final class ViewCheckerTest {
    private final ViewSources sources = new ViewSources();
    private final ViewChecker checker = new ViewChecker(sources);

    ViewCheckerTest() {
        sources.accounts.getFirst().add(List.of(new Order(0, 0, 0, 10, 1), new Order(0, 1, 1, 20, 0)));
        sources.accounts.getFirst().add(List.of(new Order(0, 0, 0, 15, 2), new Order(0, 1, 1, 15, 0)));
        sources.countries.getFirst().add(3L);
    }

    @Test
    void anOldAnswerIsLegalUntilANewerOneWasShown() {
        List<List<Long>> old = List.of(List.of(0L, 2L, 30L, 20L, 1L));
        List<List<Long>> last = List.of(List.of(0L, 1L, 15L, 15L, 0L), List.of(3L, 1L, 15L, 15L, 2L));

        Cut floor = checker.requireLegal("n0", ModelView.REVENUE, last,
                checker.requireLegal("n0", ModelView.REVENUE, old, Cut.FIRST));

        assertThat(floor).isEqualTo(sources.sent());
        assertViolation(Kind.STALE_READ, () -> checker.requireLegal("n0", ModelView.REVENUE, old, floor));
    }

    @Test
    void halfARoundIsFound() {
        assertViolation(Kind.TORN_BLOCK, () -> checker.requireLegal("n0", ModelView.SPENDING,
                List.of(List.of(0L, 1L, 15L, 2L), List.of(1L, 1L, 20L, 0L)), Cut.FIRST));
    }

    @Test
    void aDifferenceThatIsAddedTwiceIsFound() {
        assertViolation(Kind.TORN_BLOCK, () -> checker.requireLegal("n0", ModelView.SPENDING,
                List.of(List.of(0L, 1L, 20L, 3L), List.of(1L, 1L, 10L, 0L)), Cut.FIRST));
    }

    @Test
    void aChangeThatIsSentTwiceIsFoundInOneVersionAndInTwo() {
        List<Long> first = List.of(0L, 1L, 10L, 1L, 7L, 0L);
        List<Long> second = List.of(1L, 1L, 20L, 0L, 7L, 0L);

        assertThat(checker.replay("n0", List.of(first, second))).hasSize(2);
        assertViolation(Kind.DUPLICATE, () -> checker.replay("n0", List.of(first, second, first)));
        assertViolation(Kind.DUPLICATE,
                () -> checker.replay("n0", List.of(first, second, List.of(0L, 1L, 10L, 1L, 8L, 0L))));
    }

    private static void assertViolation(Kind kind, ThrowingCallable check) {
        assertThatThrownBy(check).isInstanceOfSatisfying(Violation.class,
                violation -> assertThat(violation.kind()).isEqualTo(kind));
    }
}
