package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.file.FileTable;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Block;
import java.util.List;

/** Rows in a file on this node. Every node has the definition, and each has a file of its own. */
public record FileEngine(TableEntry entry, ServerDefaults server) implements TableEngine {

    public FileTable table() {
        return new FileTable(entry, server);
    }

    @Override
    public TableDefinition describe() {
        return FileTable.describe(entry);
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        table().checkPath();
        Definitions.checkColumns(describe(), server);
    }

    @Override
    public TableSource rows() {
        return table().rows();
    }

    @Override
    public void checkWritable() {
        table().checkWritable();
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        return new TableWrite.BeforeCommit(() -> table().write(rows));
    }

    @Override
    public void clear() {
        table().truncate();
    }

    /** A file that the definition names stays. */
    @Override
    public void drop() {
        server.files().deleteTable(entry.uuid());
    }
}
