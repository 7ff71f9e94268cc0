package io.millrace.values.type.dynamic;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;

/** Packs single values of one member of a Variant. Owned by one thread. */
public final class MemberPacker {
    private final byte[] code;
    private final ValueWriter writer;
    private final ColumnBuilder value;

    public MemberPacker(DataType member) {
        DataType type = TypeTraits.withoutLowCardinality(member);
        this.code = TypeCodes.of(member);
        this.writer = Packing.carrier(type).newWriter(Packing.SETTINGS);
        this.value = type.newBuilder(1);
    }

    /** Empties the builder for the next value. It is always the same one, and has the member's type without LowCardinality. */
    public ColumnBuilder begin() {
        value.clear();
        return value;
    }

    /** Packs the value that was appended. */
    public void end(ByteSink out) {
        out.putSized(code, 0, code.length);
        writer.binary(value.build(), 0, out);
    }
}
