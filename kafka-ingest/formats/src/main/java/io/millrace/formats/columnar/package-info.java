/**
 * What formats that store data by column have in common. A file is a series of batches, and a batch is a tree of fields. For each batch,
 * the columns of the table are matched to fields, and rows are copied through cursors. Fields without a column are never decompressed.
 *
 * <p>An input that is too large for the heap lies in a {@link io.millrace.formats.columnar.SpilledBytes}. A cursor then holds one page of
 * Parquet, one chunk of each ORC stream, or the buffers of one Arrow batch.
 */
@NullMarked
package io.millrace.formats.columnar;

import org.jspecify.annotations.NullMarked;
