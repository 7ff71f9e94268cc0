/**
 * The hash join, in memory and on disk.
 *
 * <h2>Terms</h2>
 * The build side ({@code BuildSide}) is read first, into a hash table; the probe side streams by. A {@code Probe} is one batch of that
 * stream with the rows that it matches; a {@code Piece} makes a bounded part of its output. A <i>pass</i> is a table that fits into memory,
 * and the rows of the stream that may match it.
 *
 * <h2>Steps</h2>
 * <pre>
 * 1 load    the build side is read while the room allows it. If all fits, it becomes one table, and the stream is probed as it comes
 * 2 spill   otherwise both sides are written to a temporary file, in partitions by the hash of the key
 * 3 split   a partition that is still too large is split again, and its most frequent key gets a partition of its own
 * 4 one key a partition of one key is cut into several passes, each over all of its stream; an ASOF JOIN splits it by value instead
 * 5 passes  one after the other, while other threads build the next tables
 * </pre>
 *
 * A table whose keys have many rows also indexes them by the equalities in each alternative of an OR, in memory and in each pass.
 *
 * <h2>Guarantees</h2>
 * Every step keeps the order of the rows of one key, so ANY and ASOF choose the same rows in memory and on disk. In memory, rows come out in
 * the order of the stream, with any number of threads. Memory is bounded however many rows match.
 */
@NullMarked
package io.millrace.sql.join;

import org.jspecify.annotations.NullMarked;
