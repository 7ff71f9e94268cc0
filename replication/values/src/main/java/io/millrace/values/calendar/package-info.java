/** Days, months and zones: the calendar date and wall-clock time of an instant. */
@NullMarked
package io.millrace.values.calendar;

import org.jspecify.annotations.NullMarked;
