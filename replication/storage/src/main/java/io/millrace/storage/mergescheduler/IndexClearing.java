package io.millrace.storage.mergescheduler;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One CLEAR INDEX or CLEAR PROJECTION, on the statement's thread. Each part keeps those others that it has. */
record IndexClearing(MergeContext context, TableMerges merges, PartIndex index, Set<String> indexNames,
        Set<String> projectionNames,
        Allowance allowance) {

    private static final Duration POLL = Duration.ofMillis(50);

    void run(Optional<String> only, Duration maxWait) {
        long lastBlock = merges.sync(maxWait);
        for (String partition : only.map(List::of).orElseGet(index::partitions)) {
            Deadline deadline = context.deadline(maxWait);
            long nextBlock = 0;
            for (PartFact part = next(partition, 0, lastBlock); part != null; part = next(partition, nextBlock,
                    lastBlock)) {
                allowance.checkRunning();
                if (clear(part.partId())) {
                    nextBlock = part.maxBlock() + 1;
                    deadline = context.deadline(maxWait);
                } else if (deadline.isPassed()) {
                    throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                            "Cannot clear "
                                    + (indexNames.isEmpty() ? "projection " + projectionNames : "index " + indexNames)
                                    + " within "
                                    + maxWait.toSeconds() + " s: part " + part.name() + " is being merged or fetched");
                } else {
                    context.sleep(POLL);
                }
            }
        }
        merges.sync(maxWait); // fails if the table was closed, and so only looked empty
    }

    private @Nullable PartFact next(String partition, long fromBlock, long lastBlock) {
        return index.between(partition, 0, lastBlock + 1)
                .stream()
                .map(PartRecord::fact)
                .filter(part -> part.maxBlock() >= fromBlock)
                .findFirst()
                .orElse(null);
    }

    /** False if that is not possible now. */
    private boolean clear(PartId part) {
        IndexDirectory stored;
        try (PartSnapshot held = index.snapshotOf(List.of(part)).orElse(null)) {
            if (held == null) {
                return false;
            }
            stored = held.parts().getFirst().stored().readIndexes();
        }
        MergeRecipe recipe = merges.recipe();
        TableLayout all = recipe.layout();
        TableLayout present = all
                .withIndexes(all.indexes().stream().filter(each -> stored.find(each).isPresent()).toList())
                .withProjections(all.projections().stream().filter(each -> stored.find(each).isPresent()).toList());
        TableLayout kept = present
                .withIndexes(present.indexes().stream().filter(each -> !indexNames.contains(each.name())).toList())
                .withProjections(
                        present.projections().stream().filter(each -> !projectionNames.contains(each.name())).toList());
        return kept.equals(present) || merges.rewrite(part, recipe.withLayout(kept), allowance);
    }
}
