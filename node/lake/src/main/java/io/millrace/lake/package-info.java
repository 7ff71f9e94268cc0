/** The feature that writes Iceberg tables. Start at {@code lake.table}. */
@NullMarked
package io.millrace.lake;

import org.jspecify.annotations.NullMarked;
