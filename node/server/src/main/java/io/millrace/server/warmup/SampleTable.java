package io.millrace.server.warmup;

import io.millrace.coordination.log.PartId;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.part.PartLayout;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.PartReader;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.PartWriter;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Rows as one part in memory, so that queries of them run the same code as those of stored parts. Immutable. */
final class SampleTable implements TableSource {
    static final String NAME = "sample";
    private static final PartId PART = new PartId(0, 1);

    private final TableLayout layout;
    private final Map<ByteBuffer, byte[]> chunks = new HashMap<>();
    private final PartManifest manifest;

    SampleTable(Block rows) {
        this.layout = TableLayout.of(rows.schema(), UsualQueries.SORTING_KEY);
        PartScratch scratch = new PartScratch();
        scratch.splitText(true);
        this.manifest = PartWriter.write(new PartSpec(PART, new UUID(0, 0), "all", layout, 0, List.of()), rows,
                SortKey.of(rows, UsualQueries.SORTING_KEY),
                (key, value, length) -> chunks.put(ByteBuffer.wrap(key), Arrays.copyOf(value, length)), scratch);
    }

    @Override
    public TableDefinition definition() {
        return TableDefinition.plain("", NAME, "MergeTree", layout.schema().fields());
    }

    @Override
    public Optional<Long> exactRowCount() {
        return Optional.of(manifest.rowCount());
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        Granules granules = granules(request, context).orElseThrow();
        Schema schema = definition().schemaOf(request.columns());
        return BlockStream.of(schema, IntStream.range(0, granules.count())
                .mapToObj(granule -> new Block(schema,
                        IntStream.range(0, request.columns().size()).mapToObj(c -> granules.read(granule, c)).toList(),
                        granules.rowCount(granule)))
                .toList());
    }

    @Override
    public Optional<Granules> granules(ScanRequest request, QueryContext context) {
        return Optional.of(new SampleGranules(
                request.columns().stream().map(name -> Objects.requireNonNull(layout.column(name))).toList()));
    }

    private PartReader newReader() {
        return new PartReader(manifest, (part, columnId, granule, stream) -> Objects
                .requireNonNull(chunks.get(ByteBuffer.wrap(PartLayout.key(part, columnId, granule, stream)))));
    }

    private final class SampleGranules implements Granules {
        private final List<TableColumn> columns;

        SampleGranules(List<TableColumn> columns) {
            this.columns = columns;
        }

        @Override
        public int count() {
            return manifest.granuleCount();
        }

        @Override
        public int rowCount(int granule) {
            return manifest.granuleRows(granule);
        }

        @Override
        public long estimatedBytes(int granule) {
            return manifest.sizeBytes() / count() * columns.size() / layout.columns().size();
        }

        @Override
        public Column read(int granule, int column) {
            return newReader().read(columns.get(column).id(), granule);
        }

        @Override
        public Column readCoded(int granule, int column) {
            return newReader().readCoded(columns.get(column).id(), granule);
        }

        @Override
        public Column readRows(int granule, int column, int[] rows) {
            return newReader().readRows(columns.get(column).id(), granule, rows);
        }

        @Override
        public Optional<IntFunction<Column>> lengths(int column) {
            return Optional.of(granule -> newReader().readLengths(columns.get(column).id(), granule));
        }

        @Override
        public boolean mayContain(int granule, int column, long value) {
            return newReader().mayContain(columns.get(column).id(), granule, value);
        }

        @Override
        public Optional<Column> bounds(int column, boolean isGreatest) {
            return Optional.ofNullable(columns.get(column).boundsIn(manifest, isGreatest));
        }

        @Override
        public void close() {
            // Nothing is held.
        }
    }
}
