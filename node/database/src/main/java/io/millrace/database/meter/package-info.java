/** All meters of a node in one list, and its Prometheus text format. System tables and the metrics page read the same list. */
@NullMarked
package io.millrace.database.meter;

import org.jspecify.annotations.NullMarked;
