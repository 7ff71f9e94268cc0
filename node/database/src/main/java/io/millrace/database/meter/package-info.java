/**
 * The one list of all that a node counts and measures, and its text for Prometheus. System tables and the page read the same list.
 */
@NullMarked
package io.millrace.database.meter;

import org.jspecify.annotations.NullMarked;
