/**
 * Lets an operator use the disk when memory is short. It reports what it holds to a {@link io.millrace.sql.spill.Room}. When that refuses,
 * it moves rows or states to a {@link io.millrace.sql.spill.SpillFile}. Only the process that wrote a file reads it, so the bytes have no
 * version.
 */
@NullMarked
package io.millrace.sql.spill;

import org.jspecify.annotations.NullMarked;
