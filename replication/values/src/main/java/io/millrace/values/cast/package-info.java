/** CAST and the common type of any types. NULLs, dictionaries and texts are handled here, the rest by the types' own rules. */
@NullMarked
package io.millrace.values.cast;

import org.jspecify.annotations.NullMarked;
