/**
 * The bytes of aggregate states, and the pieces that accumulators build them from.
 *
 * <p>Parts store states exactly as RowBinary sends them, so <b>a layout never changes</b>, and neither does a hash in it. The layouts are
 * those of ClickHouse 26.7, except where they start with the own mark. {@code RecordedStatesTest} holds recorded bytes of each.
 * Projections also store the states of plain calls, which are exact; {@code CompiledProjectionTest} reads recorded ones.
 *
 * <h2>Terms</h2>
 * Numbers are little-endian. {@code n} is a count as a varint, {@code T} a value as RowBinary has it, {@code flag} a byte 0 or 1. An
 * {@code element} is a plain number, or else a varint size and a value in a {@link io.millrace.sql.aggregate.state.ValueLayout}. The
 * <i>own mark</i> is {@code FFFFFFFF 4D 01 FFFF}; 01 is its version. No state of ClickHouse's for the same function starts like that.
 *
 * <h2>Layout</h2>
 * The examples are of the UInt8 values 1 and 2.
 * <pre>
 * count                  n                                                       02
 * sum, groupBit…         the result                                              0300000000000000
 * sumKahan               f64 sum, f64 excess
 * avg                    sum (16 bytes or more for types with a scale), n        0300000000000000 02
 * min, max, any, anyLast flag, T if set                                          01 01
 *   of a String          i32 length + 1 (-1: none), bytes, 00                    02000000 31 00
 * …_respect_nulls        01 none | 02 NULL | 03 T
 * argMin, argMax         argument, then key, each as for min                     0101 0101
 * var…, stddev…          count, Σx, Σxx as f64; f32 for Float32 arguments
 * covar…, corr           count, Σx, Σy, Σxy; corr also Σxx, Σyy
 * uniq                   u8 degree, n ≤ 65536, u32 hashes                        00 02 2CCBC234 E7830665
 * uniqExact              n, numbers and UUIDs as T, all else as SipHash-128      02 01 02
 * groupArray             n, elements; groupUniqArray the same                    02 01 02
 * groupArrayLast         n, elements in the order of the ring, u64 rows
 * quantile               u64 8192, u64 rows, generator as String, up to 8192 T
 * quantileExact…         n, T                                                    02 01 02
 * quantileExactWeighted  n, (T, u64 weight)
 * quantileBFloat16       n, (u16, u64 count)
 * quantileTiming         01 u16 count, u16 | 02 u64 count, u16 | 03 u64 count, 2835 u64 bins
 * quantileTDigest        n ≤ 2048, (f32 mean, f32 weight)                        02 0000803F0000803F 000000400000803F
 * quantileDD             02 f64 gamma, f64 0; 01 bins; 03 bins of negative values; 04 f64 zeros
 *   bins                 04 n, (zigzag step of the key, f64) | only read: 0C n, zigzag first key, zigzag step, f64
 * sumMap, … of arrays    n, (key T, each value T in the type of its sum); version 0, only read: in the argument's type
 * quantile…Weighted      Timing and TDigest: as without weights
 * sumCount               sum, n
 * skew…, kurt…           count, Σx, Σxx, Σxxx; kurt also Σxxxx; as for var
 * var…Stable             n, f64 mean, f64 squared distances from it; stddev the same
 * covar…Stable           n, f64 means of x and y, f64 products of distances; corrStable also the squares of x and y
 * simpleLinearRegression u64 count, f64 Σx, Σy, Σxx, Σxy
 * …TTest                 f64 count, Σx, Σxx, each for the first and the second sample
 * boundingRatio          01 none | 00, f64 x and y of the leftmost point, of the rightmost point
 * rankCorr, lttb         n, n, all x as f64, all y as f64
 * histogram              f64 least, f64 greatest, n ≤ 2 bins, (f64 mean, f64 weight)
 * windowFunnel           flag (ignored), u64 count, (T time, u8 step)
 * sequenceMatch, …Count  flag (ignored), u64 count, (T time, u64 conditions)
 * retention              u32 conditions
 * deltaSum               T sum, T first, T last, flag; deltaSumTimestamp has a time after first and after last
 * groupBitmap            see sql.function.bitmap                                 00 02 01 02
 * groupArrayMoving…      n, running totals of 8 bytes
 *
 * uniqCombined, uniqCombined64, uniqHLL12, uniqTheta    own mark, then as uniq
 * topK, topKWeighted, anyHeavy                          own mark, n, (T, varint count)
 * entropy, uniqUpTo, singleValueOrNull                  as topK
 * groupArraySorted                                      own mark, n, T in order
 * groupConcat                                           own mark, then as groupArray
 * intervalLengthSum, maxIntersections…                  own mark, n, (T start, T end)
 * quantileDeterministic                                 own mark, n ≤ 8192, (i32 hash, f64)
 * avgWeighted                                           own mark, f64 sum, f64 weight
 *
 * -If, -Array, -Merge, -State   the inner state
 * -OrNull, -OrDefault           the inner state, flag
 * -Distinct                     n, elements
 * -ForEach                      u64 length, inner states
 * -Map                          n, (key, inner state)
 * -Resample                     an inner state for each interval
 * -ArgMin, -ArgMax              the inner state, then the key as for min
 * Nullable arguments            flag, the inner state if set; no flag for count and a few others, see AggregateRegistry
 * </pre>
 *
 * <h2>Guarantees</h2>
 * <ul>
 * <li>The same states merged in the same order give the same bytes on every machine. ClickHouse may write a set in another order; both
 * read any order.
 * <li>States of approximate functions are bounded in size.
 * <li>A state is checked when it enters a column, by the code that merges it later. No count is trusted before its bytes are there. A
 * state has no checksum: changed bytes that are still a valid state pass.
 * </ul>
 */
@NullMarked
package io.millrace.sql.aggregate.state;

import org.jspecify.annotations.NullMarked;
