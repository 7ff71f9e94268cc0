package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.keyvalue.ZnodeMap;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.keyvalue.KeeperRows;
import io.millrace.database.table.keyvalue.RowEdit;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.UUID;

/** Rows by key in ZooKeeper, the same for all nodes. A node holds nothing. */
record KeeperMapEngine(TableEntry entry, ServerDefaults server, StorageServices storage) implements SmallEngine {
    @Override
    public TableDefinition describe() {
        return Definitions.of(entry, List.of(), List.of(),
                List.of(Expression.Identifier.of(KeeperMapDefinition.of(entry).key())), List.of());
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        Definitions.checkColumns(describe(), server);
        KeeperRows.check(KeeperMapDefinition.of(entry));
    }

    @Override
    public KeeperRows rows() {
        return new KeeperRows(describe(), KeeperMapDefinition.of(entry), storage.context());
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        return new TableWrite.Keys(rows().put(rows));
    }

    @Override
    public void edit(List<RowEdit> edits, QueryContext context) {
        edits.forEach(rows()::edit);
    }

    @Override
    public void clear() {
        rows().clear();
    }

    @Override
    public void dropShared(Catalog after) {
        UUID id = KeeperMapDefinition.of(entry).mapId();
        if (KeeperMapDefinition.allOf(after).noneMatch(other -> other.mapId().equals(id))
                && !storage.replicas().isOfLaterTable(id, ZnodeMap.rootOf(id))) {
            rows().drop();
        }
    }
}
