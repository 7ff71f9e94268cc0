package io.millrace.database.statement.define;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.outbox.OutboxFreeze;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import java.util.List;

/** Refuses a statement that would drop or replace a table whose outbox has rows, in any shard. Owned by the statement's thread. */
final class UnsentRowsGuard implements AutoCloseable {
    private final OutboxFreeze freeze;
    private final boolean discardsLakeRows;
    private Catalog checked = Catalog.EMPTY;
    private List<TableEntry> dropped = List.of();

    UnsentRowsGuard(StorageServices storage, SettingValues settings) {
        this.freeze = new OutboxFreeze(storage);
        this.discardsLakeRows = settings.get(QuerySettings.ICEBERG_DISCARD_UNSENT_ROWS);
    }

    /** Every statement that drops is logged in place, because on a node that lags it could drop a table that the node does not know. */
    DdlGuard asDdlGuard() {
        return new DdlGuard(this::note,
                statement -> statement instanceof DdlStatement.Drop || DropLimits.replaced(statement).isPresent(),
                () -> freeze.ops(checked, dropped));
    }

    private void note(Catalog before, CatalogStep step) {
        checked = before;
        dropped = OutboxFreeze.dropped(before, step.next())
                .stream()
                .filter(table -> !(discardsLakeRows && table.kind() == TableKind.ICEBERG))
                .toList();
    }

    @Override
    public void close() {
        freeze.close();
    }
}
