package io.millrace.database.table.definition;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Fits blocks in memory that were inserted before an ALTER to the table as it is now. Immutable; any thread. */
public final class OlderBlocks {
    private final TableEntry table;
    private final ServerDefaults server;
    private final TargetColumns defaults;

    public OlderBlocks(TableEntry table, ServerDefaults server) {
        this.table = table;
        this.server = server;
        this.defaults = new TargetColumns(Definitions.of(table, List.of()), server.zone(), server.contexts());
    }

    /** @param then the table when the block was inserted */
    public Block fit(Block block, TableEntry then) {
        if (then.schemaVersion() == table.schemaVersion()) {
            return block;
        }
        List<Field> fields = new ArrayList<>();
        Map<String, Column> kept = new LinkedHashMap<>();
        for (CatalogColumn column : table.columns().stream().filter(CatalogColumn::isStored).toList()) {
            CatalogColumn old = then.column(column.id()).orElse(null);
            if (old != null) {
                fields.add(new Field(column.name(), column.type()));
                kept.put(column.name(), new StoredCast(table, column, server.contexts())
                        .apply(block.column(old.name()), old.type(), then.schemaVersion()));
            } else if (then.schemaVersion() > table.schemaVersion()) {
                throw StoredCast.outdated(table.name().toString(), "column " + column.name());
            }
        }
        Block complete = defaults.complete(new Block(new Schema(fields), List.copyOf(kept.values()), block.rowCount()),
                null);
        // Stored values of a MATERIALIZED column stay.
        return new Block(complete.schema(),
                complete.schema()
                        .fields()
                        .stream()
                        .map(f -> kept.getOrDefault(f.name(), complete.column(f.name())))
                        .toList(),
                block.rowCount());
    }
}
