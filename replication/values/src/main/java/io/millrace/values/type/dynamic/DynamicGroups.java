package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.nothing.NothingType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/** The rows of a Dynamic column grouped by type, in order of appearance. The NULLs are a group of Nullable(Nothing). */
public final class DynamicGroups {
    private final Column values;
    private final List<DataType> types = new ArrayList<>();
    /** May be empty if there is only one group. */
    private final int[] groupOfRow;
    /** Row numbers, group after group. Empty if there is only one group. */
    private final int[] rows;
    private final int[] starts;

    /** @param column Dynamic, Variant or {@link UnpackedDynamic} */
    public DynamicGroups(Column column) {
        Allowance.ask(8L * column.rowCount());
        this.values = Columns.full(column);
        this.groupOfRow = values instanceof TupleColumn unpacked ? groupByCode(UnpackedDynamic.codesOf(unpacked))
                : groupPacked((StringColumn) values);
        this.starts = new int[size() + 1];
        starts[size()] = column.rowCount();
        this.rows = size() < 2 ? new int[0] : size() == 2 ? sortInTwo() : sortRows();
    }

    private int[] groupPacked(StringColumn packed) {
        ByTypeCode<Integer> known = new ByTypeCode<>(Integer.MAX_VALUE, this::add);
        int[] groups = new int[packed.rowCount()];
        int nulls = -1;
        for (int row = 0; row < groups.length; row++) {
            if (packed.lengthAt(row) == 0 && nulls < 0) {
                nulls = add(NothingType.NULL);
            }
            groups[row] = packed.lengthAt(row) == 0 ? nulls : known.of(packed.bytes(), packed.startAt(row));
        }
        return groups;
    }

    /** Only types that some row has get a group: a function may refuse the others. */
    private int[] groupByCode(DictionaryColumn column) {
        StringColumn codes = (StringColumn) column.dictionary();
        if (codes.rowCount() == 1 && column.rowCount() > 0) {
            add(typeAt(codes, 0));
            return new int[0];
        }
        int[] known = new int[codes.rowCount()];
        Arrays.fill(known, -1);
        int[] groups = new int[column.rowCount()];
        for (int row = 0; row < groups.length; row++) {
            int entry = column.codeAt(row);
            if (known[entry] < 0) {
                known[entry] = add(typeAt(codes, entry));
            }
            groups[row] = known[entry];
        }
        return groups;
    }

    private static DataType typeAt(StringColumn codes, int entry) {
        return codes.lengthAt(entry) == 0 ? NothingType.NULL : PathValues.typeOf(codes.copyBytesAt(entry));
    }

    /** One type and NULL is the usual case. Its two counters stay in registers. */
    private int[] sortInTwo() {
        int[] sorted = new int[groupOfRow.length];
        int second = sorted.length;
        for (int group : groupOfRow) {
            second -= group;
        }
        starts[1] = second;
        for (int row = 0, first = 0; row < sorted.length; row++) {
            int group = groupOfRow[row];
            sorted[first + ((second - first) & -group)] = row;
            first += 1 - group;
            second += group;
        }
        return sorted;
    }

    private int[] sortRows() {
        int[] sorted = new int[groupOfRow.length];
        for (int group : groupOfRow) {
            starts[group]++;
        }
        for (int group = 1; group < size(); group++) {
            starts[group] += starts[group - 1];
        }
        for (int row = sorted.length - 1; row >= 0; row--) {
            sorted[--starts[groupOfRow[row]]] = row;
        }
        return sorted;
    }

    private int add(DataType type) {
        types.add(type);
        return types.size() - 1;
    }

    public int size() {
        return types.size();
    }

    public DataType type(int group) {
        return types.get(group);
    }

    public boolean isNull(int group) {
        return type(group).isNullable();
    }

    public int groupAt(int row) {
        return size() == 1 ? 0 : groupOfRow[row];
    }

    public int rowCount(int group) {
        return starts[group + 1] - starts[group];
    }

    public int[] copyRows(int group) {
        return size() == 1 ? ColumnShapes.sequence(rowCount(group))
                : Arrays.copyOfRange(rows, starts[group], starts[group + 1]);
    }

    /** The rows of a group as a column of its type. */
    public Column unpack(int group) {
        if (isNull(group)) {
            return Columns.defaults(NothingType.NULL, rowCount(group));
        }
        if (values instanceof TupleColumn unpacked) {
            return UnpackedDynamic.values(unpacked, type(group), size() == 1 ? null : copyRows(group));
        }
        StringColumn packed = (StringColumn) values;
        Unpacker out = new Unpacker(type(group), rowCount(group));
        for (int i = starts[group]; i < starts[group + 1]; i++) {
            int row = size() == 1 ? i : rows[i];
            out.append(packed.bytes(), Packing.end(packed.bytes(), packed.startAt(row)), packed.endAt(row));
        }
        return out.values.build();
    }

    /** Computes a column of {@code type} for each group, and puts the results in the order of the rows. */
    public Column map(DataType type, IntFunction<Column> ofGroup) {
        List<Scatter.Piece> pieces = new ArrayList<>();
        for (int group = 0; group < size(); group++) {
            pieces.add(new Scatter.Piece(rows, starts[group], ofGroup.apply(group)));
        }
        return Scatter.of(type.shape(), pieces, values.rowCount());
    }

    /** Each row takes the next value of the source that it names. */
    public static Column interleave(DataType type, Column[] sources, int[] sourceOfRow) {
        ColumnBuilder out = type.newBuilder(sourceOfRow.length);
        int[] used = new int[sources.length];
        for (int source : sourceOfRow) {
            out.appendFrom(sources[source], used[source]++);
        }
        return out.build();
    }
}
