/** Functions of tuples, and subcolumns: what a name after a dot selects. */
@NullMarked
package io.millrace.sql.function.tuple;

import org.jspecify.annotations.NullMarked;
