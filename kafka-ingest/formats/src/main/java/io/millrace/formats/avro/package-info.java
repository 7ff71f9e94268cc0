/**
 * Avro's binary encoding, to and from columns.
 *
 * <p><b>Terms.</b> The <i>writer schema</i> is the one that the data was written with. It is compiled once, against the table's columns,
 * into a tree of {@code AvroStep}s. Each of them reads one value and appends it or skips it.
 *
 * <p><b>Layout.</b>
 * <pre>
 * container  "Obj" 1, a map with avro.schema and avro.codec, marker; then for each block: row count, byte count, rows, marker
 * Confluent  for each row: 0, schema id (4 bytes, big-endian), row
 * </pre>
 * The marker is 16 bytes that the writer chooses.
 *
 * <p><b>Guarantees.</b> Reading a row allocates nothing, except for unusual conversions that need CAST. No count in the data is trusted:
 * nesting, decompressed bytes, values without bytes and the growth of the columns all have limits.
 */
@NullMarked
package io.millrace.formats.avro;

import org.jspecify.annotations.NullMarked;
