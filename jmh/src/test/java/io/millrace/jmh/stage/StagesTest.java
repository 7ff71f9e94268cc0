package io.millrace.jmh.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.jmh.workload.Workload;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.TableScan;
import io.millrace.values.type.Block;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;

final class StagesTest {
    private static final int ROWS = PartLayout.GRANULE_ROWS + 100;

    @ParameterizedTest
    @EnumSource(Workload.class)
    void everyMessageBecomesARowThatCanBeReadBack(Workload workload) {
        Stages stages = new Stages(workload, ROWS);
        try (ScratchStore store = new ScratchStore(stages)) {
            for (Block block : stages.decodeAll()) {
                assertThat(block.rowCount()).isEqualTo(ROWS);
                store.publish(store.prepare(block));
            }
            store.prepare(stages.decode());
            store.discard();
            try (PartSnapshot snapshot = store.table().snapshot()) {
                assertThat(snapshot.parts()).hasSize(4);
                TableScan scan = snapshot.scan(new ReadRequest(stages.layout().columns()));
                long rows = 0;
                for (Block block = scan.next(); block != null; block = scan.next()) {
                    rows += block.rowCount();
                }
                assertThat(rows).isEqualTo(4L * ROWS);
            }
        }
    }

    @Test
    void theEventsHaveTheSizesThatTheFiguresAreQuotedFor() {
        assertThat(new Stages(Workload.GITHUB, 2000).messageBytes()).isBetween(600.0, 700.0);
        assertThat(new Stages(Workload.USER, 2000).messageBytes()).isBetween(70.0, 85.0);
    }

    @Test
    @Tag("slow")
    void everyBenchmarkRuns() throws RunnerException {
        RunOnce.run(new OptionsBuilder().include(Stages.class.getPackageName()).exclude(RunOnce.WITH_OTHERS));
    }
}
