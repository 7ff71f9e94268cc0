package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.fragment.FragmentWriter;
import io.millrace.sql.fragment.ShardBatch;
import io.millrace.sql.order.BatchOrder;
import io.millrace.sql.order.EvenBatches;
import io.millrace.sql.order.StreamMerge;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableSpread;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Sends a fragment to the shards, and gives their rows. */
final class ExchangeOperator implements Operator {
    private final ExchangeNode node;
    private final Run run;
    private final TableSpread.Answers answers;
    private final Supplier<@Nullable Batch> rows;
    private final @Nullable StreamMerge merge;
    /** The streams that have not ended, the one whose turn it is first. */
    private final Deque<Integer> open = new ArrayDeque<>();
    private final long[] rowsBeforeLimit;

    /** Whether the client will see the rows before the limit is known only when it asks for the first batch. */
    static Operator open(ExchangeNode node, Run run) {
        return !isTop(node) ? new ExchangeOperator(node, run) : new Operator() {
            private @Nullable Operator started;

            @Override
            public @Nullable Batch next() {
                if (started == null) {
                    started = new ExchangeOperator(node, run);
                }
                return started.next();
            }

            @Override
            public void close() {
                if (started != null) {
                    started.close();
                }
            }
        };
    }

    private static boolean isTop(ExchangeNode node) {
        return node.isSorted() && node.fragment() instanceof LimitNode;
    }

    private ExchangeOperator(ExchangeNode node, Run run) {

        this.node = node;
        this.run = run;
        this.answers = ask(node, run.context());
        this.rowsBeforeLimit = new long[answers.count()];
        IntStream.range(0, answers.count()).forEach(open::add);
        if (node.isSorted()) {
            this.merge = new StreamMerge(new BatchOrder(node.order()), answers.count(), this::nextOf, run.allowance());
            this.rows = new EvenBatches(merge::next)::next;
        } else {
            // Groups are merged in a fixed order, so that sums of floats repeat. Their shards have read all before they answer.
            boolean isInTurn = node.fragment().steps().anyMatch(AggregateNode.class::isInstance);
            this.merge = null;
            this.rows = () -> nextOfAny(isInTurn);
        }
    }

    private static TableSpread.Answers ask(ExchangeNode node, QueryContext context) {
        context.usage().runShardChecks();
        TableSpread.Answers opened = node.spread()
                .open(FragmentWriter.write(node.fragment(), context.showsRowsBeforeLimit()), node.decidingScan(),
                        context);
        try {
            context.usage().runShardChecks();
            return opened;
        } catch (RuntimeException | Error e) {
            opened.close();
            throw e;
        }
    }

    @Override
    public @Nullable Batch next() {
        run.allowance().nextBatch();
        return rows.get();
    }

    private @Nullable Batch nextOfAny(boolean isInTurn) {
        while (!open.isEmpty()) {
            Integer stream = isInTurn ? open.getFirst() : Integer.valueOf(answers.awaitAny());
            open.remove(stream);
            Batch batch = nextOf(stream);
            if (batch != null) {
                open.add(stream);
                return batch;
            }
        }
        return null;
    }

    private @Nullable Batch nextOf(int stream) {
        ShardBatch batch = ShardBatch.read(() -> answers.next(stream), node.layout());
        if (batch == null) {
            return null;
        }
        if (isTop(node)) {
            rowsBeforeLimit[stream] = batch.rowsBeforeLimit();
            run.countBeforeLimit(LongStream.of(rowsBeforeLimit).sum());
        }
        return batch.rows();
    }

    @Override
    public void close() {
        try (StreamMerge _ = merge) {
            answers.close();
        }
    }
}
