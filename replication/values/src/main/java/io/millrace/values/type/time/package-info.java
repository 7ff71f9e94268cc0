/** Date, Date32, DateTime and DateTime64. */
@NullMarked
package io.millrace.values.type.time;

import org.jspecify.annotations.NullMarked;
