/** Integers of up to 64 bits, floats and Bool. */
@NullMarked
package io.millrace.values.type.number;

import org.jspecify.annotations.NullMarked;
