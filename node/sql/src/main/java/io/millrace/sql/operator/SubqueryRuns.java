package io.millrace.sql.operator;

import io.millrace.sql.bulk.KeyIndex;
import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.function.Kernel;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.OuterRowsNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes a correlated subquery as a function of outer values. Its plan runs once for each batch, over the combinations of values that
 * are new. The tables that it joins them with are read by the first run, and held until the statement ends. Owned by the thread that
 * runs the query.
 */
public final class SubqueryRuns implements Kernel {
    /** Above this size the cached answers are dropped: values that seldom repeat must not fill the memory. */
    private static final long MAX_ANSWER_BYTES = 32 << 20;
    private static final int BYTES_PER_ANSWER = 32;

    private record Answer(Column column, int row) {}

    private final PlanNode plan;
    private final OuterRowsNode outerRows;
    private final boolean isScalar;
    private final DataType type;
    private final Run run;
    private final IdentityHashMap<JoinNode, HashJoin> keptJoins = new IdentityHashMap<>();
    private List<Batch> asked = List.of();
    private KeyIndex known;
    /** By the number that {@link #known} gives; null where the subquery has no row. */
    private List<@Nullable Answer> answers = new ArrayList<>();
    private long columnBytes;
    private long heldBytes;

    /**
     * @param plan gives the number of an outer row, and a value for it. An outer row without a value gets the default
     * @param isScalar whether a second value for one outer row is an error
     */
    public SubqueryRuns(PlanNode plan, OuterRowsNode outerRows, boolean isScalar, QueryContext context) {
        this.plan = plan;
        this.outerRows = outerRows;
        this.isScalar = isScalar;
        this.type = plan.layout().slots().getLast().type();
        this.run = new Run(context, this);
        this.known = newIndex();
    }

    private KeyIndex newIndex() {
        return new KeyIndex(outerRows.layout().slots().stream().skip(1).map(Bound.Slot::type).toList());
    }

    /** Reads the tables now. */
    public void load() {
        answer(0);
    }

    @Override
    public Column apply(Column[] arguments, int rowCount) {
        if (heldBytes > MAX_ANSWER_BYTES) {
            forgetAnswers();
        }
        int[] numbers = known.add(arguments, rowCount);
        try {
            answerNew(arguments, numbers);
        } catch (RuntimeException e) {
            // A skip index goes on after an error, so no half-finished state may stay behind.
            forgetAnswers();
            keptJoins.values().forEach(HashJoin::release);
            keptJoins.clear();
            throw e;
        }
        ColumnBuilder out = type.newBuilder(rowCount);
        for (int number : numbers) {
            Answer answer = answers.get(number);
            if (answer == null) {
                out.appendDefault();
            } else {
                out.appendFrom(answer.column(), answer.row());
            }
        }
        return out.build();
    }

    private void answerNew(Column[] arguments, int[] numbers) {
        int count = known.size() - answers.size();
        if (count == 0) {
            return;
        }
        int[] rows = new int[count];
        for (int row = 0; row < numbers.length; row++) {
            if (numbers[row] >= answers.size()) {
                rows[numbers[row] - answers.size()] = row;
            }
        }
        List<Column> columns = new ArrayList<>();
        columns.add(ColumnShapes.ofLongs(NumberType.UINT32, LongStream.range(0, count).toArray(), count));
        Arrays.stream(arguments).forEach(argument -> columns.add(argument.gather(rows, count)));
        asked = List.of(new Batch(outerRows.layout(), columns, count));
        answer(count);
        asked = List.of();
        hold(known.sizeBytes() + columnBytes + (long) BYTES_PER_ANSWER * answers.size());
    }

    /** Runs the plan, and adds an answer for each of the rows that are asked about. */
    private void answer(int count) {
        int[] places = new int[count];
        Arrays.fill(places, -1);
        ColumnBuilder found = type.newBuilder(count);
        int foundCount = 0;
        try (Operator operator = Operator.open(plan, run)) {
            for (Batch batch = operator.next(); batch != null; batch = operator.next()) {
                LongInput numbers = LongInput.of(batch.columns().getFirst(), false);
                Column values = Columns.full(batch.columns().getLast());
                for (int row = 0; row < batch.rowCount(); row++) {
                    int number = (int) numbers.at(row);
                    if (places[number] < 0) {
                        places[number] = foundCount++;
                        found.appendFrom(values, row);
                    } else if (isScalar) {
                        throw new UserException(ErrorCode.INCORRECT_RESULT_OF_SCALAR_SUBQUERY,
                                "Scalar subquery returned more than one row for a row of the outer query."
                                        + " Use an aggregate function or LIMIT 1");
                    }
                }
            }
        }
        Column column = found.build();
        columnBytes += column.sizeBytes();
        for (int place : places) {
            answers.add(place < 0 ? null : new Answer(column, place));
        }
    }

    private void forgetAnswers() {
        known = newIndex();
        answers = new ArrayList<>();
        columnBytes = 0;
        hold(0);
    }

    private void hold(long bytes) {
        run.allowance().hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    /** The outer rows of the present run. */
    List<Batch> asked() {
        return asked;
    }

    /** The operator of a join in the present run. If its right side is the same in all runs, that is read only once. */
    Operator join(JoinNode node, Run part) {
        if (!readsOuterRows(node.left()) || readsOuterRows(node.right())) {
            return new HashJoin(node, part, true);
        }
        HashJoin kept = keptJoins.get(node);
        HashJoin join = kept == null ? new HashJoin(node, part, false) : kept.restarted();
        keptJoins.put(node, join);
        return new Operator() {
            @Override
            public @Nullable Batch next() {
                return join.next();
            }

            @Override
            public void close() {
                join.closeStream();
            }
        };
    }

    private static boolean readsOuterRows(PlanNode node) {
        return node.steps().anyMatch(OuterRowsNode.class::isInstance);
    }
}
