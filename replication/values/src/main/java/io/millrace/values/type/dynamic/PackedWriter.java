package io.millrace.values.type.dynamic;

import io.millrace.values.column.Column;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;

/** Lets the writer of a type write single packed values. Owned by one thread. */
record PackedWriter(Unpacker unpacker, ValueWriter writer) {
    PackedWriter(DataType type, FormatSettings settings) {
        this(new Unpacker(type, 1), type.newWriter(settings));
    }

    /** A column of one row, valid until the next call. */
    Column unpack(byte[] b, int from, int end) {
        unpacker.values.clear();
        unpacker.append(b, from, end);
        return unpacker.values.build();
    }
}
