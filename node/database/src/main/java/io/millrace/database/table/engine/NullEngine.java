package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Optional;

/** Keeps nothing; its views see every block. */
record NullEngine(TableEntry entry, ServerDefaults server) implements TableEngine {
    @Override
    public void check(Catalog after, boolean isNew) {
        Definitions.checkColumns(describe(), server);
    }

    @Override
    public TableSource rows() {
        return new NoRows(describe(), Optional.empty());
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        return new TableWrite.None();
    }
}
