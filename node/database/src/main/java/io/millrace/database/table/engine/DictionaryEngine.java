package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.dictionary.DictionaryDefinition;
import io.millrace.database.table.dictionary.DictionaryRows;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A dictionary: rows of another table, a file or a URL, which this node reads when they are first used. */
final class DictionaryEngine implements SmallEngine {
    private final TableEntry entry;
    private final ServerDefaults server;
    private final StorageServices storage;
    private final TableResolver resolver;
    private volatile @Nullable DictionaryRows rows;

    DictionaryEngine(TableEntry entry, ServerDefaults server, StorageServices storage, TableResolver resolver) {
        this.entry = entry;
        this.server = server;
        this.storage = storage;
        this.resolver = resolver;
    }

    @Override
    public TableEntry entry() {
        return entry;
    }

    @Override
    public TableDefinition describe() {
        return new DictionaryDefinition(entry).table();
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        new DictionaryDefinition(entry).check(server);
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        rows = withoutRows();
    }

    /** A new copy of the dictionary is empty until its first lookup. */
    @Override
    public DictionaryRows withoutRows() {
        return DictionaryRows.of(new DictionaryDefinition(entry), server, storage, resolver);
    }

    @Override
    public DictionaryRows rows() {
        return Objects.requireNonNull(rows, "not open");
    }

    @Override
    public void checkWritable() {
        throw unsupported("INSERT");
    }
}
