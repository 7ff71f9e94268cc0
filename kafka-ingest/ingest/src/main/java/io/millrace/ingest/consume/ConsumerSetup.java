package io.millrace.ingest.consume;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.thread.Threads;
import io.millrace.ingest.budget.IngestBudget;

/** What all consumers of a table are made of. Those who put a consumer together hand each of its parts what that one uses. */
record ConsumerSetup(KafkaTableConsumer.Identity identity, Subscription subscription, BlockRules blocks, Timing timing,
        PauseSwitch pauses, Threads threads, Failpoints failpoints, IngestBudget memory) {

    /** As {@code database.table}. */
    String tableName() {
        return identity.database() + "." + identity.table();
    }
}
