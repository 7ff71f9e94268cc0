/** Errors a user can cause, with ClickHouse's numbers and names. */
@NullMarked
package io.millrace.values.error;

import org.jspecify.annotations.NullMarked;
