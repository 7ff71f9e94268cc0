/**
 * Typed input: puts the values of formats that carry their own types, such as Avro or Parquet, into columns of any type.
 *
 * <p>The rules are those of ClickHouse's Parquet input: a plain value is converted as CAST converts it, and lists, maps and records are
 * converted element by element. No target type is named here. Numbers and times go through the type's cast rules, bytes go through its
 * reader, and the structure follows its shape. A type may add a fast way with {@code DataType.valueCastFrom}.
 */
@NullMarked
package io.millrace.values.input;

import org.jspecify.annotations.NullMarked;
