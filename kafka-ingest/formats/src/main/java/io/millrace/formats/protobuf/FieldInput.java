package io.millrace.formats.protobuf;

import io.millrace.formats.protobuf.schema.ProtoField;
import io.millrace.values.column.ColumnBuilder;
import java.util.function.IntFunction;

/**
 * Reads one field. A field may occur any number of times in a message, so there are two steps: {@link #read} for each occurrence,
 * then {@link #finish}, which completes one value in the columns. Owned by one thread.
 */
abstract class FieldInput {
    final ProtoField field;
    /** The tag of a value that is not packed. */
    final int tag;

    FieldInput(ProtoField field) {
        this.field = field;
        this.tag = ProtobufWire.tagOf(field);
    }

    /** Directs values to these builders, and forgets any unfinished value. */
    abstract void bind(IntFunction<ColumnBuilder> columns);

    /** The cursor is after the tag. */
    abstract void read(ProtobufWire wire);

    abstract void finish(ProtobufWire wire);
}
