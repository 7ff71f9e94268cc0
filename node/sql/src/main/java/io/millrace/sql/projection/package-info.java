/**
 * Reads a table through one of its projections. Only some parts may have it, and merges change which. So the plan has one scan of a
 * {@link ProjectedTable}, which divides the parts when it is opened and reads both kinds at the same moment.
 */
@NullMarked
package io.millrace.sql.projection;

import org.jspecify.annotations.NullMarked;
