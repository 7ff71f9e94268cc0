/** Functions for identifiers: UUIDs and Snowflake IDs. */
@NullMarked
package io.millrace.sql.function.id;

import org.jspecify.annotations.NullMarked;
