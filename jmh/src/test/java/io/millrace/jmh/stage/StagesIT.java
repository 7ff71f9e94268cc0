package io.millrace.jmh.stage;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/** With a real ZooKeeper and a real broker. */
@Tag("slow")
final class StagesIT {
    @Test
    void everyBenchmarkThatNeedsOthersRuns() throws RunnerException {
        RunOnce.run(new OptionsBuilder().include(RunOnce.WITH_OTHERS).param("events", "github"));
    }
}
