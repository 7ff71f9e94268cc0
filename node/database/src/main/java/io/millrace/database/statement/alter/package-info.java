/**
 * Statements that change or check the rows and parts of a table. They run once, on this node, and reach the others through the table's
 * log. If they were in the DDL log, a lagging node would run them again, on newer rows.
 */
@NullMarked
package io.millrace.database.statement.alter;

import org.jspecify.annotations.NullMarked;
