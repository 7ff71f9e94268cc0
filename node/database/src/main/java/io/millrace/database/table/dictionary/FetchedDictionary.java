package io.millrace.database.table.dictionary;

import io.millrace.database.system.DictionaryStatus;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.bulk.TextKey;
import io.millrace.sql.table.KeySearch;
import io.millrace.sql.table.KeyedRows;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** LAYOUT(CACHE) and LAYOUT(DIRECT): asks the source for the keys of a block that it does not know. */
final class FetchedDictionary extends DictionaryRows {
    /** DIRECT keeps nothing from one query to the next. Within one, the calls of a block share a read of the source. */
    private static final int CELLS_OF_A_QUERY = 65_536;

    private final Schema schema;
    private final Schema keySchema;
    private volatile KeyCache cache;
    private volatile Optional<Instant> readAt = Optional.empty();

    FetchedDictionary(DictionaryDefinition meaning, SourceReader reader) {
        super(meaning, reader);
        this.schema = meaning.schema();
        this.keySchema = new Schema(SmallRows.schema(schema, meaning.keys())
                .fields()
                .stream()
                .map(key -> new Field(key.name(), TypeTraits.plain(key.type())))
                .toList());
        this.cache = emptyCache();
    }

    private KeyCache emptyCache() {
        return new KeyCache(meaning.layout() == DictionaryLayout.CACHE ? meaning.cacheCells() : CELLS_OF_A_QUERY);
    }

    /** Not only the rows in the cache: a JOIN would miss the others. */
    @Override
    Block rows(QueryContext context) {
        Block rows = reader.read(context.principal(), context.allowance(),
                reading -> index(reader.source().open(reading), context.allowance()).block());
        readAt = Optional.of(reader.now());
        return rows;
    }

    @Override
    public KeySearch search(QueryContext context) {
        return new Search(meaning.layout() == DictionaryLayout.CACHE ? cache : emptyCache(), context);
    }

    @Override
    public void reload(QueryContext caller) {
        cache = emptyCache();
        readAt = Optional.of(reader.now());
    }

    @Override
    public DictionaryStatus status() {
        KeyCache now = cache;
        return reader.status(now.keyCount(), now.sizeBytes(), readAt);
    }

    private final class Search implements KeySearch {
        private final KeyCache known;
        private final QueryContext caller;
        /** One time for the query, so that a key does not expire between two calls on a block. */
        private final Instant startedAt = reader.now();

        Search(KeyCache known, QueryContext caller) {
            this.known = known;
            this.caller = caller;
        }

        @Override
        public Column values(String column, Column[] keys, int keyCount) {
            int position = schema.indexOf(column);
            ColumnBuilder values = schema.field(position).type().newBuilder(keyCount);
            for (KeyCache.Cell cell : cells(keys, keyCount)) {
                if (cell != null && cell.isFound()) {
                    values.appendFrom(cell.rows().column(position), cell.row());
                } else {
                    values.appendDefault();
                }
            }
            return values.build();
        }

        @Override
        public Column has(Column[] keys, int keyCount) {
            KeyCache.@Nullable Cell[] cells = cells(keys, keyCount);
            byte[] has = new byte[keyCount];
            for (int row = 0; row < keyCount; row++) {
                KeyCache.Cell cell = cells[row];
                has[row] = (byte) (cell != null && cell.isFound() ? 1 : 0);
            }
            return ColumnShapes.ofBytes(has, keyCount);
        }

        /** Null for a key with a NULL. */
        private KeyCache.@Nullable Cell[] cells(Column[] keys, int keyCount) {
            Column[] values = Stream.of(keys)
                    .map(ColumnShapes::flat)
                    .map(ColumnShapes::withoutNulls)
                    .toArray(Column[]::new);
            TextKey writer = new TextKey();
            ByteBuffer[] texts = new ByteBuffer[keyCount];
            Arrays.setAll(texts, row -> writer.copyOf(values, row));
            KeyCache.@Nullable Cell[] cells = known.get(texts, startedAt);
            Map<ByteBuffer, Integer> missing = new LinkedHashMap<>();
            for (int row = 0; row < keyCount; row++) {
                if (cells[row] == null && !hasNull(keys, row)) {
                    missing.putIfAbsent(texts[row], row);
                }
            }
            Map<ByteBuffer, KeyCache.Cell> fetched = missing.isEmpty() ? Map.of()
                    : fetch(new Block(keySchema, List.of(values), keyCount), missing);
            for (int row = 0; row < keyCount; row++) {
                cells[row] = hasNull(keys, row) ? null : cells[row] == null ? fetched.get(texts[row]) : cells[row];
            }
            return cells;
        }

        /** @param missing a row of {@code keys} for each key to ask for */
        private Map<ByteBuffer, KeyCache.Cell> fetch(Block keys, Map<ByteBuffer, Integer> missing) {
            Block wanted = keys.gather(missing.values().stream().mapToInt(row -> row).toArray(), missing.size());
            KeyedRows rows;
            // A separate allowance, since a long query fetches repeatedly and keeps none of that memory.
            try (Allowance allowance = caller.allowance().forTask(MemoryBudget.ofHeap())) {
                rows = reader.read(caller.principal(), allowance,
                        reading -> (KeyedRows) index(((DictionaryQuery) reader.source()).open(wanted, reading),
                                allowance));
            }
            Instant now = reader.now();
            readAt = Optional.of(now);
            Instant expiry = meaning.expiry(now);
            int[] found = rows.find(wanted.columns().toArray(Column[]::new), wanted.rowCount());
            Map<ByteBuffer, KeyCache.Cell> cells = new HashMap<>();
            int at = 0;
            for (ByteBuffer key : missing.keySet()) {
                cells.put(key, new KeyCache.Cell(rows, found[at++], expiry));
            }
            known.put(cells, rows.sizeBytes());
            return cells;
        }
    }

    private static boolean hasNull(Column[] keys, int row) {
        for (Column key : keys) {
            if (key.isNull(row)) {
                return true;
            }
        }
        return false;
    }
}
