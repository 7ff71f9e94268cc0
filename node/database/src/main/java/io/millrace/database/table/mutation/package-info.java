/**
 * What DELETE, UPDATE, CLEAR COLUMN and MATERIALIZE COLUMN do to rows. {@code storage.mergescheduler} decides when and where.
 *
 * <p>A statement becomes a {@link MutationProgram}, which is stored in the table's log. The program gives the same result on every
 * replica and at any time. It holds the values of subqueries, parameters and {@code now()}, and it names columns by id and type, so
 * a later ALTER does not change its meaning.
 *
 * <p>A column that is computed again may look into a dictionary. As with {@code rand()}, the one replica that rewrites a part decides
 * its values. A condition may do neither.
 */
@NullMarked
package io.millrace.database.table.mutation;

import org.jspecify.annotations.NullMarked;
