/** Nothing, and the type of a bare NULL. */
@NullMarked
package io.millrace.values.type.nothing;

import org.jspecify.annotations.NullMarked;
