/** Comparisons, logic and conditions. */
@NullMarked
package io.millrace.sql.function.logic;

import org.jspecify.annotations.NullMarked;
