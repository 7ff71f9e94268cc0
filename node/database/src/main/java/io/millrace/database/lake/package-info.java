/** What a writer needs of an Iceberg table, without any class of Iceberg. */
@NullMarked
package io.millrace.database.lake;

import org.jspecify.annotations.NullMarked;
