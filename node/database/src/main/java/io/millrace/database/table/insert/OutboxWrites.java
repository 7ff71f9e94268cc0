package io.millrace.database.table.insert;

import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.log.BlockHash;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.storage.replica.InsertTarget;
import io.millrace.storage.replica.PreparedParts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The outboxes of one block. Messages follow the nearest table with parts that their rows came through, their <i>source</i>: if it drops
 * a repeated block, so does the outbox. Owned by the inserting thread.
 */
final class OutboxWrites {
    private record Write(Outbox outbox, InsertTarget target, Optional<String> sourcePath) {}

    private final List<Write> writes = new ArrayList<>();

    /**
     * @param earlier the targets so far, each after those that it depends on
     * @param hashes  by view path, and whether the table deduplicates
     */
    InsertTarget add(Outbox outbox, Outbox.Admitted messages, InsertPlan.Routed routed, List<InsertTarget> earlier,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes) {
        String path = routed.viewPath();
        Optional<InsertTarget> source = earlier.reversed()
                .stream()
                .filter(target -> target.viewPath().isEmpty() || path.startsWith(target.viewPath() + "/"))
                .findFirst();
        InsertTarget target = new InsertTarget(messages.replica(), messages.rows(), path, routed.viewVersion(),
                hashes.apply(path, source.flatMap(InsertTarget::hash).isPresent()));
        writes.add(new Write(outbox, target, source.map(InsertTarget::viewPath)));
        return target;
    }

    /** The messages that were left out as duplicates although their source takes the rows again, as after a TRUNCATE. */
    OutboxWrites missed(List<PreparedParts.Placed> placed) {
        OutboxWrites missed = new OutboxWrites();
        for (Write write : writes) {
            InsertTarget target = write.target();
            if (isDuplicate(placed, target.viewPath())
                    && write.sourcePath().filter(path -> !isDuplicate(placed, path)).isPresent()) {
                missed.writes.add(new Write(write.outbox(),
                        new InsertTarget(target.table(), target.rows(), target.viewPath(), target.viewVersion(),
                                Optional.empty()),
                        Optional.empty()));
            }
        }
        return missed;
    }

    void forgetRows() {
        writes.replaceAll(write -> new Write(write.outbox(), write.target().withoutRows(), write.sourcePath()));
    }

    List<InsertTarget> targets() {
        return writes.stream().map(Write::target).toList();
    }

    void awaitSent(List<PreparedParts.Placed> placed) {
        writes.forEach(write -> resultOf(placed, write.target().viewPath()).ifPresent(write.outbox()::awaitSent));
    }

    private static boolean isDuplicate(List<PreparedParts.Placed> placed, String viewPath) {
        return resultOf(placed, viewPath).orElse(null) instanceof TargetResult.AlreadyThere there
                && there.droppedPartitions().isEmpty();
    }

    private static Optional<TargetResult> resultOf(List<PreparedParts.Placed> placed, String viewPath) {
        return placed.stream()
                .filter(each -> each.viewPath().equals(viewPath))
                .map(PreparedParts.Placed::result)
                .findFirst();
    }
}
