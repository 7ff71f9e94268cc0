/** Arithmetic, rounding and bits. */
@NullMarked
package io.millrace.sql.function.number;

import org.jspecify.annotations.NullMarked;
