/** Functions of dates and times. */
@NullMarked
package io.millrace.sql.function.time;

import org.jspecify.annotations.NullMarked;
