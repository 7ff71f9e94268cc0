/** Map. */
@NullMarked
package io.millrace.values.type.map;

import org.jspecify.annotations.NullMarked;
