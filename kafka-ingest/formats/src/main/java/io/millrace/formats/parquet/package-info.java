/**
 * Parquet files. Apache's library reads and writes the metadata. Pages are decoded here, so that each size is checked before memory is
 * allocated for it.
 *
 * <pre>
 * file       "PAR1", row groups, footer, length of the footer, "PAR1"
 * row group  one chunk for each leaf of the schema
 * chunk      an optional dictionary page, then data pages
 * data page  header, repetition levels, definition levels, values
 * </pre>
 *
 * An <i>entry</i> of a leaf has two levels. The definition level counts the optional and repeated fields on its path that are present;
 * the entry has a value if all are. The repetition level is the depth of the list that the entry continues, or 0 for a new row.
 *
 * <p>The writer takes its schema as {@code ParquetNode}s: those of the output format have ClickHouse's types, and others may bring their
 * own types and field ids.
 */
@NullMarked
package io.millrace.formats.parquet;

import org.jspecify.annotations.NullMarked;
