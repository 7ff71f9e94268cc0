/** SELECT and EXPLAIN, and the statements that control queries: USE, SET and KILL QUERY. */
@NullMarked
package io.millrace.database.statement.query;

import org.jspecify.annotations.NullMarked;
