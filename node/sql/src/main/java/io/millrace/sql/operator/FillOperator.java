package io.millrace.sql.operator;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.fill.FillCursor;
import io.millrace.sql.plan.FillNode;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes sorted rows on, with the missing ones between them. However wide a gap is, its rows come in batches of bounded size. */
final class FillOperator implements Operator {
    private static final int BATCH_ROWS = 8192;
    private static final long BATCH_BYTES = 4 << 20;

    /** What follows when the cursor has no more keys. */
    private enum Due {
        /** A look at the next row, which may have another prefix. */
        LOOK,
        /** The series of the next row's prefix. */
        SERIES,
        ROW,
        END
    }

    private final FillNode node;
    private final Run run;
    private final Operator source;
    private final List<Bound.Slot> slots;
    private final FillCursor cursor;
    private final List<Conversion> toKeyTypes;
    private final Batch defaults;
    private Due due = Due.LOOK;
    private Batch input;
    private List<Column> inputKeys = List.of();
    private int row;
    /** The first row of the series; null before the first series. */
    private @Nullable Batch first;
    /** Where the rows of {@code input} that are known to be in the series end. */
    private int seriesEnd;
    private Batch previous;
    private int previousRow;

    FillOperator(FillNode node, Run run) {
        this.node = node;
        this.run = run;
        this.slots = node.layout().slots();
        this.cursor = new FillCursor(node.axes());
        this.toKeyTypes = node.keys()
                .stream()
                .map(key -> Casts.of(TypeTraits.plain(key.type()), key.type(), run.context().serverZone()))
                .toList();
        this.defaults = new Batch(node.layout(),
                slots.stream().map(slot -> Columns.defaults(slot.type(), 1).single()).toList(), 1);
        this.input = defaults.slice(0, 0);
        this.previous = defaults;
        this.source = Operator.open(node.input(), run);
    }

    @Override
    public @Nullable Batch next() {
        run.allowance().nextBatch();
        if (run.allowance().isTimeUp()) {
            return null; // like a scan under timeout_overflow_mode = 'break'
        }
        List<ColumnBuilder> out = slots.stream().map(slot -> slot.type().newBuilder(0)).toList();
        int count = 0;
        long sizeBytes = 0;
        while (count < BATCH_ROWS && sizeBytes < BATCH_BYTES && advance()) {
            count++;
            sizeBytes = 0;
            for (int c = 0; c < out.size(); c++) {
                out.get(c).appendFrom(previous.columns().get(c), previousRow);
                sizeBytes += out.get(c).sizeBytes();
            }
        }
        return count == 0 ? null : new Batch(node.layout(), out.stream().map(ColumnBuilder::build).toList(), count);
    }

    /** Makes the next row of the output the previous one; false at the end. */
    private boolean advance() {
        while (!cursor.next()) {
            switch (due) {
                case LOOK -> due = look();
                case SERIES -> {
                    first = input.slice(row, row + 1);
                    due = Due.LOOK;
                }
                case ROW -> {
                    previous = input;
                    previousRow = row++;
                    due = Due.LOOK;
                    return true;
                }
                case END -> {
                    return false;
                }
            }
        }
        previous = missingRow();
        previousRow = 0;
        return true;
    }

    private Due look() {
        if (row == input.rowCount()) {
            Batch batch = source.next();
            if (batch == null) {
                cursor.finish();
                return Due.END;
            }
            input = batch;
            inputKeys = node.keys().stream().map(key -> batch.column(key.id())).toList();
            row = 0;
            seriesEnd = 0;
        }
        if (first == null) {
            return Due.SERIES;
        }
        if (row == seriesEnd) {
            seriesEnd = new EqualKeys(node.prefix(), first, input).endOfRun(0, row, input.rowCount());
        }
        if (row == seriesEnd) {
            cursor.finish();
            return Due.SERIES;
        }
        cursor.approach(inputKeys, row);
        return Due.ROW;
    }

    private Batch missingRow() {
        Layout layout = node.layout();
        List<Column> columns = new ArrayList<>(defaults.columns());
        if (!node.interpolations().isEmpty()) {
            Evaluator before = new Evaluator(previous.slice(previousRow, previousRow + 1));
            node.interpolations()
                    .forEach((slot, value) -> columns.set(layout.positionOf(slot.id()), before.evaluate(value)));
        }
        for (Bound.Slot slot : node.prefix()) {
            columns.set(layout.positionOf(slot.id()), (first == null ? defaults : first).column(slot.id()));
        }
        for (int level = 0; level < node.keys().size(); level++) {
            Column value = cursor.value(level);
            if (value != null) {
                columns.set(layout.positionOf(node.keys().get(level).id()), toKeyTypes.get(level).apply(value));
            }
        }
        return new Batch(layout, columns, 1);
    }

    @Override
    public void close() {
        source.close();
    }
}
