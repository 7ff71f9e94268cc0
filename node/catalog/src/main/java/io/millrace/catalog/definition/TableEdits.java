package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Copies of a table's entry with one piece replaced and the next schema version. Pure. */
final class TableEdits {
    private TableEdits() {}

    static DdlStatement.TableElements elementsOf(TableEntry table) {
        return switch (table.create()) {
            case DdlStatement.CreateView view -> view.definition();
            case DdlStatement.CreateMaterializedView view -> view.definition();
            default -> ((DdlStatement.CreateTable) table.create()).definition();
        };
    }

    static TableEntry withColumns(TableEntry table, List<CatalogColumn> columns, int nextColumnId) {
        return edited(table, elementsOf(table).withColumns(columns.stream().map(CatalogColumn::written).toList()),
                table.storage(), columns, nextColumnId);
    }

    /** @param elements with the same columns as before */
    static TableEntry withElements(TableEntry table, DdlStatement.TableElements elements) {
        return edited(table, elements, table.storage(), table.columns(), table.nextColumnId());
    }

    static TableEntry withStorage(TableEntry table, DdlStatement.Storage storage) {
        return edited(table, elementsOf(table), storage, table.columns(), table.nextColumnId());
    }

    static TableEntry withComment(TableEntry table, @Nullable String comment) {
        return new TableEntry(statement(table, elementsOf(table), table.storage(), comment), table.kind(),
                table.columns(), table.nextColumnId(), table.schemaVersion() + 1, table.isDetached());
    }

    private static TableEntry edited(TableEntry table, DdlStatement.TableElements elements,
            DdlStatement.Storage storage, List<CatalogColumn> columns, int nextColumnId) {
        return new TableEntry(statement(table, elements, storage, table.comment().isEmpty() ? null : table.comment()),
                table.kind(), columns, nextColumnId, table.schemaVersion() + 1, table.isDetached());
    }

    private static DdlStatement statement(TableEntry table, DdlStatement.TableElements elements,
            DdlStatement.Storage storage, @Nullable String comment) {
        return switch (table.create()) {
            case DdlStatement.CreateTable s -> new DdlStatement.CreateTable(s.mode(), s.temporary(), s.ifNotExists(),
                    s.name(), s.uuid(), s.cluster(), elements, storage, s.as(), comment);
            case DdlStatement.CreateView s -> new DdlStatement.CreateView(s.orReplace(), s.ifNotExists(), s.name(),
                    s.uuid(), s.cluster(), elements, s.query(), comment, s.security());
            case DdlStatement.CreateMaterializedView s ->
                new DdlStatement.CreateMaterializedView(s.orReplace(), s.ifNotExists(), s.name(), s.uuid(), s.cluster(),
                        s.target(),
                        elements, s.storage(), s.populate(), s.refresh(), s.query(), comment, s.security());
            default -> throw new IllegalStateException("not a table: " + table.create());
        };
    }
}
