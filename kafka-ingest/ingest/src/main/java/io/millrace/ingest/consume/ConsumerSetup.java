package io.millrace.ingest.consume;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.thread.Threads;
import io.millrace.ingest.budget.IngestBudget;

/** The dependencies shared by all consumers of a table. The code that builds a consumer gives each component only what it uses. */
record ConsumerSetup(KafkaTableConsumer.Identity identity, Subscription subscription, BlockRules blocks, Timing timing,
        PauseSwitch pauses, AwaitedOffsets awaited, Threads threads, Failpoints failpoints, IngestBudget memory) {

    /** As {@code database.table}. */
    String tableName() {
        return identity.database() + "." + identity.table();
    }
}
