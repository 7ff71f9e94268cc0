/** A table on top of {@code iceberg-core}. The protocol is described in {@link io.millrace.lake.api}. */
@NullMarked
package io.millrace.lake.iceberg;

import org.jspecify.annotations.NullMarked;
