/** The list of all types. */
@NullMarked
package io.millrace.values.registry;

import org.jspecify.annotations.NullMarked;
