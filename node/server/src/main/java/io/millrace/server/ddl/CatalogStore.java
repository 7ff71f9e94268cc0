package io.millrace.server.ddl;

import io.millrace.server.catalog.Catalog;
import java.util.Optional;

/** Where a node keeps its catalog. */
public interface CatalogStore {
    Optional<Catalog> load();

    /** Durable when it returns. */
    void save(Catalog catalog);
}
