/** Functions of JSON in strings. */
@NullMarked
package io.millrace.sql.function.json;

import org.jspecify.annotations.NullMarked;
