/** Functions of arrays and tuples, with and without lambdas. */
@NullMarked
package io.millrace.sql.function.array;

import org.jspecify.annotations.NullMarked;
