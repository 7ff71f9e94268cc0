/** UUID. */
@NullMarked
package io.millrace.values.type.uuid;

import org.jspecify.annotations.NullMarked;
