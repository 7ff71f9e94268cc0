/** Days, months and zones: what a calendar and a clock on the wall say of an instant. */
@NullMarked
package io.millrace.values.calendar;

import org.jspecify.annotations.NullMarked;
