package io.millrace.formats.columnar;

/** What the values of a field mean. */
public enum ColumnarKind {
    // Values in FieldCursor.bits.
    BOOLEAN, SIGNED, UNSIGNED, HALF_FLOAT, FLOAT, DOUBLE, DAY, INSTANT, DECIMAL,
    // Values in FieldCursor.bytes.
    BIG_ENDIAN_DECIMAL, JULIAN_INSTANT, BYTES, FIXED_BYTES, UUID_BYTES,
    // A map is a list of records with two fields.
    LIST, RECORD, NULL, UNSUPPORTED
}
