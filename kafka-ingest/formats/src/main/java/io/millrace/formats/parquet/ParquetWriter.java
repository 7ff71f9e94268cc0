package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarWriter;
import io.millrace.formats.columnar.ScalarBytes;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.nothing.NothingType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.apache.parquet.format.ColumnChunk;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.CompressionCodec;
import org.apache.parquet.format.ConvertedType;
import org.apache.parquet.format.FieldRepetitionType;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.SchemaElement;

/** Splits rows into the entries of leaves, and writes row groups and the footer. Owned by one thread. */
public final class ParquetWriter implements ColumnarWriter {
    /** The footer stays in memory until the end, with about 256 bytes for each chunk. */
    private static final long MAX_CHUNKS = Runtime.getRuntime().maxMemory() / 32 / 256;

    private interface Splitter {
        void put(Column column, int row, int repetition);
    }

    private final FormatSettings settings;
    private final ParquetChunkWriter.PageOptions pageOptions;
    private final List<SchemaElement> elements = new ArrayList<>();
    private final List<ParquetChunkWriter> leaves = new ArrayList<>();
    private final List<Splitter> splitters = new ArrayList<>();
    private final List<RowGroup> groups = new ArrayList<>();
    private long offset;
    private int rowsInGroup;

    public ParquetWriter(Schema schema, FormatSettings settings) {
        this.settings = settings;
        this.pageOptions = pageOptions(settings);
        elements.add(new SchemaElement("schema").setNum_children(schema.size()));
        for (Field field : schema.fields()) {
            splitters.add(field(List.of(field.name()), field.type().valueType(), 0, 0));
        }
    }

    private static ParquetChunkWriter.PageOptions pageOptions(FormatSettings settings) {
        String method = settings.text(FormatSetting.OUTPUT_FORMAT_PARQUET_COMPRESSION_METHOD);
        CompressionCodec codec = switch (method) {
            case "none" -> CompressionCodec.UNCOMPRESSED;
            case "snappy" -> CompressionCodec.SNAPPY;
            case "gzip" -> CompressionCodec.GZIP;
            case "zstd" -> CompressionCodec.ZSTD;
            case "lz4" -> CompressionCodec.LZ4_RAW;
            default -> throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Parquet compression '" + method + "' is not supported. Use none, snappy, gzip, zstd or lz4");
        };
        return new ParquetChunkWriter.PageOptions(codec, ParquetChunk.codec(codec),
                settings.count(FormatSetting.OUTPUT_FORMAT_PARQUET_DATA_PAGE_SIZE),
                settings.isOn(FormatSetting.OUTPUT_FORMAT_PARQUET_WRITE_CHECKSUMS));
    }

    /** @param depth the number of lists around the field */
    private Splitter field(List<String> path, DataType type, int outerDefinition, int depth) {
        if (path.size() > ColumnarBytes.MAX_DEPTH) {
            throw ColumnarBytes
                    .unsupported("Nesting deeper than " + ColumnarBytes.MAX_DEPTH + " in column " + path.getFirst());
        }
        DataType plain = TypeTraits.plain(type);
        boolean isNothing = plain instanceof NothingType;
        boolean isOptional = type.isNullable() || isNothing;
        int definition = outerDefinition + (isOptional ? 1 : 0);
        SchemaElement element = add(path.getLast(),
                isOptional ? FieldRepetitionType.OPTIONAL : FieldRepetitionType.REQUIRED);
        int firstLeaf = leaves.size();
        Splitter present = switch (plain) {
            case ArrayType array -> {
                element.setNum_children(1).setConverted_type(ConvertedType.LIST);
                add("list", FieldRepetitionType.REPEATED).setNum_children(1);
                yield list(field(below(path, "list", "element"), array.element(), definition + 1, depth + 1), firstLeaf,
                        definition, depth);
            }
            case MapType map -> {
                element.setNum_children(1).setConverted_type(ConvertedType.MAP);
                add("key_value", FieldRepetitionType.REPEATED).setNum_children(2);
                TupleType entry = new TupleType(List.of(map.key(), map.value()), List.of("key", "value"));
                yield list(members(below(path, "key_value"), entry, definition + 1, depth + 1), firstLeaf, definition,
                        depth);
            }
            case TupleType tuple when !tuple.elements().isEmpty() -> {
                element.setNum_children(tuple.elements().size());
                yield members(path, tuple, definition, depth);
            }
            default -> {
                ScalarBytes bytes = new ParquetTypes(element, plain, settings).describe();
                leaves.add(new ParquetChunkWriter(element.type, path, bytes, pageOptions, definition, depth > 0));
                yield leaves.getLast()::putValue;
            }
        };
        IntConsumer putNull = absent(firstLeaf, outerDefinition);
        return (column, row, repetition) -> {
            if (isNothing || isOptional && column.isNull(row)) {
                putNull.accept(repetition);
            } else {
                present.put(Cells.plain(column), Cells.plainRow(column, row), repetition);
            }
        };
    }

