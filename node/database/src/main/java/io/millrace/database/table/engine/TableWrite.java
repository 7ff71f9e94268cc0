package io.millrace.database.table.engine;

import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.keyvalue.KeeperPut;
import io.millrace.database.table.mergetree.InsertGate;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.OutboxDestination;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.InsertRows;
import java.util.function.UnaryOperator;

/** How the rows for one table take part in the commit of an insert. */
public sealed interface TableWrite {
    /**
     * The rows become parts, committed together with those of all other tables.
     *
     * @param isDeduplicating whether the table drops blocks that it has seen
     * @param merge applies the rule of the engine, for {@code optimize_on_insert}
     */
    record Parts(TableReplica replica, InsertRows rows, boolean isDeduplicating,
            UnaryOperator<InsertRows> merge, InsertGate gate) implements TableWrite {}

    /** The rows become znodes, in the same commit. */
    record Keys(KeeperPut put) implements TableWrite {}

    /** The rows become messages: in the outbox, with the same commit; or sent before the commit, at least once. */
    record Messages(KafkaAccess topic, Outbox outbox) implements TableWrite {}

    /** The rows become a part in the outbox, with the same commit. There is no other way for them. */
    record Outgoing(OutboxDestination destination, Outbox outbox) implements TableWrite {}

    /** The rows go to another system before the commit: at least once. */
    record BeforeCommit(Runnable send) implements TableWrite {}

    /** The table keeps the block itself once the commit has succeeded: at most once. */
    record AfterCommit(Runnable keep) implements TableWrite {}

    /** The rows are not kept. */
    record None() implements TableWrite {}
}
