package io.millrace.sql.analysis.binding;

import io.millrace.sql.expression.Batch;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.Evaluator;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.function.Kernel;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Folds arrays with a lambda: all rows' first elements at once, then all second ones, and so on. Its arguments are the arrays, the
 * initial values, and what the lambda uses from outside.
 */
record ArrayFold(Bound body, Layout layout, int arrayCount, List<Bound> captured) implements Kernel {
    ArrayFold {
        captured = List.copyOf(captured);
    }

    /** @param parameters the accumulator's first, then one per array */
    static ArrayFold of(Bound body, List<Bound.Parameter> parameters) {
        Set<Bound> inner = new HashSet<>(parameters);
        Set<Bound> used = new LinkedHashSet<>();
        Parts.each(body, part -> {
            if (part instanceof Bound.HigherOrder lambda) {
                inner.addAll(lambda.parameters());
            } else if (part instanceof Bound.Slot || part instanceof Bound.Parameter) {
                used.add(part);
            }
        });
        List<Bound> captured = used.stream().filter(b -> !inner.contains(b)).toList();
        List<Bound> sources = new ArrayList<>(parameters);
        sources.addAll(captured);
        List<Bound.Slot> slots = new ArrayList<>();
        for (Bound source : sources) {
            slots.add(new Bound.Slot(slots.size(), source.type(), ""));
        }
        Bound overSlots = body.replace(b -> {
            int at = sources.indexOf(b);
            return at < 0 ? null : slots.get(at);
        });
        return new ArrayFold(overSlots, new Layout(slots), parameters.size() - 1, captured);
    }

    @Override
    public Column apply(Column[] arguments, int rowCount) {
        ArrayColumn[] arrays = new ArrayColumn[arrayCount];
        int longest = 0;
        for (int k = 0; k < arrayCount; k++) {
            arrays[k] = ColumnShapes.compact(arguments[k]);
            for (int row = 0; row < rowCount; row++) {
                if (arrays[k].lengthAt(row) != arrays[0].lengthAt(row)) {
                    throw new UserException(ErrorCode.SIZES_OF_ARRAYS_DONT_MATCH,
                            "Arrays passed to arrayFold must have equal size");
                }
                longest = Math.max(longest, arrays[k].lengthAt(row));
            }
        }
        Column folded = Columns.full(arguments[arrayCount]);
        for (int step = 0; step < longest; step++) {
            folded = step(arguments, arrays, folded, step);
        }
        return folded;
    }

    private Column step(Column[] arguments, ArrayColumn[] arrays, Column before, int step) {
        int[] rows = new int[before.rowCount()];
        int[] elements = new int[rows.length];
        int open = 0;
        for (int row = 0; row < rows.length; row++) {
            if (arrays[0].lengthAt(row) > step) {
                rows[open] = row;
                elements[open++] = arrays[0].startAt(row) + step;
            }
        }
        List<Column> columns = new ArrayList<>();
        columns.add(before.gather(rows, open));
        for (ArrayColumn array : arrays) {
            columns.add(array.elements().gather(elements, open));
        }
        for (int k = 0; k < captured.size(); k++) {
            columns.add(arguments[arrayCount + 1 + k].gather(rows, open));
        }
        Column after = Columns.full(new Evaluator(new Batch(layout, columns, open)).evaluate(body));
        if (open == rows.length) {
            return after;
        }
        ColumnBuilder out = body.type().newBuilder(rows.length);
        int next = 0;
        for (int row = 0; row < rows.length; row++) {
            boolean changed = next < open && rows[next] == row;
            out.appendFrom(changed ? after : before, changed ? next++ : row);
        }
        return out.build();
    }
}
