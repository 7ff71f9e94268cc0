package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarWriter;
import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.ColumnOrder;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.TypeDefinedOrder;

/** Splits columns into the entries of leaves, a run of rows at a time, and writes row groups and the footer. Owned by one thread. */
public final class ParquetWriter implements ColumnarWriter {
    /** The footer stays in memory until the end, with about 384 bytes for each chunk. */
    private static final long MAX_CHUNKS = Runtime.getRuntime().maxMemory() / 32 / 384;
    private static final int MAX_RUN_ROWS = 4096;

    private interface Splitter {
        void put(Column column, ParquetEntries entries);
    }

    private final ParquetOptions options;
    private final List<SchemaElement> elements = new ArrayList<>();
    private final List<ParquetChunkWriter.Leaf> leaves = new ArrayList<>();
    private final List<Splitter> splitters = new ArrayList<>();
    private final List<RowGroup> groups = new ArrayList<>();
    private List<ParquetChunkWriter> chunks = List.of();
    private List<ParquetBounds> fileBounds = List.of();
    private long offset;
    private int rowsInGroup;

    /** With the types that ClickHouse writes. */
    public ParquetWriter(Schema schema, FormatSettings settings) {
        this(schema.fields().stream().map(field -> ParquetTypes.nodeOf(field, settings)).toList(),
                ParquetOptions.of(settings));
    }

    public ParquetWriter(List<ParquetNode> fields, ParquetOptions options) {
        this.options = options;
        elements.add(new SchemaElement("schema").setNum_children(fields.size()));
        for (ParquetNode field : fields) {
            splitters.add(splitter(field, List.of(), 0, 0));
        }
    }

    /** Fits an optional field of any type. */
    public static Column nulls(int rowCount) {
        return new ConstColumn(new NullableColumn(new byte[] {1}, 0, new ByteColumn(new byte[1], 0, 1)), rowCount);
    }

    /** @param outerDepth the number of lists around the field */
    private Splitter splitter(ParquetNode node, List<String> outerPath, int outerDefinition, int outerDepth) {
        elements.add(node.element());
        List<String> path = Stream.concat(outerPath.stream(), Stream.of(node.element().name)).toList();
        int definition = outerDefinition + (node.isOptional() || node.isRepeated() ? 1 : 0);
        int depth = outerDepth + (node.isRepeated() ? 1 : 0);
        int firstLeaf = leaves.size();
        ScalarBytes bytes = node.bytes();
        if (bytes != null) {
            leaves.add(new ParquetChunkWriter.Leaf(node.element(), path, bytes, definition, depth));
            boolean isAlwaysNull = node.element().logicalType != null && node.element().logicalType.isSetUNKNOWN();
            return (column, entries) -> {
                Column values = isAlwaysNull ? nulls(column.rowCount()) : column;
                chunks.get(firstLeaf)
                        .put(Cells.plain(values), entries.inPlain(values, node.isOptional(), outerDefinition),
                                values instanceof DictionaryColumn || values instanceof ConstColumn);
            };
        }
        List<Splitter> children = node.children()
                .stream()
                .map(child -> splitter(child, path, definition, depth))
                .toList();
        int endLeaf = leaves.size();
        boolean isTuple = node.isRepeated() ? children.size() > 1 : !node.children().getFirst().isRepeated();
        return (column, entries) -> {
            ParquetEntries inner = node.isRepeated()
                    ? entries.inElements((ArrayColumn) column, outerDefinition, depth)
                    : entries.inPlain(column, node.isOptional(), outerDefinition);
            Column values = node.isRepeated() ? ((ArrayColumn) column).elements() : Cells.plain(column);
            if (!inner.hasValue()) {
                chunks.subList(firstLeaf, endLeaf).forEach(chunk -> chunk.put(values, inner, false));
                return;
            }
            for (int i = 0; i < children.size(); i++) {
                children.get(i).put(isTuple ? ((TupleColumn) values).elements().get(i) : values, inner);
            }
        };
    }

    @Override
    public void begin(ByteSink out) {
        groups.clear();
        fileBounds = leaves.stream().map(leaf -> new ParquetBounds(leaf.element())).toList();
        beginGroup();
        out.putLittleEndian(ParquetFile.MAGIC, Integer.BYTES);
        offset = Integer.BYTES;
    }

    private void beginGroup() {
        chunks = leaves.stream().map(leaf -> new ParquetChunkWriter(leaf, options)).toList();
        rowsInGroup = 0;
    }

    @Override
    public void write(List<Column> columns, int rowCount, ByteSink out) {
        int runRows = MAX_RUN_ROWS;
        for (int row = 0; row < rowCount;) {
            runRows = Math.min(Math.min(2 * runRows, MAX_RUN_ROWS),
                    Math.min(rowCount - row, options.groupRows() - rowsInGroup));
            runRows = Math.max(1, runRows);
            while (runRows > 1 && !fits(columns, row, row + runRows)) {
                runRows /= 2;
            }
            ParquetEntries entries = ParquetEntries.ofRows(row, runRows);
            for (int i = 0; i < splitters.size(); i++) {
                splitters.get(i).put(columns.get(i), entries);
            }
            row += runRows;
            rowsInGroup += runRows;
            if (rowsInGroup >= options.groupRows() || heldBytes() >= options.groupBytes()) {
                endGroup(out);
            }
        }
    }

