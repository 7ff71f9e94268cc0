/**
 * The keys of the rows that WITH FILL adds.
 *
 * <p>A <i>position</i> stands for a key's value. It is a signed long that grows in the order of the rows, whatever the type and direction.
 */
@NullMarked
package io.millrace.sql.fill;

import org.jspecify.annotations.NullMarked;
