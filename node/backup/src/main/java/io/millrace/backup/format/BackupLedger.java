package io.millrace.backup.format;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import java.util.UUID;

/**
 * A ledger at the cut. A topic partition that has none had no message committed.
 *
 * @param kafkaCluster the id of its Kafka cluster; empty if that is not known
 */
public record BackupLedger(UUID kafkaTable, LedgerKey key, LedgerState state, String kafkaCluster) {}
