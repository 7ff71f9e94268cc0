/** Types, columns and the text of values. Pure: no thread, no file, no network. */
@NullMarked
package io.millrace.values;

import org.jspecify.annotations.NullMarked;
