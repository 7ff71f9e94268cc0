/**
 * Skip indexes: what they store, and how a filter is tested against it.
 *
 * <h2>Terms</h2>
 * A <i>summary</i> describes the values of an index's expressions in GRANULARITY granules. A <i>probe</i> tests one condition against a
 * summary. The <i>signature</i> of an index holds its type, granularity and expressions, the ids and types of the columns it reads, and
 * the time zone and settings that the expressions depend on. Parts list their indexes by signature, not by name.
 *
 * <h2>Layout</h2>
 * Numbers are little-endian; {@code sized} is a length (4) and bytes. Chunks are encoded as in {@code storage.part}.
 * <pre>
 * summary       0 unknown: an expression failed, or there are too many values
 *               1 and, by the type of the index:
 * minmax        rowCount(4) = 4, a sized chunk for each expression: least, greatest, NULL, NaN. Another value stands in for a missing one
 * set           rowCount(4), a sized chunk for each expression: the distinct combinations
 * bloom_filter, ngrambf_v1, tokenbf_v1
 *               for each expression: hashCount(1), sized bits
 * </pre>
 * The signature begins with the version of this layout and of the hashes. Raise it also when a function changes its results; indexes that
 * cannot be affected keep the earlier one.
 *
 * <h2>Guarantees</h2>
 * A probe says no only if no row of the summary can pass. A part without the signature is read in full, so an index that was defined
 * anew, or whose column changed its type, never meets old summaries. An index never fails an insert or a merge because of a value.
 */
@NullMarked
package io.millrace.database.table.index;

import org.jspecify.annotations.NullMarked;
