package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.plan.PasteNode;
import io.millrace.values.column.Column;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Streams two inputs side by side. */
final class PasteOperator implements Operator {
    private final PasteNode node;
    private final Operator left;
    private final Operator right;
    private @Nullable Batch leftRest;
    private @Nullable Batch rightRest;

    PasteOperator(PasteNode node, Run run) {
        this.node = node;
        this.left = Operator.open(node.left(), run);
        try {
            this.right = Operator.open(node.right(), run);
        } catch (RuntimeException | Error e) {
            left.close();
            throw e;
        }
    }

    @Override
    public @Nullable Batch next() {
        Batch leftRows = leftRest != null ? leftRest : left.next();
        Batch rightRows = rightRest != null ? rightRest : right.next();
        if (leftRows == null || rightRows == null) {
            return null;
        }
        int count = Math.min(leftRows.rowCount(), rightRows.rowCount());
        leftRest = rest(leftRows, count);
        rightRest = rest(rightRows, count);
        List<Column> columns = new ArrayList<>(leftRows.slice(0, count).columns());
        columns.addAll(rightRows.slice(0, count).columns());
        return new Batch(node.layout(), columns, count);
    }

    private static @Nullable Batch rest(Batch batch, int fromRow) {
        return fromRow == batch.rowCount() ? null : batch.slice(fromRow, batch.rowCount());
    }

    @Override
    public void close() {
        try (left) {
            right.close();
        }
    }
}
