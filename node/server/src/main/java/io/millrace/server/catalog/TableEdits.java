package io.millrace.server.catalog;

import io.millrace.sql.syntax.DdlStatement;
import java.util.List;

/** Copies of a table's entry with one piece replaced and the next schema version. Pure. */
final class TableEdits {
    private TableEdits() {}

    static DdlStatement.TableElements elementsOf(TableEntry table) {
        return ((DdlStatement.CreateTable) table.create()).definition();
    }

    static TableEntry withColumns(TableEntry table, List<CatalogColumn> columns, int nextColumnId) {
        DdlStatement.TableElements old = elementsOf(table);
        return edited(table, new DdlStatement.TableElements(columns.stream().map(CatalogColumn::written).toList(),
                old.indexes(), old.constraints()), table.storage(), columns, nextColumnId);
    }

    /** @param elements with the same columns as before */
    static TableEntry withElements(TableEntry table, DdlStatement.TableElements elements) {
        return edited(table, elements, table.storage(), table.columns(), table.nextColumnId());
    }

    static TableEntry withStorage(TableEntry table, DdlStatement.Storage storage) {
        return edited(table, elementsOf(table), storage, table.columns(), table.nextColumnId());
    }

    private static TableEntry edited(TableEntry table, DdlStatement.TableElements elements,
            DdlStatement.Storage storage, List<CatalogColumn> columns, int nextColumnId) {
        DdlStatement.CreateTable old = (DdlStatement.CreateTable) table.create();
        return new TableEntry(
                new DdlStatement.CreateTable(old.mode(), old.temporary(), old.ifNotExists(), old.name(), old.uuid(),
                        old.cluster(), elements, storage, old.as(), old.comment()),
                table.kind(), columns, nextColumnId, table.schemaVersion() + 1, table.isDetached());
    }
}
