package io.millrace.database.table.engine;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.database.table.outbox.OutboxDestination;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.quorum.TableQuorum;
import java.util.Optional;

/** An engine whose rows leave the cluster through an {@link Outbox}. Its kind has {@link TableKind.Feature#OUTBOX}. */
public non-sealed interface OutboxEngine extends TableEngine {
    /** Of an open engine. The engines of the table's later entries take it over. */
    Outbox outbox();

    /** Of an open engine. */
    OutboxDestination destination();

    /** The engine need not be open. */
    TableLayout outboxLayout();

    /**
     * Asks the destination of an open engine whether it has got rows, from any writer.
     *
     * @throws RetriableException it does not answer
     */
    boolean hasSentRows();

    @Override
    default Optional<TableQuorum> quorum() {
        return outbox().quorum();
    }

    /** Empty for other engines. */
    static Optional<Outbox> outboxOf(TableEngine open) {
        return open instanceof OutboxEngine engine ? Optional.of(engine.outbox()) : Optional.empty();
    }
}
