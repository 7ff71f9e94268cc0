/** Functions of maps. The column of a map is an array of (key, value) tuples, which are called entries here. */
@NullMarked
package io.millrace.sql.function.map;

import org.jspecify.annotations.NullMarked;
