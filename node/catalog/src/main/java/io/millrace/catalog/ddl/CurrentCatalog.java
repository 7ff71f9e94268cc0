package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlTruncatedException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.function.Supplier;

/** The catalog for code that deletes rows based on it, and so must not use a stale one. Any thread. */
public record CurrentCatalog(DdlLog log, WriterFence fence, Supplier<Catalog> applied) {
    /**
     * The table for which the node has sent the running statement. It belongs to the whole statement: every part of the statement that
     * reads the current catalog must stop once that table is dropped.
     */
    private static final ScopedValue<TableEntry> OWNER = ScopedValue.newInstance();

    /** Runs statements that a node sends for a table. Once that is dropped their names may mean other tables, so {@link #require} aborts them. */
    public static void onBehalfOf(TableEntry owner, Runnable statements) {
        ScopedValue.where(OWNER, owner).run(statements);
    }

    /**
     * A catalog that has every statement which was logged before this call.
     *
     * @throws RetriableException this node has not applied them all yet, or cannot tell
     */
    public Catalog require() {
        try {
            long end = fence.readSettled(() -> {
                fence.writeOnce(List.of()); // reads after a write see all earlier writes
                return log.lastIndex().orElse(DdlLog.START);
            });
            Catalog catalog = applied.get();
            log.requireKept(catalog.ddlIndex());
            if (catalog.ddlIndex() < end) {
                throw new RetriableException(
                        "this node has applied the DDL log up to " + catalog.ddlIndex() + " of " + end);
            }
            if (OWNER.isBound() && catalog.byUuid(OWNER.get().uuid()).isEmpty()) {
                throw new UserException(ErrorCode.ABORTED, "Table " + OWNER.get().name() + " was dropped meanwhile");
            }
            return catalog;
        } catch (UnknownOutcomeException | DdlTruncatedException e) {
            throw new RetriableException("the end of the DDL log cannot be read", e);
        }
    }
}
