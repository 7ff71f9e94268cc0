package io.millrace.database.session;

import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What passes between a client and its statement, besides the text and the result. Called on the statement's thread. */
public interface ClientLink {
    /** A client that sends only the text. */
    ClientLink NONE = new ClientLink() {};

    /** Tables that came with the statement. The client interface closes them. */
    default Collection<TemporaryTable> externalTables() {
        return List.of();
    }

    /** The statement starts to run. Another thread may read the context's counters and cancel it. */
    default void started(QueryContext context) {}

    /** The statement will outlive its answer, so the client's leaving must not cancel it. */
    default void goesOnAlone() {}

    /** From now on the statement only waits, and does not count for {@code max_concurrent_queries}. */
    default void releaseSlot() {}

    /**
     * Asks for the rows of an INSERT that has none in its text.
     *
     * @param columns what the blocks should have
     * @return gives block after block, then null; empty if this client cannot send blocks
     */
    default Optional<Supplier<@Nullable Block>> requestRows(TableDefinition table, Schema columns,
            SettingValues settings) {
        return Optional.empty();
    }
}
