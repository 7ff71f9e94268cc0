/**
 * What every aggregate function is made of. One accumulator holds the states of all groups of a query, and is fed whole columns
 * with a group number per row. The functions are in the packages below; {@code state} documents their bytes.
 */
@NullMarked
package io.millrace.sql.aggregate;

import org.jspecify.annotations.NullMarked;
