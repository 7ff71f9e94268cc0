package io.millrace.catalog.ddl;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.EntityCodec;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.sql.syntax.AccessKind;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.StoreBatch;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stores the catalog so that a new table, user or grant costs about the same however many there are. Each save is one atomic write.
 * Owned by the thread {@code ddl}.
 *
 * <pre>
 * catalog               the definitions; if there is a directory, only {"format":7,"ddlIndex":…}, which level 6 refuses
 * definitions           then the definitions, as of the last statement that changed them
 * base                  the definitions are a whole catalog, or the tables that were added to this one
 * access/{kind}/{key}   one entity of the directory
 * </pre>
 */
public final class CatalogRecords {
    /** A catalog of fewer tables is always stored whole. */
    static final int MAX_ADDITIONS = 100;
    private static final String KEY = "catalog";
    private static final String DEFINITIONS_KEY = "definitions";
    private static final String BASE_KEY = "base";
    private static final String ENTITIES = "access/";
    /** Follows those of {@link CatalogCodec}. */
    private static final int HEAD_FORMAT = 7;

    private final MetaSpace space;
    /** The tables of the catalog that this process last stored whole. */
    private final Set<TableEntry> baseTables = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean isBaseStored;
    /** What this process stored last; null before, and after a write that failed. */
    private @Nullable Catalog stored;

    public CatalogRecords(MetaSpace space) {
        this.space = space;
    }

    public Optional<Catalog> load() {
        byte[] head = space.get(KEY);
        byte[] definitions = space.get(DEFINITIONS_KEY);
        if (head == null || definitions == null) {
            return Optional.ofNullable(head).map(bytes -> CatalogCodec.decode(bytes, space.get(BASE_KEY)));
        }
        Fields fields = fields(head);
        if (fields.longValue("format") != HEAD_FORMAT) {
            throw new CorruptionException("stored catalog cannot be read: format " + fields.longValue("format")
                    + ", expected " + HEAD_FORMAT);
        }
        return Optional.of(CatalogCodec.decode(definitions, space.get(BASE_KEY))
                .at(fields.longValue("ddlIndex"))
                .with(loadDirectory()));
    }

    private Directory loadDirectory() {
        return Directory.EMPTY
                .plus(space.scan(ENTITIES).values().stream().map(bytes -> EntityCodec.decode(fields(bytes))));
    }

    public void save(Catalog catalog) {
        Catalog before = stored;
        stored = null; // first, because the write may fail
        Directory directory = catalog.directory();
        Catalog definitions = catalog.with(Directory.EMPTY);
        boolean isSameLayout = before != null && before.directory().isEmpty() == directory.isEmpty();
        if (!isSameLayout) {
            baseTables.clear();
        }
        StoreBatch batch = new StoreBatch();
        if (directory.isEmpty()) {
            putDefinitions(batch.delete(space, DEFINITIONS_KEY), KEY, definitions);
        } else {
            batch.put(space, KEY, bytes(new Fields().with("format", HEAD_FORMAT).with("ddlIndex", catalog.ddlIndex())));
            if (before == null || !isSameLayout
                    || !before.with(Directory.EMPTY).at(catalog.ddlIndex()).equals(definitions)) {
                putDefinitions(batch, DEFINITIONS_KEY, definitions);
            }
        }
        putEntities(batch, before == null ? loadDirectory() : before.directory(), directory);
        space.commit(batch);
        stored = catalog;
    }

    private void putDefinitions(StoreBatch batch, String key, Catalog catalog) {
        if (addsFewTables(catalog)) {
            if (!isBaseStored) {
                batch.put(space, BASE_KEY, Objects.requireNonNull(space.get(key)));
                isBaseStored = true;
            }
            batch.put(space, key, CatalogCodec.encodeAdditions(catalog, table -> !baseTables.contains(table)));
            return;
        }
        batch.put(space, key, CatalogCodec.encode(catalog)).delete(space, BASE_KEY);
        isBaseStored = false;
        baseTables.clear();
        catalog.tables().forEach(baseTables::add);
    }

    private boolean addsFewTables(Catalog catalog) {
        return baseTables.size() >= MAX_ADDITIONS && catalog.tables().count() <= baseTables.size() + MAX_ADDITIONS
                && catalog.tables().filter(baseTables::contains).count() == baseTables.size();
    }

    private void putEntities(StoreBatch batch, Directory before, Directory after) {
        for (AccessKind kind : AccessKind.values()) {
            for (String name : after.all(kind).changedSince(before.all(kind))) {
                String key = ENTITIES + kind + "/" + name;
                after.all(kind)
                        .get(name)
                        .ifPresentOrElse(entity -> batch.put(space, key, bytes(EntityCodec.encode(entity))),
                                () -> batch.delete(space, key));
            }
        }
    }

    private static Fields fields(byte[] json) {
        return Fields.ofJson(new String(json, StandardCharsets.UTF_8));
    }

    private static byte[] bytes(Fields fields) {
        return fields.toJson().getBytes(StandardCharsets.UTF_8);
    }
}
