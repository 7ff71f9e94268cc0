package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Copies of a table's entry with one piece replaced and the next schema version. Pure. */
final class TableEdits {
    private TableEdits() {}

    static TableEntry withColumns(TableEntry table, List<CatalogColumn> columns, int nextColumnId) {
        DdlStatement.CreateTableOrView old = table.statement();
        DdlStatement.TableElements elements = old.definition()
                .withColumns(columns.stream().map(CatalogColumn::written).toList());
        return new TableEntry(edited(table, elements, old.storage()), table.kind(), columns, nextColumnId,
                table.schemaVersion() + 1, table.isDetached());
    }

    /** @param elements with the same columns as before */
    static TableEntry withElements(TableEntry table, DdlStatement.TableElements elements) {
        return withStatement(table, edited(table, elements, table.statement().storage()));
    }

    static TableEntry withStorage(TableEntry table, DdlStatement.Storage storage) {
        return withStatement(table, edited(table, table.statement().definition(), storage));
    }

    static TableEntry withComment(TableEntry table, @Nullable String comment) {
        DdlStatement.CreateTableOrView old = table.statement();
        return withStatement(table, old.with(old.name(), old.definition(), old.storage(), comment));
    }

    /** @param create with the same columns as before */
    static TableEntry withStatement(TableEntry table, DdlStatement create) {
        return new TableEntry(create, table.kind(), table.columns(), table.nextColumnId(), table.schemaVersion() + 1,
                table.isDetached());
    }

    private static DdlStatement edited(
            TableEntry table, DdlStatement.TableElements elements, DdlStatement.Storage storage) {
        String comment = table.comment().isEmpty() ? null : table.comment();
        return table.statement().with(table.name(), elements, storage, comment);
    }
}
