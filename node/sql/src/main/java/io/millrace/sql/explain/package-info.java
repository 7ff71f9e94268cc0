/** EXPLAIN: a query, its plan or the amount that it would read, as rows. */
@NullMarked
package io.millrace.sql.explain;

import org.jspecify.annotations.NullMarked;
