package io.millrace.database.table.insert;

import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.database.table.distributed.ShardChoice;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.sql.execution.CompiledView;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes old rows, which a table or topic has already, through a materialized view or into a hidden table. This is the one way by which a
 * job (POPULATE, REBUILD, REPROCESS) writes rows. The caller commits each batch together with its own progress, so the rows need no block
 * hashes to be stored only once. Thread-safe.
 *
 * @param name the job's id. A table that is marked as written only by this job keeps that mark, which any other writer would clear
 * @param plan comes from {@link InsertPlanner#planHistory} or {@link InsertPlanner#planCopy}
 * @param redirects by the id of a table, where its rows go instead. If there are any redirects, no other table gets rows
 */
public record HistoryWriter(String name, InsertPlan plan, Map<UUID, Redirect> redirects, ShardWrites shards,
        QueryContext profile) {
    /**
     * How many rows and bytes one batch of a job gives to the target of the job's view, or to the job's hidden tables. Rows that further
     * views make of them do not count.
     */
    public record Written(long rowCount, long sizeBytes) {}

    /**
     * Sends the rows for a table into a hidden table instead.
     *
     * @param partitions the rows of other table partitions are left out; empty for all
     */
    public record Redirect(TableEngine hidden, Set<String> partitions) {
        boolean replaces(String partition) {
            return partitions.isEmpty() || partitions.contains(partition);
        }

        /** Returns only the rows that the hidden table takes. The result is empty if there are no such rows. */
        Optional<InsertPlan.Routed> replaced(InsertPlan.Routed rows) {
            return partitions.isEmpty() ? Optional.of(rows) : rows.in(partitions);
        }
    }

    public List<String> sourceColumns() {
        return List.copyOf(plan.columnsOfViews());
    }

    /**
     * Whether all views aggregate, so that {@link #prepare} is faster with a batch in the small blocks in which it was read. Otherwise the
     * caller joins them into one block.
     */
    public boolean takesPieces() {
        return plan.views().stream().allMatch(view -> view.program().takesPieces());
    }

    /** Whether an error was caused by a value in the rows, so that the same rows would fail again. */
    public static boolean isOfValue(UserException e) {
        return ViewFailure.isOfValue(e);
    }

    /**
     * The parts of one batch of a job, which are written to disk but not committed yet. The object may be handed from one thread to
     * another.
     */
    public static final class Prepared implements AutoCloseable {
        private final PreparedWrites writes;
        private final Written written;

        private Prepared(PreparedWrites writes, Written written) {
            this.writes = writes;
            this.written = written;
        }

        public Written written() {
            return written;
        }

        /**
         * Tries to commit the batch once.
         *
         * @param progress gives the operations that record the caller's progress in the same transaction. They must fail if the rows are
         *     committed already. A batch without parts has no transaction, so they are not run then
         * @throws RetriableException the batch is not committed, or has not reached its quorum
         * @throws UnknownOutcomeException the batch may be committed
         */
        public void commit(CommitGuard progress) {
            writes.alsoGuardBy(progress);
            var _ = writes.commit(List.of());
            writes.awaitCopies();
        }

        @Override
        public void close() {
            writes.close();
        }
    }

    /**
     * Runs the views over one batch of rows, given as one or more consecutive blocks, and writes the resulting parts without committing
     * them.
     */
    public Prepared prepare(List<Block> pieces) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        ThreadPool pool = shards.storage().context().store().pool();
        Supplier<List<Block>> pass = () -> {
            try (RedirectedOwnRows redirected = new RedirectedOwnRows(redirects)) {
                shards.route(plan, ShardChoice.BY_KEY_OR_OWN)
                        .withOwnRows(redirects.isEmpty() ? OwnRows.NEW : redirected)
                        .passPieces(pieces, each -> redirected(each).ifPresent(routed::add));
            }
            return pieces;
        };
        var _ = pool.threadCount() == 0 ? pass.get() : CompiledView.sharing(pool::map, pass);
        List<Block> own = routed.stream()
                .filter(each -> each.viewCount() == 1 || !redirects.isEmpty())
                .map(InsertPlan.Routed::block)
                .toList();
        Written written = new Written(own.stream().mapToLong(Block::rowCount).sum(),
                own.stream().mapToLong(Block::sizeBytes).sum());
        // There is no limit on table partitions, because the caller makes its batches smaller if a transaction is too large.
        PreparedWrites.Rules rules = new PreparedWrites.Rules(0,
                profile.settings().get(QuerySettings.OPTIMIZE_ON_INSERT),
                () -> InsertLimits.of(profile.settings()), Stream::empty, name, Set.of());
        return new Prepared(new PreparedWrites(shards.storage().context().newUuid().toString(), routed, List.of(),
                (_, _) -> Optional.empty(), rules, shards), written);
    }

    private Optional<InsertPlan.Routed> redirected(InsertPlan.Routed rows) {
        if (redirects.isEmpty()) {
            return Optional.of(rows);
        }
        return Optional.ofNullable(redirects.get(rows.table().entry().uuid()))
                .flatMap(to -> to.replaced(rows).map(kept -> kept.into(to.hidden())));
    }
}
