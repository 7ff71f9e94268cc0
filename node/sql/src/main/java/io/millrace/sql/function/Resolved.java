package io.millrace.sql.function;

import io.millrace.values.type.DataType;

/** A function bound to argument types. */
public record Resolved(DataType type, Kernel kernel) {}
