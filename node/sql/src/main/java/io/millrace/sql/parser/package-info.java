/**
 * SQL text to the statements of {@link io.millrace.sql.syntax}. Start at {@link io.millrace.sql.parser.SqlParser}. The statements about
 * access are read from the tokens by {@code AccessReader}, and all others from the grammar's tree.
 */
@NullMarked
package io.millrace.sql.parser;

import org.jspecify.annotations.NullMarked;
