/** The list of all functions, and those that tell about the server. */
@NullMarked
package io.millrace.sql.function.builtin;

import org.jspecify.annotations.NullMarked;
