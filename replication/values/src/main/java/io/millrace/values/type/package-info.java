/**
 * What all types share, and Nullable and LowCardinality, which wrap the others. Each other type has a package below this one.
 *
 * <p>A <i>type</i> says what values mean. A <i>block</i> is a schema (names and types) with one column per field, all of the same row
 * count. {@link io.millrace.values.type.ValueText} turns a value into text and back.
 */
@NullMarked
package io.millrace.values.type;

import org.jspecify.annotations.NullMarked;
