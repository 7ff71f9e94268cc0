package io.millrace.database.ddl;

import io.millrace.database.catalog.Catalog;
import io.millrace.database.catalog.CatalogCodec;
import io.millrace.database.catalog.TableEntry;
import io.millrace.storage.store.MetaSpace;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Stores the catalog so that a new table costs about the same however many there are. Owned by the thread {@code ddl}.
 *
 * <p>
 * The key {@code catalog} holds the whole catalog, or the tables that were added to the one under {@code base}. The base is
 * changed only while {@code catalog} is whole, so a crash between two writes loses nothing.
 */
public final class CatalogRecords {
    /** A catalog of fewer tables is always stored whole. */
    static final int MAX_ADDITIONS = 100;
    private static final String KEY = "catalog";
    private static final String BASE_KEY = "base";

    private final MetaSpace space;
    /** The tables of the catalog that this process last stored whole. */
    private final Set<TableEntry> baseTables = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean isBaseStored;

    public CatalogRecords(MetaSpace space) {
        this.space = space;
    }

    public Optional<Catalog> load() {
        return Optional.ofNullable(space.get(KEY)).map(bytes -> CatalogCodec.decode(bytes, space.get(BASE_KEY)));
    }

    public void save(Catalog catalog) {
        if (addsFewTables(catalog)) {
            if (!isBaseStored) {
                space.put(BASE_KEY, Objects.requireNonNull(space.get(KEY)));
                isBaseStored = true;
            }
            space.put(KEY, CatalogCodec.encodeAdditions(catalog, table -> !baseTables.contains(table)));
            return;
        }
        baseTables.clear(); // first, because the write may fail
        isBaseStored = false;
        space.put(KEY, CatalogCodec.encode(catalog));
        space.deleteAll(BASE_KEY);
        catalog.tables().forEach(baseTables::add);
    }

    private boolean addsFewTables(Catalog catalog) {
        return baseTables.size() >= MAX_ADDITIONS && catalog.tables().count() <= baseTables.size() + MAX_ADDITIONS
                && catalog.tables().filter(baseTables::contains).count() == baseTables.size();
    }
}
