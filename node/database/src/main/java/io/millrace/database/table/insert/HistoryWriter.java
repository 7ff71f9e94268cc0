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
 * Writes stored rows through a view, or into a shadow, for a job. Any thread.
 *
 * @param plan      see {@link InsertPlanner#planHistory} and {@link InsertPlanner#planCopy}
 * @param redirects by table. If there are any, no other table gets rows
 */
public record HistoryWriter(String job, InsertPlan plan, Map<UUID, Redirect> redirects, ShardWrites shards,
        QueryContext profile) {
    /** What a commit gives the view's own target, or the shadows. */
    public record Written(long rowCount, long sizeBytes) {}

    /**
     * The rows for a table go into its shadow instead.
     *
     * @param partitions rows of other table partitions are left out; empty for all
     */
    public record Redirect(TableEngine shadow, Set<String> partitions) {
        boolean replaces(String partition) {
            return partitions.isEmpty() || partitions.contains(partition);
        }

        /** Those of the rows that the shadow takes; empty if there are none. */
        Optional<InsertPlan.Routed> replaced(InsertPlan.Routed rows) {
            return partitions.isEmpty() ? Optional.of(rows) : rows.in(partitions);
        }
    }

    public List<String> sourceColumns() {
        return List.copyOf(plan.columnsOfViews());
    }

    /** Whether the views aggregate, and so are faster with the granules of a batch than with one joined block. */
    public boolean takesPieces() {
        return plan.views().stream().allMatch(view -> view.program().takesPieces());
    }

    /** Whether the same rows would fail again. */
    public static boolean isOfValue(UserException e) {
        return ViewFailure.isOfValue(e);
    }

    /** The parts of some rows, which no log names yet. It may be handed to another thread. */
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
         * Tries one commit.
         *
         * @param progress its operations are in the transaction, if there are parts. They must let the rows in only once
         * @throws RetriableException      not committed, or the rows have not reached their quorum
         * @throws UnknownOutcomeException perhaps committed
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

    /** Runs the views over the block that these pieces make together, and writes the parts. */
    public Prepared prepare(List<Block> pieces) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        ThreadPool pool = shards.storage().context().store().pool();
        Supplier<List<Block>> pass = () -> {
            try (ReprocessedOwnRows reprocessed = new ReprocessedOwnRows(redirects)) {
                shards.route(plan, ShardChoice.BY_KEY_OR_OWN)
                        .withOwnRows(redirects.isEmpty() ? OwnRows.NEW : reprocessed)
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
        // No limit of table partitions: a batch is cut smaller if its transaction is too large.
        PreparedWrites.Rules rules = new PreparedWrites.Rules(0,
                profile.settings().get(QuerySettings.OPTIMIZE_ON_INSERT),
                () -> InsertLimits.of(profile.settings()), Stream::empty, job);
        return new Prepared(new PreparedWrites(shards.storage().context().newUuid().toString(), routed, List.of(),
                (_, _) -> Optional.empty(), rules, shards), written);
    }

    private Optional<InsertPlan.Routed> redirected(InsertPlan.Routed rows) {
        if (redirects.isEmpty()) {
            return Optional.of(rows);
        }
        return Optional.ofNullable(redirects.get(rows.table().entry().uuid()))
                .flatMap(to -> to.replaced(rows).map(kept -> kept.into(to.shadow())));
    }
}
