package io.millrace.database.table.dictionary;

import io.millrace.database.system.DictionaryStatus;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.DictionaryTable;
import io.millrace.sql.table.KeySearch;
import io.millrace.sql.table.KeyedRows;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.util.List;

/** A dictionary on this node. Any thread. */
public abstract sealed class DictionaryRows implements DictionaryTable permits LoadedDictionary, FetchedDictionary {
    final DictionaryDefinition meaning;
    final SourceReader reader;

    DictionaryRows(DictionaryDefinition meaning, SourceReader reader) {
        this.meaning = meaning;
        this.reader = reader;
    }

    /** Reads nothing yet. */
    public static DictionaryRows of(DictionaryDefinition meaning, ServerDefaults server, StorageServices storage,
            TableResolver tables) {
        SourceReader reader = new SourceReader(meaning, server, storage, tables);
        return meaning.layout().fetchesKeys() ? new FetchedDictionary(meaning, reader)
                : new LoadedDictionary(meaning, reader);
    }

    /** Afterwards no lookup gives what was read before. */
    public abstract void reload(QueryContext caller);

    public abstract DictionaryStatus status();

    /** All rows of the source. */
    abstract Block rows(QueryContext context);

    @Override
    public TableDefinition definition() {
        return meaning.table();
    }

    @Override
    public DictionaryTable.Key key() {
        return meaning.key();
    }

    @Override
    public boolean isAttribute(String column) {
        return meaning.isAttribute(column);
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        Block rows = SmallRows.pick(rows(context), request.columns());
        context.addRead(rows.rowCount(), rows.sizeBytes());
        return BlockStream.of(rows.schema(), List.of(rows));
    }

    /** Reads the stream to its end, and closes it. */
    KeySearch.InMemory index(BlockStream rows, Allowance allowance) {
        try (rows) {
            return switch (meaning.key()) {
                case DictionaryTable.Key.InRange _ -> new RangeSearch(meaning, rows, allowance);
                case DictionaryTable.Key.InNetwork _ -> new NetworkSearch(meaning, rows, allowance);
                case DictionaryTable.Key.Exact _ -> KeyedRows.read(meaning.table().fullName(), rows, meaning.keys(),
                        meaning.layout() == DictionaryLayout.FLAT, allowance);
            };
        }
    }
}
