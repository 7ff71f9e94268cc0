package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartFact;
import java.time.Duration;
import java.util.Optional;

/**
 * How a merge ended.
 *
 * @param result empty if the merge failed or left no row
 */
public record FinishedMerge(RunningMerge merge, Duration duration, Optional<PartFact> result,
        Optional<RuntimeException> failure) {}
