package io.millrace.storage.part;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sorts rows and writes them as one part. */
public final class PartWriter {
    /** Encodes the rows of one column. For any thread, each with a sink and memory of its own. */
    @FunctionalInterface
    public interface OneColumn {
        ManifestColumn write(TableColumn column, ChunkSink sink, PartScratch scratch);
    }

    /** Gets the chunks of these columns into the part's sink, in this order. */
    @FunctionalInterface
    public interface AllColumns {
        List<ManifestColumn> write(List<TableColumn> columns, OneColumn writer);
    }

    private PartWriter() {}

    /** All rows of a block; see {@link #write(PartSpec, Block, SortKey, int[], int, ChunkSink, PartScratch)}. */
    public static PartManifest write(PartSpec spec, Block block, SortKey key, ChunkSink sink, PartScratch scratch) {
        return write(spec, block, key, null, block.rowCount(), sink, scratch);
    }

    /**
     * Writes {@code rows[0, rowCount)} of a block, or all of its rows when {@code rows} is null, in the order of the key; rows
     * with equal keys keep their order.
     *
     * @param block has the layout's columns by name, with their types; others are left out
     * @param key   beside the whole block
     */
    public static PartManifest write(PartSpec spec, Block block, SortKey key, int @Nullable [] rows, int rowCount,
            ChunkSink sink, PartScratch scratch) {
        return write(spec, block, key, rows, rowCount, sink, scratch,
                (columns, writer) -> columns.stream().map(column -> writer.write(column, sink, scratch)).toList());
    }

    /** The same, with the columns encoded as the caller sees fit. */
    public static PartManifest write(PartSpec spec, Block block, SortKey key, int @Nullable [] rows, int rowCount,
            ChunkSink sink, PartScratch scratch, AllColumns all) {
        int[] order = order(key, rows, rowCount);
        List<IndexChunks> indexes = IndexChunks.of(spec.layout().on(ProjectionRecipe.Occasion.INSERT),
                scratch.pieceMemory());
        Map<Integer, ManifestColumn> written = new HashMap<>();
        all.write(spec.layout().columns().stream().sorted(Comparator.comparingInt(TableColumn::id)).toList(),
                (column, to, memory) -> writeColumn(spec, values(spec, block, column), column, order, rowCount,
                        SummaryChunks.following(column, indexes), to, memory))
                .forEach(column -> written.put(column.id(), column));
        IndexChunks.write(spec, indexes, block, order, rowCount, sink);
        List<ManifestColumn> columns = spec.layout()
                .columns()
                .stream()
                .map(c -> Objects.requireNonNull(written.get(c.id())))
                .toList();
        return writeManifest(spec, rowCount, columns, key, marks(key, order, rowCount), sink);
    }

    private static ManifestColumn writeColumn(PartSpec spec, Column values, TableColumn column, int @Nullable [] order,
            int rowCount, List<SummaryChunks> followers, ChunkSink sink, PartScratch scratch) {
        ColumnChunks chunks = new ColumnChunks(spec.layout(), column, PartLayout.granuleCount(rowCount));
        for (int from = 0; from < rowCount; from += PartLayout.GRANULE_ROWS) {
            int count = Math.min(PartLayout.GRANULE_ROWS, rowCount - from);
            Column granule = order == null ? GranuleRows.orConstant(values.slice(from, from + count))
                    : scratch.rows().gather(values, order, from, count);
            followers.forEach(index -> index.follow(granule));
            int number = from / PartLayout.GRANULE_ROWS;
            chunks.encode(granule, scratch, (stream, bytes) -> sink
                    .put(PartLayout.key(spec.partId(), column.id(), number, stream), bytes.bytes(), bytes.length()));
        }
        return chunks.finish();
    }

    /** The columns are in the table's order. */
    static PartManifest writeManifest(PartSpec spec, long rowCount, List<ManifestColumn> columns, SortKey key,
            List<Column> marks, ChunkSink sink) {
        ContentHash content = new ContentHash();
        columns.forEach(column -> content.add(column.type(), column.checksum()));
        PartManifest manifest = new PartManifest(spec.partId(), spec.tableId(), spec.tablePartition(),
                spec.layout().schemaVersion(), spec.level(), rowCount, columns, key.names(), key.types(), marks,
                content.finish(rowCount), spec.sourceRanges());
        byte[] bytes = ManifestCodec.encode(manifest);
        sink.put(PartLayout.key(spec.partId(), PartLayout.MANIFEST_COLUMN_ID, 0), bytes, bytes.length);
        return manifest;
    }

    private static int @Nullable [] order(SortKey key, int @Nullable [] rows, int rowCount) {
        if (rows == null) {
            return RowOrder.sort(key, rowCount);
        }
        int[] order = RowOrder.sort(key.gather(rows, rowCount), rowCount);
        if (order == null) {
            return Arrays.copyOf(rows, rowCount);
        }
        for (int i = 0; i < rowCount; i++) {
            order[i] = rows[order[i]];
        }
        return order;
    }

    static Column values(PartSpec spec, Block block, TableColumn column) {
        int position = block.schema().indexOf(column.name());
        if (position < 0 || !block.schema().field(position).type().equals(column.type())) {
            throw new IllegalArgumentException("part=" + spec.partId() + ": the block must have column " + column.name()
                    + " of type " + column.type().text() + ", it has " + block.schema());
        }
        return GranuleRows.orConstant(block.column(position));
    }

    private static List<Column> marks(SortKey key, int @Nullable [] order, int rowCount) {
        int count = rowCount == 0 ? 0 : PartLayout.granuleCount(rowCount) + 1;
        int[] rows = new int[count];
        for (int i = 0; i < count; i++) {
            int row = i == count - 1 ? rowCount - 1 : i * PartLayout.GRANULE_ROWS;
            rows[i] = order == null ? row : order[row];
        }
        List<Column> marks = new ArrayList<>();
        for (int i = 0; i < key.size(); i++) {
            // Copied value by value: marks live as long as the part, and must not hold on to the block's dictionaries.
            Column column = Columns.full(key.columns().get(i));
            ColumnBuilder copy = key.types().get(i).newBuilder(count);
            for (int row : rows) {
                copy.appendFrom(column, row);
            }
            marks.add(GranuleStatistics.trimmed(copy));
        }
        return marks;
    }
}
