package io.millrace.backup.write;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.LedgerKey;
import java.util.function.Consumer;

/** What a backup reads beside its cut, and after it. */
interface UncutState {
    /** @return false if this node cannot know them */
    boolean readKeeperRows(TableEntry table, Consumer<byte[]> to);

    /** Empty if it is not known. */
    String kafkaClusterOf(LedgerKey ledger);
}
