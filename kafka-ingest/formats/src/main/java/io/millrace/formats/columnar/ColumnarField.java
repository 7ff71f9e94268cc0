package io.millrace.formats.columnar;

import io.millrace.values.type.DataType;
import java.util.List;

/** A field of the current batch. */
public interface ColumnarField {
    /** What the schema says about a list or a record. */
    enum Marking {
        NONE, MAP, VARIANT
    }

    String name();

    ColumnarKind kind();

    /** Digits after the point of a decimal or an instant. */
    int scale();

    /** The zone in which an instant has its date and its text; empty for UTC. */
    default String zone() {
        return "";
    }

    /** Digits of a decimal. Bytes of an integer or of fixed bytes; 0 if the schema does not tell them. */
    int size();

    Marking marking();

    /** The element of a list, the fields of a record, or the branches of a union. */
    List<? extends ColumnarField> children();

    /** This field as a column of a plain type reads it, for a format that stores several types in the same way. */
    default ColumnarField readAs(DataType type) {
        return this;
    }

    /** @param inner cursors of the children that will be read; at least one for a list or a record */
    FieldCursor open(List<FieldCursor> inner);
}
