package io.millrace.database.table.mutation;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Rows of one granule on their way through mutations. Columns are read when they are first needed. Owned by one thread. */
public final class MutatedRows {
    /** Values of a column, in the type that it had at a schema version. */
    public record Values(Column column, DataType type, int schemaVersion) {
        Values gather(int[] rows) {
            return rows.length == column.rowCount() ? this : new Values(copy(column, type, rows), type, schemaVersion);
        }
    }

    /** The granule as it is stored. */
    public interface Origin {
        String partition();

        /** Null if neither the part nor the table has the column. */
        @Nullable
        Values read(int columnId);

        /** The values in the type that their column has at another schema version. */
        Column convert(int columnId, Values values, DataType type, int schemaVersion);
    }

    private final Origin origin;
    private final Map<Integer, Values> columns = new HashMap<>();
    /** The rows that are left, by their place in the granule. */
    private int[] left;

    public MutatedRows(Origin origin, int fromRow, int endRowExclusive) {
        this.origin = origin;
        this.left = IntStream.range(fromRow, endRowExclusive).toArray();
    }

    /** The rows as they are now, with these columns of the table. */
    public Block result(TableLayout layout, List<String> names) {
        return read(names.stream()
                .map(name -> Objects.requireNonNull(layout.column(name)))
                .map(column -> new MutationProgram.UsedColumn(column.id(), new Field(column.name(), column.type())))
                .toList(), layout.schemaVersion());
    }

    /** The place in the granule of a row that is left. */
    public int placeOf(int row) {
        return left[row];
    }

    String partition() {
        return origin.partition();
    }

    int rowCount() {
        return left.length;
    }

    boolean has(MutationProgram.UsedColumn column) {
        return find(column.id()) != null;
    }

    Block read(List<MutationProgram.UsedColumn> wanted, int schemaVersion) {
        return new Block(new Schema(wanted.stream().map(MutationProgram.UsedColumn::field).toList()),
                wanted.stream().map(each -> column(each, schemaVersion)).toList(), left.length);
    }

    private Column column(MutationProgram.UsedColumn wanted, int schemaVersion) {
        if (left.length == 0) {
            return wanted.field().type().newBuilder(0).build();
        }
        Values values = find(wanted.id());
        if (values == null) {
            throw new UserException(ErrorCode.NO_SUCH_COLUMN_IN_TABLE,
                    "The mutation needs column " + wanted.field().name() + ", which is not in the table");
        }
        return origin.convert(wanted.id(), values, wanted.field().type(), schemaVersion);
    }

    private @Nullable Values find(int columnId) {
        return columns.computeIfAbsent(columnId,
                id -> Optional.ofNullable(origin.read(id)).map(stored -> stored.gather(left)).orElse(null));
    }

    /** @param rows in rising order */
    void delete(int[] rows) {
        int[] kept = new int[left.length - rows.length];
        int deletedCount = 0;
        for (int row = 0; row < left.length; row++) {
            if (deletedCount < rows.length && rows[deletedCount] == row) {
                deletedCount++;
            } else {
                kept[row - deletedCount] = row;
            }
        }
        left = Arrays.stream(kept).map(row -> left[row]).toArray();
        columns.replaceAll((_, values) -> values.gather(kept));
    }

    /** @param rows in rising order, one for each value */
    void update(MutationProgram.UsedColumn target, int schemaVersion, int[] rows, Column values) {
        if (!has(target)) {
            return; // dropped since
        }
        Column old = rows.length == left.length ? values : column(target, schemaVersion);
        DataType type = target.field().type();
        columns.put(target.id(), new Values(SmallRows.replace(old, type, rows, values), type, schemaVersion));
    }

    /** A dictionary is built anew: an entry that none of these rows uses must not fail a function. */
    static Column copy(Column column, DataType type, int[] rows) {
        if (!TypeTraits.contains(type, LowCardinalityType.class::isInstance)) {
            return column.gather(rows, rows.length);
        }
        ColumnBuilder builder = type.newBuilder(rows.length);
        Arrays.stream(rows).forEach(row -> builder.appendFrom(column, row));
        return builder.build();
    }
}
