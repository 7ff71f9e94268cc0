package io.millrace.backup.format;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import java.util.UUID;

/**
 * A ledger at the cut. A topic partition that has none had no message committed.
 *
 * @param kafkaCluster the id of its Kafka cluster; empty if that is not known
 */
public record BackupLedger(@Stored("table") UUID kafkaTable, @Stored(inline = true) LedgerKey key, LedgerState state,
        String kafkaCluster) {
    static final JsonCodec<BackupLedger> CODEC = JsonCodec.bare(BackupLedger.class,
            StoredAs.text(LedgerState.class, LedgerState::encode, text -> LedgerState.decode(text, "ledger")));
}
