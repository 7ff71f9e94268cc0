/** INSERT, and the other statements that fill a table from a query. */
@NullMarked
package io.millrace.database.statement.insert;

import org.jspecify.annotations.NullMarked;
