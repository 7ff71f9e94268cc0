package io.millrace.formats.columnar;

import java.util.List;

/** A field of the current batch. */
public interface ColumnarField {
    String name();

    ColumnarKind kind();

    /** Digits after the point of a decimal or an instant. */
    int scale();

    /** The element of a list, or the fields of a record. */
    List<? extends ColumnarField> children();

    /** @param inner cursors of the children that will be read; at least one for a list or a record */
    FieldCursor open(List<FieldCursor> inner);
}
