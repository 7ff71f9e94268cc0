/**
 * Reading and writing many values of a column at once, whatever its physical shape.
 *
 * <p>{@link io.millrace.sql.bulk.KeyIndex} numbers keys. Where a batch can have only few of them, {@code DenseCodes} picks the rows that
 * need a lookup. {@code KeyLayout} packs those into words and byte strings, and a {@code KeyTable} finds them: {@code LongTable} if they
 * are one word, else {@code WideKeyTable}.
 */
@NullMarked
package io.millrace.sql.bulk;

import org.jspecify.annotations.NullMarked;
