/**
 * Sets of integers: the states of {@code groupBitmap}, and the functions of them.
 *
 * <h2>Layout</h2>
 * It is ClickHouse's, and durable. {@code n} is a varint, and {@code T} a little-endian integer of the set's type.
 * <pre>
 * 00, n ≤ 32, n T in the order in which they came
 * 01, n, n bytes:
 *   types of up to 32 bits   a Roaring bitmap in its portable format. Narrower values are extended by their sign
 *   types of 64 bits         u64 count, (u32 high half, Roaring bitmap of the low halves)
 * </pre>
 */
@NullMarked
package io.millrace.sql.function.bitmap;

import org.jspecify.annotations.NullMarked;
