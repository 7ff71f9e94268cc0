package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Commits what the part repair has decided about a missing part. For any thread. Throws as {@link TableMerges} does, and
 * {@link SourcesGoneException} if the part has left the part set.
 */
public final class RepairCommits {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Function<Duration, MergePublisher> publishers;
    private final MergeRunner runner;

    RepairCommits(Function<Duration, MergePublisher> publishers, MergeRunner runner) {
        this.publishers = publishers;
        this.runner = runner;
    }

    /** Applies all that was committed before this call. */
    public void sync() {
        publishers.apply(TIMEOUT).sync();
    }

    /** Replaces the part with a prepared one, and takes ownership of that one whatever happens. Works while merges are stopped. */
    public void replace(PartFact missing, PartFact prepared) {
        publishers.apply(TIMEOUT)
                .replace("rebuild-" + prepared.partId(), List.of(missing), Optional.of(prepared),
                        new MergePublisher.Effect(false, MergePublisher.changeByRepair(missing, Optional.of(prepared)),
                                false),
                        () -> {});
    }

    /**
     * Replaces the part with the merge of its ancestors.
     *
     * @param pieces in block order; the caller holds a reference to each
     * @param check  throws to refuse the result
     */
    public void merge(PartFact missing, List<VisiblePart> pieces, Allowance allowance, Consumer<PartFact> check) {
        runner.repair(missing, pieces, allowance, check);
    }

    /**
     * @param lost         the missing part, or one that was merged into it
     * @param confirmation as {@link MergeRecipe#confirm}
     */
    public void declareLost(PartFact missing, PartId lost, String reason, Runnable confirmation) {
        publishers.apply(TIMEOUT).declareLost(missing, lost, reason, confirmation);
    }
}
