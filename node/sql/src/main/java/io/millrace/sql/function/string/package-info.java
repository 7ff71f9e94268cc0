/** Functions of strings, patterns and URLs. */
@NullMarked
package io.millrace.sql.function.string;

import org.jspecify.annotations.NullMarked;
