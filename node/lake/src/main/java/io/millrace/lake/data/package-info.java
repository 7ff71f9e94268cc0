/** Blocks to Parquet files, divided by partition. */
@NullMarked
package io.millrace.lake.data;

import org.jspecify.annotations.NullMarked;
