/** The settings and arguments of Iceberg tables, for the checks that every node makes. The module {@code lake} has the engine. */
@NullMarked
package io.millrace.database.table.iceberg;

import org.jspecify.annotations.NullMarked;
