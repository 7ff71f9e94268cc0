package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.RowRange;
import io.millrace.sql.join.BatchReader;
import io.millrace.sql.join.BuildSide;
import io.millrace.sql.join.JoinShape;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.Workers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs a {@link JoinNode}. Owned by the thread that runs the query. */
final class HashJoin implements Operator {
    private final JoinShape shape;
    private final Run run;
    private final boolean maySpill;
    private RowRanges stream;
    private @Nullable RowRanges heldRanges;
    private @Nullable BatchReader heldBatches;
    private @Nullable BuildSide held;
    private Workers.@Nullable Results<Batch> rows;

    /** @param maySpill false for a join that is {@link #restarted} */
    HashJoin(JoinNode node, Run run, boolean maySpill) {
        this.shape = new JoinShape(node, run.context().serverZone());
        this.run = run;
        this.maySpill = maySpill;
        this.stream = RowRanges.open(shape.stream().plan(), run);
    }

    private BuildSide held() {
        if (held == null) {
            QueryContext context = run.context();
            Optional<Object> key = context.subplans()
                    .flatMap(_ -> SubplanKey.of(shape.held().plan(), shape.buildTerms(), context));
            held = new BuildSide(shape, this::nextHeld, this::closeHeldInput, context);
            if (key.isPresent()) {
                held.loadOrReuse(maySpill, context.subplans().orElseThrow(), key.get());
            } else {
                held.load(maySpill);
            }
        }
        return held;
    }

    /** The held side is opened only when its rows are needed. */
    private @Nullable Batch nextHeld() {
        if (heldBatches == null) {
            heldRanges = RowRanges.open(shape.held().plan(), run);
            heldBatches = new BatchReader(heldRanges::next, run.context().workers());
        }
        return heldBatches.next();
    }

    @Override
    public @Nullable Batch next() {
        run.allowance().nextBatch();
        if (rows == null) {
            rows = held().join(stream::next);
        }
        return rows.next();
    }

    /** The same rows as ranges, which take ownership of this. Where the table allows it, the tasks of the stream also join. */
    RowRanges asRanges() {
        RowRanges pulled = new PulledRanges(this, run.context());
        return new RowRanges() {
            @Override
            public @Nullable RowRange next() {
                BuildSide side = held();
                if (!side.joinsBatchesAlone()) {
                    return pulled.next();
                }
                RowRange range = stream.next();
                return range == null ? null : range.through(side::joinAlone);
            }

            @Override
            public void close() {
                pulled.close();
            }
        };
    }

    /** After {@link #closeStream}: joins the stream anew with the rows that are held. Not for FULL and INNER_ANY, which mark them. */
    HashJoin restarted() {
        stream = RowRanges.open(shape.stream().plan(), run);
        return this;
    }

    void closeStream() {
        try (RowRanges _ = stream; Workers.Results<Batch> _ = rows) {
            rows = null;
        }
    }

    private void closeHeldInput() {
        try (RowRanges _ = heldRanges; BatchReader _ = heldBatches) {
            heldRanges = null;
            heldBatches = null;
        }
    }

    /** Gives the memory back. */
    void release() {
        try (BuildSide _ = held) {
            held = null;
            closeHeldInput();
        }
    }

    @Override
    public void close() {
        try {
            closeStream();
        } finally {
            release();
        }
    }
}
