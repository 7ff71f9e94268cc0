/**
 * The path of a statement, from {@link io.millrace.database.session.QueryService} to its task. Start at
 * {@link io.millrace.database.statement.StatementRunner}. The tasks are in the packages below this one.
 */
@NullMarked
package io.millrace.database.statement;

import org.jspecify.annotations.NullMarked;
