package io.millrace.database.table.distributed;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.storage.sweep.SweptTables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Tells the deletion of cold parts which tables there are, and where their logs lie. For any thread. */
public record SweptCatalog(CurrentCatalog catalog, ShardPaths paths) implements SweptTables {
    @Override
    public Set<UUID> stored() {
        return catalog.require().storedTables().map(TableEntry::uuid).collect(Collectors.toSet());
    }

    @Override
    public Map<UUID, List<TablePath>> logsOf(Set<UUID> tables) {
        Tables trees = new Tables(paths.znodes());
        Map<UUID, List<TablePath>> logs = new HashMap<>();
        catalog.require()
                .storedTables()
                .filter(table -> tables.contains(table.uuid()))
                .forEach(table -> logs.put(table.uuid(), paths.of(table)
                        .stream()
                        .map(ShardPaths.ShardPath::path)
                        .filter(path -> trees.head(path).isPresent())
                        .toList()));
        return logs;
    }
}
