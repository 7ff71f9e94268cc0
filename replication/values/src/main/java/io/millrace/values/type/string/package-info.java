/** String and FixedString. */
@NullMarked
package io.millrace.values.type.string;

import org.jspecify.annotations.NullMarked;
