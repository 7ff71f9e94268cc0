package io.millrace.formats.avro;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.tuple.TupleType;

/**
 * A column, or a place inside one, that gets one value at a time.
 *
 * @param path   of a column, or of an element that only named Tuples lead to; otherwise empty
 * @param absent appends the default, and reads nothing
 */
record AvroSlot(String name, String path, TypedInput input, AvroStep absent) {
    /** A place inside a column, which has no DEFAULT expression. */
    AvroSlot(String name, TypedInput input) {
        this(name, "", input, _ -> input.putNull());
    }

    /** An element of this Tuple. */
    AvroSlot element(TupleType type, int index) {
        TypedInput to = input.field(index);
        String label = type.nameAt(index);
        return new AvroSlot(label, path.isEmpty() || !type.hasNames() ? "" : path + "." + label, to, _ -> to.putNull());
    }

    DataType plainType() {
        return TypeTraits.plain(input.type());
    }

    UserException mismatch(AvroType from) {
        return new UserException(ErrorCode.ILLEGAL_COLUMN, "Type " + input.type().text()
                + " is not compatible with Avro " + from.kind.text() + ": column " + name);
    }
}
