/** Tuple. */
@NullMarked
package io.millrace.values.type.tuple;

import org.jspecify.annotations.NullMarked;
