/**
 * Moves ledgers from any node, with or without consumers.
 *
 * <p>
 * A seek is one ZooKeeper transaction for each topic partition. It takes the ledger with the next epoch, sets the offset and records a
 * gap. So the previous owner is fenced like after any other change of owner, and a crash leaves a ledger either moved or unchanged. The
 * gap has the seek's token: after a lost reply, the seek is not applied twice even if a consumer has committed since.
 *
 * <p>
 * The transaction also touches {@code /kafka/<group>}. Consumers watch that znode and take moved ledgers again. This only saves time;
 * safety depends on the ledger's version alone.
 */
@NullMarked
package io.millrace.ingest.seek;

import org.jspecify.annotations.NullMarked;
