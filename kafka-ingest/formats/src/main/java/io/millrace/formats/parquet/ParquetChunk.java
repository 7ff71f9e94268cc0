package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarCodec;
import io.millrace.formats.columnar.FieldCursor;
import io.millrace.formats.columnar.InputSection;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.CompressionCodec;
import org.apache.parquet.format.DataPageHeader;
import org.apache.parquet.format.DataPageHeaderV2;
import org.apache.parquet.format.Encoding;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.PageType;

/** Reads the entries of one leaf in one row group. Holds the dictionary and one page. */
final class ParquetChunk extends FieldCursor {
    private final ParquetFile file;
    private final InputSection pages;
    private final ColumnarCodec codec;
    private final ParquetValues values;
    private final int maxDefinition;
    private final int maxRepetition;
    private ParquetIntegers definitions = new ParquetIntegers(ByteBuffer.allocate(0), 0);
    private ParquetIntegers repetitions = definitions;
    private long entriesAfterPage;
    private int entriesInPage;
    private long pageHeldBytes;
    /** Of the next entry; -1 until its levels are read. */
    private int definition = -1;
    private int repetition;

    ParquetChunk(ParquetFile file, ColumnMetaData meta, InputSection pages, ParquetValues values, int maxDefinition,
            int maxRepetition) {
        this.file = file;
        this.pages = pages;
        this.values = values;
        this.maxDefinition = maxDefinition;
        this.maxRepetition = maxRepetition;
        this.entriesAfterPage = meta.num_values;
        this.codec = codec(meta.codec);
    }

    static ColumnarCodec codec(CompressionCodec name) {
        return switch (name) {
            case UNCOMPRESSED -> ColumnarCodec.NONE;
            case SNAPPY -> ColumnarCodec.SNAPPY;
            case GZIP -> ColumnarCodec.GZIP;
            case ZSTD -> ColumnarCodec.ZSTD;
            case LZ4_RAW -> ColumnarCodec.LZ4_BLOCK;
            case LZ4 -> ColumnarCodec.LZ4;
            case BROTLI -> ColumnarCodec.BROTLI;
            case LZO -> throw ColumnarCodec.lzo();
        };
    }

    boolean hasEntry() {
        return definition >= 0 || entriesInPage > 0 || entriesAfterPage > 0;
    }

    boolean reaches(int level) {
        readLevels();
        return definition >= level;
    }

    boolean repeatsAbove(int level) {
        return hasEntry() && reaches(0) && repetition > level;
    }

    @Override
    public boolean read(int position) {
        boolean isPresent = reaches(maxDefinition);
        definition = -1;
        if (isPresent) {
            values.read(this);
        }
        return isPresent;
    }

    private void readLevels() {
        if (definition >= 0) {
            return;
        }
        while (entriesInPage == 0) {
            ColumnarBytes.require(entriesAfterPage > 0, "a column has fewer rows than its row group");
            readPage();
        }
        entriesInPage--;
        definition = ColumnarBytes.upTo(maxDefinition, definitions.next(), "a definition level");
        repetition = ColumnarBytes.upTo(maxRepetition, repetitions.next(), "a repetition level");
    }

    private void readPage() {
        file.budget.release(pageHeldBytes);
        long before = file.budget.heldBytes();
        PageHeader header = new PageHeader();
        ParquetThrift.read(pages, header);
        ByteBuffer body = pages.take(header.compressed_page_size);
        if (file.verifiesChecksums && header.isSetCrc()) {
            ColumnarBytes.require(checksum(body) == header.crc, "the checksum of a page is wrong");
        }
        int size = header.uncompressed_page_size;
        if (header.type == PageType.DICTIONARY_PAGE && header.isSetDictionary_page_header()) {
            values.openDictionary(unpack(body, size), header.dictionary_page_header.num_values);
        } else if (header.type == PageType.DATA_PAGE && header.isSetData_page_header()) {
            openV1(header.data_page_header, unpack(body, size));
        } else if (header.type == PageType.DATA_PAGE_V2 && header.isSetData_page_header_v2()) {
            openV2(header.data_page_header_v2, body, size);
        } else {
            ColumnarBytes.require(header.type == PageType.INDEX_PAGE, "the header of a page is incomplete");
        }
        pageHeldBytes = header.type == PageType.DICTIONARY_PAGE ? 0 : file.budget.heldBytes() - before;
    }

    private ByteBuffer unpack(ByteBuffer body, int sizeBytes) {
        ByteBuffer plain = codec.unpack(body, sizeBytes, file.budget);
        if (codec != ColumnarCodec.NONE) {
            pages.release(body);
        }
        return plain;
    }

    static int checksum(ByteBuffer body) {
        CRC32 crc = new CRC32();
        crc.update(body.duplicate());
        return (int) crc.getValue();
    }

    private void openV1(DataPageHeader header, ByteBuffer body) {
        if (maxRepetition > 0 && header.repetition_level_encoding != Encoding.RLE
                || maxDefinition > 0 && header.definition_level_encoding != Encoding.RLE) {
            throw ColumnarBytes.unsupported("An encoding of levels other than RLE");
        }
        repetitions = levels(body, maxRepetition == 0 ? 0 : body.getInt(), maxRepetition);
        definitions = levels(body, maxDefinition == 0 ? 0 : body.getInt(), maxDefinition);
        openValues(header.encoding, ColumnarBytes.take(body, body.remaining()), header.num_values);
    }

    private void openV2(DataPageHeaderV2 header, ByteBuffer body, long sizeBytes) {
        repetitions = levels(body, header.repetition_levels_byte_length, maxRepetition);
        definitions = levels(body, header.definition_levels_byte_length, maxDefinition);
        long valueBytes = sizeBytes - body.position();
        ByteBuffer rest = ColumnarBytes.take(body, body.remaining());
        openValues(header.encoding, header.is_compressed ? codec.unpack(rest, valueBytes, file.budget) : rest,
                header.num_values);
    }

    private void openValues(Encoding encoding, ByteBuffer data, int entryCount) {
        entriesInPage = ColumnarBytes.upTo(Math.clamp(entriesAfterPage, 0, Integer.MAX_VALUE), entryCount,
                "the number of values in a page");
        entriesAfterPage -= entryCount;
        values.openPage(encoding, data, entryCount);
    }

    private static ParquetIntegers levels(ByteBuffer body, int lengthBytes, int maxLevel) {
        return new ParquetIntegers(ColumnarBytes.take(body, lengthBytes),
                Integer.SIZE - Integer.numberOfLeadingZeros(maxLevel));
    }
}
