package io.millrace.formats.columnar;

/** What the values of a field mean. */
public enum ColumnarKind {
    // Values in FieldCursor.bits.
    BOOLEAN, SIGNED, UNSIGNED, HALF_FLOAT, FLOAT, DOUBLE, DAY, INSTANT, DECIMAL,
    // Values in FieldCursor.bytes.
    BIG_ENDIAN_DECIMAL, JULIAN_INSTANT, BYTES, FIXED_BYTES, UUID_BYTES,
    // FieldCursor.bits is the index of a child, and the only element is the position in it.
    UNION,
    // A map is a list of records with two fields.
    LIST, RECORD, NULL, UNSUPPORTED
}
