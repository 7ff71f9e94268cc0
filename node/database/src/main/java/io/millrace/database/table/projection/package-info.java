/**
 * Projections: what a definition means, and how its rows are derived from those of a part.
 *
 * <h2>Terms</h2>
 * A <i>re-sorted</i> projection has the values of its ORDER BY, then the other columns that its query reads. An <i>aggregating</i> one has
 * the keys of its GROUP BY, then a string for each aggregate call: the state of that call's own accumulator.
 *
 * <h2>Guarantees</h2>
 * The writer of a part derives its projections from the rows that it writes, so no merge, mutation or TTL can leave one behind. The
 * signature and the names of the stored columns hold the ids, versions and types of the table's columns, and the fingerprints of the
 * expressions. So after an ALTER a part's projection is either right or not found.
 */
@NullMarked
package io.millrace.database.table.projection;

import org.jspecify.annotations.NullMarked;
