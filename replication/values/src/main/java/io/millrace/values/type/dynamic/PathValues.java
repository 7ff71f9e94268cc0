package io.millrace.values.type.dynamic;

import io.millrace.values.column.Column;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.DataType;
import java.util.List;

/**
 * The values of one type that a path has in some rows. Takes ownership of the arrays, and nobody may write them.
 *
 * @param code   of the type, as in a packed value
 * @param rows   ascending; as many as there are values
 * @param values no constant; strings may be coded, as a dictionary
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PathValues(byte[] code, DataType type, int[] rows, Column values) {
    public PathValues {
        if (rows.length != values.rowCount()) {
            throw new IllegalArgumentException("rows=" + rows.length + " values=" + values.rowCount());
        }
    }

    /** @throws ParseFailure if the bytes are not the code of a type */
    public static DataType typeOf(byte[] code) {
        return TypeCodes.read(new BinaryCursor().open(code, 0, code.length), 0);
    }

    /** The same rows with other values. */
    PathValues with(Column others) {
        return new PathValues(code, type, rows, others);
    }

    /** A column in which each value stands at its row, and the other rows have the default. All values must be of {@code type}. */
    static Column spread(DataType type, List<PathValues> all, int rowCount) {
        return Scatter.of(type.shape(), all.stream().map(some -> new Scatter.Piece(some.rows, 0, some.values)).toList(),
                rowCount);
    }

    /** For each row, which of the list has its value, counted from 1; 0 if none has. */
    static int[] sources(List<PathValues> all, int rowCount) {
        int[] sources = new int[rowCount];
        for (int source = 1; source <= all.size(); source++) {
            for (int row : all.get(source - 1).rows) {
                sources[row] = source;
            }
        }
        return sources;
    }
}
