package io.millrace.jmh.stage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.part.PartLayout;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs benchmarks in this process, each of them once and with small blocks: they work, and what they cost does not matter. */
final class RunOnce {
    /** Benchmarks that start other processes or use the network, as no unit test does. */
    static final String WITH_OTHERS = "[.](Broker|Commit|Fetch)Benchmark[.]";
    private static final String BLOCK_ROWS = Integer.toString(PartLayout.GRANULE_ROWS + 100);

    static {
        // Tests may run beside somebody's benchmark.
        System.setProperty("jmh.ignoreLock", "true");
    }

    private RunOnce() {}

    static void run(ChainedOptionsBuilder benchmarks) throws RunnerException {
        System.setProperty(Stages.BLOCK_ROWS_PROPERTY, BLOCK_ROWS);
        try {
            assertThat(new Runner(benchmarks.mode(Mode.SingleShotTime)
                    .forks(0)
                    .warmupIterations(0)
                    .measurementIterations(1)
                    .shouldFailOnError(true)
                    .verbosity(VerboseMode.SILENT)
                    .build()).run()).isNotEmpty();
        } finally {
            System.clearProperty(Stages.BLOCK_ROWS_PROPERTY);
        }
    }
}
