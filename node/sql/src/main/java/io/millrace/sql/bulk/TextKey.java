package io.millrace.sql.bulk;

import io.millrace.values.allowance.Allowance;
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
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A value of any shape as bytes that are equal exactly when the values are. Owned by one thread. */
public final class TextKey {
    private byte[] bytes = new byte[64];
    private int length;

    /** The values of one row, as a key of a map. */
    public ByteBuffer copyOf(Column[] columns, int row) {
        clear();
        for (Column column : columns) {
            put(column, row);
        }
        return ByteBuffer.wrap(Arrays.copyOf(bytes, length));
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    void clear() {
        length = 0;
    }

    void put(Column column, int row) {
        switch (column) {
            case ConstColumn c -> put(c.single(), 0);
            case ByteColumn c -> bits(c.valueAt(row), 1);
            case ShortColumn c -> bits(c.valueAt(row), 2);
            case IntColumn c -> bits(c.valueAt(row), 4);
            case LongColumn c -> bits(c.valueAt(row), 8);
            case FloatColumn c -> bits(Float.floatToIntBits(c.valueAt(row)), 4);
            case DoubleColumn c -> bits(Double.doubleToLongBits(c.valueAt(row)), 8);
            case StringColumn c -> {
                bits(c.lengthAt(row), 4);
                raw(c.bytes(), c.startAt(row), c.lengthAt(row));
            }
            case FixedBytesColumn c -> raw(c.bytes(), c.startAt(row), c.width());
            case NullableColumn c -> {
                bits(c.isNull(row) ? 1 : 0, 1);
                if (!c.isNull(row)) {
                    put(c.values(), row);
                }
            }
            case DictionaryColumn c -> {
                if (c.isNullable()) {
                    bits(c.isNull(row) ? 1 : 0, 1);
                }
                if (!c.isNull(row)) {
                    put(c.dictionary(), c.codeAt(row));
                }
            }
            case ArrayColumn c -> {
                bits(c.lengthAt(row), 4);
                for (int e = c.startAt(row); e < c.endAt(row); e++) {
                    put(c.elements(), e);
                }
            }
            case TupleColumn c -> c.elements().forEach(e -> put(e, row));
        }
    }

    private void bits(long value, int width) {
        ensure(width);
        for (int i = 0; i < width; i++) {
            bytes[length++] = (byte) (value >>> 8 * i);
        }
    }

    private void raw(byte[] source, int from, int count) {
        ensure(count);
        System.arraycopy(source, from, bytes, length, count);
        length += count;
    }

    private void ensure(int more) {
        if (more > bytes.length - length) {
            bytes = Arrays.copyOf(bytes, Allowance.grownLength(bytes.length, (long) length + more, 1));
        }
    }
}
