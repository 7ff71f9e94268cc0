package io.millrace.values.type.dynamic;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.DataType;

/** Turns packed values of one type into a column. Owned by one thread. */
final class Unpacker {
    final DataType type;
    final ColumnBuilder values;
    private final ValueReader reader;

    Unpacker(DataType type, int expectedRowCount) {
        this.type = type;
        this.values = type.newBuilder(expectedRowCount);
        this.reader = Packing.carrier(type).newReader(new ReadContext(Packing.SETTINGS), values);
    }

    void append(byte[] b, int from, int end) {
        reader.binary(b, from, end);
    }
}
