/** Hashes of values. */
@NullMarked
package io.millrace.sql.function.hash;

import org.jspecify.annotations.NullMarked;
