/** Decimal. */
@NullMarked
package io.millrace.values.type.decimal;

import org.jspecify.annotations.NullMarked;
