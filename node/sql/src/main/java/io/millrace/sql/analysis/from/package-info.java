/** Plans FROM: tables, table functions, subqueries and joins. */
@NullMarked
package io.millrace.sql.analysis.from;

import org.jspecify.annotations.NullMarked;
