package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.storage.store.MetaSpace;
import java.util.List;
import java.util.Optional;

/** The catalog in the node's store. */
public final class StoredCatalog implements CatalogStore {

    /** Holds a catalog that has only dropped tables. */
    private static final String DROPS_KEY = "unfinished-drops";

    private final MetaSpace space;
    private final CatalogRecords records;

    public StoredCatalog(MetaSpace space) {
        this.records = new CatalogRecords(space);
        this.space = space;
    }

    @Override
    public Optional<Catalog> load() {
        return records.load();
    }

    @Override
    public void save(Catalog catalog) {
        records.save(catalog);
    }

    @Override
    public List<TableEntry> loadUnfinishedDrops() {
        byte[] stored = space.get(DROPS_KEY);
        return stored == null ? List.of()
                : CatalogCodec.decode(stored).dropped().stream().map(DroppedTable::table).toList();
    }

    @Override
    public void saveUnfinishedDrops(List<TableEntry> tables) {
        space.put(DROPS_KEY, CatalogCodec
                .encode(Catalog.EMPTY.withDropped(tables.stream().map(table -> new DroppedTable(table, 0)).toList())));
    }
}
