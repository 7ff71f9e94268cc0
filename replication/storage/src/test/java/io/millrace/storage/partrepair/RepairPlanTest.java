package io.millrace.storage.partrepair;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Part {@code b} was dropped before {@code a}, {@code c} and {@code d} were merged. */
final class RepairPlanTest {
    private final PartRecord a = part(1, 1);
    private final PartRecord b = part(2, 2);
    private final PartRecord c = part(3, 3);
    private final PartRecord d = part(4, 4);
    private final PartRecord ac = part(1, 3).withLineage(a.lineage() + c.lineage());
    private final PartRecord missing = part(1, 4).withLineage(ac.lineage() + d.lineage());
    private final PartHistory history = new PartHistory();

    private static PartRecord part(int min, int max) {
        return new PartRecord(new UUID(1, 1),
                new PartFact(new PartId(min, max), "all", 1, 1, new ContentChecksum(0, 0), "", max - min, min, max, 0,
                        List.of()),
                PartState.STAND_IN, "", "r", 0);
    }

    private void logged(PartRecord part, PartRecord... sources) {
        history.add(new PartHistory.Step(part.fact(), Stream.of(sources).map(PartRecord::partId).toList(), 0));
    }

    private RepairPlan plan(PartRecord... onDisks) {
        return new RepairPlan(missing, history.copyFor(missing.partId()), List.of(onDisks));
    }

    @Test
    void theHistoryLeavesOutWhatWasDropped() {
        Stream.of(a, b, c, d).forEach(this::logged);
        logged(ac, a, c);
        logged(missing, ac, d);
        RepairPlan plan = plan(a, b, d);
        assertThat(plan.copies()).containsExactly(a.fact(), d.fact());
        assertThat(plan.gaps()).extracting(RepairPlan.Gap::part).containsExactly(c.partId());
        assertThat(plan.doubtful()).isEmpty();
    }

    @Test
    void withoutHistoryTheWidestCopiesAreTakenIfTheirLineageFits() {
        RepairPlan plan = plan(a, b, ac, d);
        assertThat(plan.copies()).containsExactly(ac.fact(), d.fact());
        assertThat(plan.gaps()).isEmpty();
    }

    @Test
    void withoutHistoryOtherCopiesAreNeitherUsedNorGivenUp() {
        RepairPlan plan = plan(a, b, d);
        assertThat(plan.copies()).isEmpty();
        assertThat(plan.doubtful()).hasSize(3);
    }

    @Test
    void theLineageContinuesAShortHistory() {
        logged(d);
        logged(missing, ac, d);
        RepairPlan plan = plan(a, c);
        assertThat(plan.copies()).containsExactly(a.fact(), c.fact());
        assertThat(plan.gaps()).extracting(RepairPlan.Gap::part).containsExactly(d.partId());
    }
}
