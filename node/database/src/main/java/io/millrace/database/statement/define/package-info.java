/** Statements that create, drop and rename: through the DDL log, or in the session for temporary tables. */
@NullMarked
package io.millrace.database.statement.define;

import org.jspecify.annotations.NullMarked;
