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

    /** Of the parcels that are made now. */
    TableLayout layout();

    OutboxRules rules();

    ViewDelivery delivery();

    /** Why nothing can be sent there exactly once; empty if it can. Asked before the outbox is created, on its thread. */
    Optional<String> probe(String senderId);

    /** Rows of the table as a parcel holds them. The same rows always give the same result. */
    Block pack(Block rows);

    /** @throws io.millrace.values.error.UserException the destination would never take these rows */
    void requireSendable(Block packed);

    /** Does not contact the destination yet. */
    OutboxSender newSender(OutboxQueue queue, String senderId);

    OutboxStatus.Details details();
}