    private SchemaElement add(String name, FieldRepetitionType repetition) {
        elements.add(new SchemaElement(name).setRepetition_type(repetition));
        return elements.getLast();
    }

    private static List<String> below(List<String> path, String... names) {
        return Stream.concat(path.stream(), Arrays.stream(names)).toList();
    }

    /** Puts an entry without a value into the leaves that were added since {@code firstLeaf}. */
    private IntConsumer absent(int firstLeaf, int definition) {
        int endLeaf = leaves.size();
        return repetition -> {
            for (int i = firstLeaf; i < endLeaf; i++) {
                leaves.get(i).putLevels(definition, repetition);
            }
        };
    }

    private Splitter list(Splitter element, int firstLeaf, int definition, int depth) {
        IntConsumer putEmpty = absent(firstLeaf, definition);
        return (column, row, repetition) -> {
            ArrayColumn array = (ArrayColumn) column;
            if (array.lengthAt(row) == 0) {
                putEmpty.accept(repetition);
            }
            for (int i = 0; i < array.lengthAt(row); i++) {
                element.put(array.elements(), array.startAt(row) + i, i == 0 ? repetition : depth + 1);
            }
        };
    }

    private Splitter members(List<String> path, TupleType type, int definition, int depth) {
        Splitter[] members = new Splitter[type.elements().size()];
        Arrays.setAll(members, i -> field(below(path, type.nameAt(i)), type.elements().get(i), definition, depth));
        return (column, row, repetition) -> {
            for (int i = 0; i < members.length; i++) {
                members[i].put(((TupleColumn) column).elements().get(i), row, repetition);
            }
        };
    }

    @Override
    public void begin(ByteSink out) {
        leaves.forEach(ParquetChunkWriter::clear);
        groups.clear();
        rowsInGroup = 0;
        out.putLittleEndian(ParquetFile.MAGIC, Integer.BYTES);
        offset = Integer.BYTES;
    }

    @Override
    public void write(List<Column> columns, int rowCount, ByteSink out) {
        int maxRows = settings.count(FormatSetting.OUTPUT_FORMAT_PARQUET_ROW_GROUP_SIZE);
        long maxBytes = Math.min(MAX_BATCH_BYTES,
                settings.count(FormatSetting.OUTPUT_FORMAT_PARQUET_ROW_GROUP_SIZE_BYTES));
        for (int row = 0; row < rowCount; row++) {
            for (int i = 0; i < splitters.size(); i++) {
                splitters.get(i).put(columns.get(i), row, 0);
            }
            if (++rowsInGroup >= maxRows || sizeBytes() >= maxBytes) {
                endGroup(out);
            }
        }
    }

    private long sizeBytes() {
        long total = 0;
        for (int i = 0; i < leaves.size(); i++) {
            total += leaves.get(i).sizeBytes();
        }
        return total;
    }

    private void endGroup(ByteSink out) {
        if ((long) groups.size() * leaves.size() > MAX_CHUNKS) {
            throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED,
                    "The Parquet footer is too large after " + groups.size()
                            + " row groups. Use larger row groups or select fewer rows");
        }
        RowGroup group = new RowGroup(new ArrayList<>(), 0, rowsInGroup);
        for (ParquetChunkWriter leaf : leaves) {
            ColumnMetaData meta = leaf.flush(offset, out);
            group.addToColumns(new ColumnChunk(0).setMeta_data(meta));
            group.total_byte_size += meta.total_uncompressed_size;
            offset += meta.total_compressed_size;
        }
        groups.add(group);
        rowsInGroup = 0;
    }

    @Override
    public void end(ByteSink out) {
        if (rowsInGroup > 0) {
            endGroup(out);
        }
        long rowCount = groups.stream().mapToLong(RowGroup::getNum_rows).sum();
        byte[] footer = ParquetThrift.encode(new FileMetaData(2, elements, rowCount, groups).setCreated_by("Millrace"));
        out.put(footer);
        out.putLittleEndian(footer.length, Integer.BYTES);
        out.putLittleEndian(ParquetFile.MAGIC, Integer.BYTES);
    }
}
