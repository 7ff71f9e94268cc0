/** SQL from text to rows: syntax, analysis, plans, operators, functions. Pure: tables come in through interfaces. */
@NullMarked
package io.millrace.sql;

import org.jspecify.annotations.NullMarked;
