package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarField;
import io.millrace.formats.columnar.ColumnarFile;
import io.millrace.formats.columnar.FieldOutline;
import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.UnpackBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Statistics;

/** Reads the row groups of a file. Owned by one thread. */
public final class ParquetFile implements ColumnarFile {
    static final int MAGIC = 'P' | 'A' << 8 | 'R' << 16 | '1' << 24;

    final UnpackBudget budget;
    final boolean verifiesChecksums;
    private final InputSection data;
    private final FileMetaData footer = new FileMetaData();
    private final List<ParquetChunk> openChunks = new ArrayList<>();
    private List<ParquetField> fields = List.of();
    private long footerHeldBytes;
    private int group = -1;

    public ParquetFile(InputSection data, boolean verifiesChecksums) {
        this.budget = data.budget();
        this.data = data;
        this.verifiesChecksums = verifiesChecksums;
    }

    @Override
    public List<? extends FieldOutline> readOutline() {
        readFooter();
        return fields;
    }

    @Override
    public int nextBatch() {
        if (group < 0) {
            readFooter();
        }
        ColumnarBytes.require(openChunks.stream().noneMatch(ParquetChunk::hasEntry),
                "a column has more rows than its row group");
        openChunks.clear();
        budget.release(budget.heldBytes() - footerHeldBytes);
        group++;
        return group == footer.row_groups.size() ? -1
                : ColumnarBytes.upTo(Integer.MAX_VALUE, footer.row_groups.get(group).num_rows, "the number of rows");
    }

    private void readFooter() {
        long end = data.sizeBytes() - 2 * Integer.BYTES;
        ColumnarBytes.require(end > 0 && data.nextInt() == MAGIC, "it does not begin with PAR1");
        data.seek(end);
        long length = data.nextInt();
        ColumnarBytes.require(data.nextInt() == MAGIC, "it does not end with PAR1. The file may be cut off");
        ParquetThrift.read(InputSection.of(data.read(end - length, length), budget), footer);
        if (footer.isSetEncryption_algorithm()) {
            throw ColumnarBytes.unsupported("Encryption");
        }
        ColumnarBytes.require(footer.row_groups.stream().mapToLong(RowGroup::getNum_rows).sum() >= footer.num_rows,
                "the row groups have fewer rows than the file");
        footerHeldBytes = budget.heldBytes();
        fields = new ParquetSchema(this, footer.schema).fields();
    }

    ParquetChunk openChunk(int leaf, ParquetValues values, int definition, int repetition) {
        ColumnMetaData meta = footer.row_groups.get(group).columns.get(leaf).meta_data;
        ColumnarBytes.require(meta != null, "a column has no metadata");
        long start = meta.dictionary_page_offset > 0 ? Math.min(meta.dictionary_page_offset, meta.data_page_offset)
                : meta.data_page_offset;
        openChunks.add(new ParquetChunk(this, meta, data.slice(start, meta.total_compressed_size),
                values, definition, repetition));
        return openChunks.getLast();
    }

    /** Returns the top-level field with this id, if it has plain values. The footer must have been read. */
    public Optional<ColumnarField> fieldWithId(int id) {
        return leaves().filter(leaf -> leaf.isSetField_id() && leaf.field_id == id)
                .flatMap(leaf -> fields.stream()
                        .filter(field -> field.name().equals(leaf.name) && field.children().isEmpty()))
                .<ColumnarField> map(field -> field)
                .findFirst();
    }

    /** Returns what the current row group says about the values of the field with this id. */
    public Optional<Statistics> statisticsOf(int id) {
        int leaf = leaves().map(element -> element.isSetField_id() && element.field_id == id).toList().indexOf(true);
        return Optional.of(leaf)
                .filter(_ -> leaf >= 0)
                .map(_ -> footer.row_groups.get(group).columns.get(leaf).meta_data)
                .map(ColumnMetaData::getStatistics);
    }

    private Stream<SchemaElement> leaves() {
        return footer.schema.stream().skip(1).filter(element -> element.num_children == 0 && element.isSetType());
    }

    @Override
    public List<? extends ColumnarField> fields() {
        return fields;
    }

    @Override
    public String place() {
        return group < 0 ? "Parquet footer" : "Parquet row group " + (group + 1);
    }
}
