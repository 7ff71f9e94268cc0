/** SQL text to the statements of {@link io.millrace.sql.syntax}. Start at {@link io.millrace.sql.parser.SqlParser}. */
@NullMarked
package io.millrace.sql.parser;

import org.jspecify.annotations.NullMarked;
