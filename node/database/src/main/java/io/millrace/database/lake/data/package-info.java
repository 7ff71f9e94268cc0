/** Blocks to Parquet files, divided by partition. */
@NullMarked
package io.millrace.database.lake.data;

import org.jspecify.annotations.NullMarked;
