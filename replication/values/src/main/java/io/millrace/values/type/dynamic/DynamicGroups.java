package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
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
    private final int[] groupOfRow;
    /** Row numbers, group after group. */
    private final int[] rows;
    private final int[] starts;

    /** @param column Dynamic, Variant or {@link UnpackedDynamic} */
    public DynamicGroups(Column column) {
        this.values = Columns.full(column);
        this.groupOfRow = new int[Allowance.arrayLength(column.rowCount(), 8)];
        this.rows = new int[groupOfRow.length];
        if (values instanceof TupleColumn unpacked) {
            groupByCode(UnpackedDynamic.codes(unpacked));
        } else {
            groupPacked((StringColumn) values);
        }
        this.starts = new int[types.size() + 1];
        if (types.size() == 1) {
            Arrays.setAll(rows, row -> row);
            starts[1] = rows.length;
        } else {
            sortRows();
        }
    }

    private void groupPacked(StringColumn packed) {
        ByTypeCode<Integer> groups = new ByTypeCode<>(Integer.MAX_VALUE, this::add);
        int nulls = -1;
        for (int row = 0; row < rows.length; row++) {
            if (packed.lengthAt(row) == 0 && nulls < 0) {
                nulls = add(NothingType.NULL);
            }
            groupOfRow[row] = packed.lengthAt(row) == 0 ? nulls : groups.of(packed.bytes(), packed.startAt(row));
        }
    }

    /** Only types that some row has get a group: a function may refuse the others. */
    private void groupByCode(DictionaryColumn column) {
        StringColumn codes = (StringColumn) column.dictionary();
        int[] groups = new int[codes.rowCount()];
        Arrays.fill(groups, -1);
        for (int row = 0; row < rows.length; row++) {
            int entry = column.codeAt(row);
            if (groups[entry] < 0) {
                groups[entry] = add(
                        codes.lengthAt(entry) == 0 ? NothingType.NULL : PathValues.typeOf(codes.copyBytesAt(entry)));
                if (groups.length == 1) {
                    return;
                }
            }
            groupOfRow[row] = groups[entry];
        }
    }

    private void sortRows() {
        for (int group : groupOfRow) {
            starts[group]++;
        }
        for (int group = 1; group < starts.length; group++) {
            starts[group] += starts[group - 1];
        }
        for (int row = rows.length - 1; row >= 0; row--) {
            rows[--starts[groupOfRow[row]]] = row;
        }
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
        return groupOfRow[row];
    }

    public int rowCount(int group) {
        return starts[group + 1] - starts[group];
    }

    public int[] copyRows(int group) {
        return Arrays.copyOfRange(rows, starts[group], starts[group + 1]);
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
            out.append(packed.bytes(), Packing.end(packed.bytes(), packed.startAt(rows[i])), packed.endAt(rows[i]));
        }
        return out.values.build();
    }

    /** Computes a column of {@code type} for each group, and puts the results in the order of the rows. */
    public Column map(DataType type, IntFunction<Column> ofGroup) {
        Column[] results = new Column[size()];
        Arrays.setAll(results, ofGroup);
        if (results.length == 1) {
            return Columns.full(results[0]);
        }
        int[] places = new int[rows.length];
        for (int place = 0; place < rows.length; place++) {
            places[rows[place]] = place;
        }
        return Columns.concat(type, List.of(results)).gather(places, places.length);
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
