/** Reading and writing many values of a column at once, whatever its physical shape. */
@NullMarked
package io.millrace.sql.bulk;

import org.jspecify.annotations.NullMarked;
