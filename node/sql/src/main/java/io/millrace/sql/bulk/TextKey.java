package io.millrace.sql.bulk;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.column.IntColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.ShortColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import java.nio.ByteBuffer;

/** A value of any shape as bytes that are equal exactly when the values are, except that -0 is not 0. Owned by one thread. */
public final class TextKey {
    private final ByteSink out = new ByteSink(64);

    /** The values of one row, as a key of a map. */
    public ByteBuffer copyOf(Column[] columns, int row) {
        out.clear();
        for (Column column : columns) {
            put(column, row);
        }
        return ByteBuffer.wrap(out.copyBytes());
    }

    byte[] bytes() {
        return out.array();
    }

    int length() {
        return out.length();
    }

    void put(Column column, int row) {
        switch (column) {
            case ConstColumn c -> put(c.single(), 0);
            case ByteColumn c -> out.putLittleEndian(c.valueAt(row), 1);
            case ShortColumn c -> out.putLittleEndian(c.valueAt(row), 2);
            case IntColumn c -> out.putLittleEndian(c.valueAt(row), 4);
            case LongColumn c -> out.putLittleEndian(c.valueAt(row), 8);
            case FloatColumn c -> out.putLittleEndian(Float.floatToIntBits(c.valueAt(row)), 4);
            case DoubleColumn c -> out.putLittleEndian(Double.doubleToLongBits(c.valueAt(row)), 8);
            case StringColumn c -> {
                out.putLittleEndian(c.lengthAt(row), 4);
                out.put(c.bytes(), c.startAt(row), c.lengthAt(row));
            }
            case FixedBytesColumn c -> out.put(c.bytes(), c.startAt(row), c.width());
            case NullableColumn c -> {
                out.put(c.isNull(row) ? 1 : 0);
                if (!c.isNull(row)) {
                    put(c.values(), row);
                }
            }
            case DictionaryColumn c -> {
                if (c.isNullable()) {
                    out.put(c.isNull(row) ? 1 : 0);
                }
                if (!c.isNull(row)) {
                    put(c.dictionary(), c.codeAt(row));
                }
            }
            case ArrayColumn c -> {
                out.putLittleEndian(c.lengthAt(row), 4);
                for (int e = c.startAt(row); e < c.endAt(row); e++) {
                    put(c.elements(), e);
                }
            }
            case TupleColumn c -> c.elements().forEach(e -> put(e, row));
        }
    }
}
