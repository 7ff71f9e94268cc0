package io.millrace.database.cut;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import java.util.UUID;

/**
 * A ledger at the cut. The cut's tables have the rows of exactly the messages before its next offset.
 *
 * @param kafkaTable the UUID of a table that consumes by it. A ledger that several tables share comes once for each
 * @param state      its owner, its token and the names of its gaps may be those of a moment earlier
 */
public record CutLedger(UUID kafkaTable, LedgerKey key, LedgerState state) {}
