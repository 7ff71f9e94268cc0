package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import java.util.List;
import java.util.Optional;

/** Where a node keeps its catalog. */
public interface CatalogStore {
    Optional<Catalog> load();

    /** Durable when it returns. */
    void save(Catalog catalog);

    /** The tables of the last {@link #saveUnfinishedDrops}. */
    List<TableEntry> loadUnfinishedDrops();

    /** Durable when it returns. */
    void saveUnfinishedDrops(List<TableEntry> tables);
}
