package io.millrace.sql.operator;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.table.SizeLimit;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/** The groups of one run of an {@link AggregateNode}. Owned by the thread that runs the query. */
final class Aggregation {
    private record Fed(List<Bound> arguments, Accumulator states) {}

    /** Of a call. Its states may be those of an earlier call. */
    private record Answer(Accumulator states, IntFunction<Column> result) {}

    private final AggregateNode node;
    private final Run run;
    private final KeyIndex index;
    private final List<Fed> fed = new ArrayList<>();
    private final List<Answer> answers = new ArrayList<>();
    private final SizeLimit limit;
    private boolean isFull; // rows of new groups are left out
    private long heldBytes;

    Aggregation(AggregateNode node, Run run) {
        this.node = node;
        this.run = run;
        this.index = new KeyIndex(node.keys().stream().map(Bound::type).toList());
        this.limit = SizeLimit.of(SizeLimit.Kind.GROUP_BY, run.context());
        Map<List<Bound>, List<Accumulator>> byArguments = new HashMap<>();
        for (AggregateCall call : node.calls()) {
            answers.add(answerOf(call, byArguments.computeIfAbsent(call.arguments(), _ -> new ArrayList<>())));
        }
    }

    /** @param alike the accumulators that get the same arguments */
    private Answer answerOf(AggregateCall call, List<Accumulator> alike) {
        Accumulator own = call.function().newAccumulator();
        for (Accumulator other : alike) {
            Optional<IntFunction<Column>> result = own.resultFrom(other);
            if (result.isPresent()) {
                return new Answer(other, result.get());
            }
        }
        alike.add(own);
        fed.add(new Fed(call.arguments(), own));
        return new Answer(own, own::result);
    }

    /** A row per group. */
    Batch of(Operator source) {
        boolean any = false;
        Batch batch;
        while ((batch = source.next()) != null) {
            any = true;
            feed(batch);
            hold(stateBytes());
            if (!node.keys().isEmpty() && !isFull && !limit.allows(index.size(), 0)) {
                if (limit.overflow() == SizeLimit.Overflow.BREAK) {
                    break;
                }
                isFull = true;
            }
        }
        int groupCount = node.oneGroup() ? 1 : any ? index.size() : 0;
        List<Column> out = new ArrayList<>();
        Column[] keyColumns = index.keys();
        for (int k = 0; k < node.keys().size(); k++) {
            out.add(keyColumns[k].slice(0, groupCount));
        }
        for (Answer answer : answers) {
            out.add(Allowance.leaving(Column::sizeBytes, () -> Columns.full(answer.result().apply(groupCount))));
        }
        hold(stateBytes() + out.stream().mapToLong(Column::sizeBytes).sum());
        return new Batch(node.layout(), out, groupCount);
    }

    /** The states of a call, with a group for each row of the result. */
    Accumulator states(int call) {
        return answers.get(call).states();
    }

    private long stateBytes() {
        int groupCount = node.keys().isEmpty() ? 1 : index.size();
        long bytes = index.sizeBytes();
        for (Fed each : fed) {
            bytes += each.states().sizeBytes(groupCount);
        }
        return bytes;
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    void release() {
        hold(0);
    }

    private void feed(Batch batch) {
        Evaluator evaluator = new Evaluator(batch);
        Column[] keyColumns = node.keys().stream().map(evaluator::evaluate).toArray(Column[]::new);
        int n = batch.rowCount();
        if (keyColumns.length == 0) {
            add(evaluator, new int[n], n, 1);
            return;
        }
        int[] groups = isFull ? index.find(keyColumns, n) : index.add(keyColumns, n);
        if (isFull) {
            feedKnown(batch, groups);
        } else {
            add(evaluator, groups, n, index.size());
        }
    }

    /** Only rows whose group is there. */
    private void feedKnown(Batch batch, int[] groups) {
        int[] rows = new int[groups.length];
        int[] known = new int[groups.length];
        int count = 0;
        for (int row = 0; row < groups.length; row++) {
            if (groups[row] >= 0) {
                rows[count] = row;
                known[count++] = groups[row];
            }
        }
        if (count > 0) {
            add(new Evaluator(batch.gather(rows, count)), known, count, index.size());
        }
    }

    private void add(Evaluator evaluator, int[] groups, int rowCount, int groupCount) {
        for (Fed each : fed) {
            List<Bound> arguments = each.arguments();
            Column[] columns = new Column[arguments.size()];
            for (int i = 0; i < columns.length; i++) {
                columns[i] = ColumnShapes.withoutDictionary(Columns.full(evaluator.evaluate(arguments.get(i))));
            }
            each.states().add(columns, groups, rowCount, groupCount);
        }
    }
}
