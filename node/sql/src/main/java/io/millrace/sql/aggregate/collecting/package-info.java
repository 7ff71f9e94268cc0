/** Functions that collect values, or count the distinct ones. */
@NullMarked
package io.millrace.sql.aggregate.collecting;

import org.jspecify.annotations.NullMarked;
