/** Our types and values as Iceberg's, and our columns as the fields of a table. No I/O. */
@NullMarked
package io.millrace.lake.schema;

import org.jspecify.annotations.NullMarked;
