/** Enum8 and Enum16. */
@NullMarked
package io.millrace.values.type.enumeration;

import org.jspecify.annotations.NullMarked;
