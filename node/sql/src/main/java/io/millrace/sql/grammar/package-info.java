/** What ANTLR generates from the grammar of the dialect; used by {@code io.millrace.sql.syntax} alone. */
package io.millrace.sql.grammar;
