/** A table on top of {@code iceberg-core}. The protocol is described in {@link io.millrace.database.lake}. */
@NullMarked
package io.millrace.database.lake.iceberg;

import org.jspecify.annotations.NullMarked;
