/** Array. */
@NullMarked
package io.millrace.values.type.array;

import org.jspecify.annotations.NullMarked;
