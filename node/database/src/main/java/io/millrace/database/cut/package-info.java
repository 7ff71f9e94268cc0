/**
 * The cut of a cluster: definitions, parts and ledgers of one instant. {@link io.millrace.storage.cut} has the steps. This package says
 * which logs and ledgers belong to which tables, and makes sure that definitions, shards and placements are those of that instant: it tries
 * again if one of them has changed meanwhile, and the marker cannot pass an ON CLUSTER statement that only some shards have run.
 */
@NullMarked
package io.millrace.database.cut;

import org.jspecify.annotations.NullMarked;
