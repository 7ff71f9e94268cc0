/** CAST and the functions that convert. */
@NullMarked
package io.millrace.sql.function.conversion;

import org.jspecify.annotations.NullMarked;
