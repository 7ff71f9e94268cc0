package io.millrace.database.table.insert;

import io.millrace.coordination.commit.BlockRecord;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.log.BlockHash;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.OutboxKind;
import io.millrace.storage.replica.InsertTarget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The writes of one block to outboxes, the tables that hold messages until they are delivered outside the cluster. The <i>source</i> of
 * such a write is the nearest table with parts that its rows came through. If the source skips a block as a duplicate, so does the outbox.
 * Not thread-safe; owned by the inserting thread.
 */
final class OutboxWrites {
    private record Write(Outbox outbox, InsertTarget target, Optional<String> sourcePath) {}

    private final List<Write> writes = new ArrayList<>();

    /**
     * Adds messages for one outbox, a table that holds them until they are sent to Kafka or a data lake, and returns them as a target of
     * the commit. They are deduplicated like the rows of the nearest table with parts that they came through.
     *
     * @param earlier the tables with parts that the block has reached so far, each named by the chain of views that leads to it, and with
     *     whether its rows have a block hash
     * @param hashes computes the block hash from such a chain of views and from whether the table deduplicates
     */
    InsertTarget add(Outbox outbox, Outbox.Admitted messages, InsertPlan.Routed routed, Map<String, Boolean> earlier,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes) {
        String path = routed.viewPath();
        Optional<String> source = earlier.keySet()
                .stream()
                .filter(each -> each.isEmpty() || path.startsWith(each + "/"))
                .max(Comparator.comparingInt(String::length));
        InsertTarget target = new InsertTarget(messages.replica(), messages.rows(), path, routed.viewVersion(),
                hashes.apply(path, source.map(earlier::get).orElse(false)));
        writes.add(new Write(outbox, target, source));
        return target;
    }

    /**
     * Returns the outgoing messages that the commit skipped as duplicates although the table that they came through took the rows again, as
     * it does after a TRUNCATE. The returned writes have no block hash, so that a second commit stores them.
     */
    OutboxWrites missed(Map<String, TargetResult> results) {
        OutboxWrites missed = new OutboxWrites();
        for (Write write : writes) {
            InsertTarget target = write.target();
            if (isDuplicate(results, target.viewPath())
                    && write.sourcePath().filter(path -> !isDuplicate(results, path)).isPresent()) {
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

    /**
     * Waits until the block's outgoing messages are delivered outside the cluster. Rows that a view writes to a data lake, such as an
     * Iceberg table, are not waited for: each INSERT would make a snapshot of its own, and would fail while the lake is unreachable.
     */
    void awaitSent(Map<String, TargetResult> results) {
        writes.stream()
                .filter(write -> write.outbox().kind() != OutboxKind.LAKE || write.target().viewPath().isEmpty())
                .forEach(write -> Optional.ofNullable(results.get(write.target().viewPath()))
                        .ifPresent(write.outbox()::awaitSent));
    }

    private static boolean isDuplicate(Map<String, TargetResult> results, String viewPath) {
        return results.get(viewPath) instanceof TargetResult.AlreadyThere there
                && BlockRecord.isWholeRepeat(there.droppedPartitions());
    }
}
