package io.millrace.database.table.outbox;

import io.millrace.database.system.OutboxStatus;
import io.millrace.ingest.settings.ViewDelivery;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.type.Block;
import java.util.Optional;

/** Where an outbox sends, by one definition of its table. Any thread. */
public interface OutboxDestination {
    OutboxKind kind();

    /** The table's name, for messages. */
    String table();

    /** The layout of new outbox parts. */
    TableLayout layout();

    OutboxRules rules();

    /** Whether the caller of {@link Outbox#admit} may send rows itself. */
    default ViewDelivery delivery() {
        return ViewDelivery.EXACTLY_ONCE;
    }

    /** Why nothing can be sent there exactly once; empty if it can. Asked before the outbox is created, on its thread. */
    default Optional<String> probe(String senderId) {
        return Optional.empty();
    }

    /** Rows of the table as an outbox part holds them. The same rows always give the same result. */
    Block pack(Block rows);

    /** @throws io.millrace.values.error.UserException the destination, as it is set up now, would not take these rows */
    default void requireSendable(Block packed) {}

    /** Does not contact the destination yet. */
    OutboxSender newSender(OutboxQueue queue, String senderId);

    OutboxStatus.Details details();
}