    /** Pages and row groups end only between runs, so a run must be much smaller than they are. */
    private boolean fits(List<Column> columns, int fromRow, int endRow) {
        long total = 0;
        for (Column column : columns) {
            long sizeBytes = spelledOutBytes(column, fromRow, endRow);
            if (sizeBytes > options.pageBytes() / 2) {
                return false;
            }
            total += sizeBytes;
        }
        return total <= options.groupBytes() / 8;
    }

    /** About the size of the rows without constants and dictionaries. */
    private static long spelledOutBytes(Column column, int fromRow, int endRow) {
        long count = (long) endRow - fromRow;
        return count == 0 ? 0 : switch (column) {
            case ConstColumn constant -> count * spelledOutBytes(constant.single(), 0, 1);
            case NullableColumn nullable -> spelledOutBytes(nullable.values(), fromRow, endRow);
            case ArrayColumn array ->
                count + spelledOutBytes(array.elements(), array.startAt(fromRow), array.endAt(endRow - 1));
            case TupleColumn tuple ->
                tuple.elements().stream().mapToLong(each -> spelledOutBytes(each, fromRow, endRow)).sum();
            case DictionaryColumn coded when coded.dictionary() instanceof StringColumn strings -> {
                long total = Integer.BYTES * count;
                for (int row = fromRow; row < endRow; row++) {
                    total += strings.lengthAt(coded.codeAt(row));
                }
                yield total;
            }
            case DictionaryColumn coded -> count * spelledOutBytes(coded.dictionary(), 0, 1);
            default -> column.slice(fromRow, endRow).sizeBytes();
        };
    }

    @Override
    public long heldBytes() {
        long total = 0;
        for (ParquetChunkWriter chunk : chunks) {
            total += chunk.sizeBytes();
        }
        return total;
    }

    private void endGroup(ByteSink out) {
        if ((long) groups.size() * leaves.size() > MAX_CHUNKS) {
            throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED,
                    "The Parquet footer is too large after " + groups.size()
                            + " row groups. Use larger row groups or select fewer rows");
        }
        RowGroup group = new RowGroup(new ArrayList<>(), 0, rowsInGroup).setFile_offset(offset);
        for (int i = 0; i < chunks.size(); i++) {
            ColumnMetaData meta = chunks.get(i).flush(offset, out);
            fileBounds.get(i).add(chunks.get(i).bounds());
            group.addToColumns(new ColumnChunk(0).setMeta_data(meta));
            group.total_byte_size += meta.total_uncompressed_size;
            offset += meta.total_compressed_size;
        }
        groups.add(group.setTotal_compressed_size(offset - group.file_offset));
        beginGroup();
    }

    @Override
    public void end(ByteSink out) {
        if (rowsInGroup > 0) {
            endGroup(out);
        }
        long rowCount = groups.stream().mapToLong(RowGroup::getNum_rows).sum();
        FileMetaData file = new FileMetaData(2, elements, rowCount, groups).setCreated_by("Millrace");
        if (options.hasStatistics()) {
            // Some readers trust the statistics of byte arrays only if they can parse a version.
            file.setCreated_by("Millrace version 1 (build 1)");
            file.setColumn_orders(leaves.stream().map(_ -> ColumnOrder.TYPE_ORDER(new TypeDefinedOrder())).toList());
        }
        byte[] footer = ParquetThrift.encode(file);
        out.put(footer);
        out.putLittleEndian(footer.length, Integer.BYTES);
        out.putLittleEndian(ParquetFile.MAGIC, Integer.BYTES);
    }

    /** Where the row groups of the file that has ended begin. */
    public List<Long> groupOffsets() {
        return groups.stream().map(RowGroup::getFile_offset).toList();
    }

    /** Of the file that has ended, if it has statistics. */
    public List<ParquetLeafSummary> summaries() {
        return IntStream.range(0, leaves.size()).mapToObj(i -> {
            List<ColumnMetaData> metas = groups.stream().map(group -> group.columns.get(i).meta_data).toList();
            ParquetBounds bounds = fileBounds.get(i);
            return new ParquetLeafSummary(leaves.get(i).element().field_id, leaves.get(i).isInList(),
                    metas.stream().mapToLong(ColumnMetaData::getTotal_compressed_size).sum(),
                    metas.stream().mapToLong(ColumnMetaData::getNum_values).sum(),
                    metas.stream().mapToLong(meta -> meta.statistics.null_count).sum(), bounds.nanCount(),
                    bounds.lower(),
                    bounds.upper());
        }).toList();
    }
}
