package io.millrace.clustertests.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.backup.BackupCells;
import io.millrace.clustertests.cold.ColdCells;
import io.millrace.clustertests.shard.JobCells;
import io.millrace.clustertests.shard.RepeatCells;
import io.millrace.clustertests.shard.ShardCells;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RecordClaimsTest {
    private static final String RECORD = """
            <!-- cells: written by the commands -->
            | cell | runs | faults | records | violations | date | commit |
            |---|---|---|---|---|---|---|
            | K1 | 3 | 3 | 100 | 1 | 2026-11-20 | 72da3cb |
            <!-- end of cells -->

            ## Violations

            - **K1** (1): a bug.
            """;
    private static final String NOT_PASSED = "## Cells that have not passed yet\n`K1.c`";

    private static List<String> contradictions(String text, String... names) {
        return RecordClaims.contradictions(text, List.of(names));
    }

    @Test
    void theRecordAgreesWithItsTotalsAndWithTheCells() throws IOException {
        List<String> names = Stream
                .of(Cells.all().stream().map(Cell::name).toList(), ShardCells.names(), BackupCells.names(),
                        ColdCells.names(), JobCells.names(), RepeatCells.names())
                .flatMap(List::stream)
                .toList();

        assertThat(RecordClaims.contradictions(RecordFile.ofSourceTree().text(), names)).isEmpty();
    }

    @Test
    void aCellWithoutARowIsFound() {
        assertThat(contradictions(RECORD, "K1", "M1")).singleElement().asString().endsWith("--only M1");
    }

    @Test
    void aRowWithoutACellIsFound() {
        assertThat(contradictions(RECORD)).containsExactly("no cell is named K1; remove its row");
    }

    @Test
    void eachStepNeedsARunThatPassedUnlessItIsListed() {
        assertThat(contradictions(RECORD, "K1.a", "K1.b")).isEmpty();
        assertThat(contradictions(RECORD, "K1.a", "K1.b", "K1.c")).singleElement().asString().contains("3 steps and 2");
        assertThat(contradictions(RECORD + NOT_PASSED, "K1.a", "K1.b", "K1.c")).isEmpty();
    }

    @Test
    void theListOfOpenCellsAgreesWithTheTotalsAndTheSummary() {
        assertThat(contradictions(RECORD + NOT_PASSED, "K1.c")).singleElement().asString().startsWith("K1 has passed");
        assertThat(contradictions("Every cell has passed.\n" + RECORD + NOT_PASSED, "K1.a", "K1.b", "K1.c"))
                .singleElement()
                .asString()
                .contains("untrue");
    }

    @Test
    void everyViolationIsExplainedAndNoOther() {
        assertThat(contradictions(RECORD.replace("**K1**", "**K2**"), "K1")).containsExactly(
                "K1 has 1 violations, and the section Violations explains 0",
                "K2 has 0 violations, and the section Violations explains 1");
    }

    @Test
    void aRowCountsOnlyTheRunsOfTheCommitThatItNames() {
        RecordFile.Row old = RecordFile.Row.parse("| K1 | 3 | 4 | 100 | 1 | 2026-11-20 | 72da3cb |");
        RecordFile.Row later = RecordFile.Row.parse("| K1 | 1 | 1 | 50 | 0 | 2026-11-21 | 5eac6d0 |");

        assertThat(old.plus(old).line()).isEqualTo("| K1 | 6 | 8 | 200 | 2 | 2026-11-20 | 72da3cb |");
        assertThat(old.plus(later)).isEqualTo(later);
    }
}
