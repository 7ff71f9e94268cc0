package io.millrace.formats.orc;

import io.millrace.formats.columnar.ColumnarWriter;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.apache.orc.OrcProto;

/** Writes files without indexes or dictionaries. Holds one stripe in memory. Owned by one thread. */
public final class OrcWriter implements ColumnarWriter {
    private static final int MAX_STRIPE_ROWS = 1 << 20;
    private static final List<Integer> FILE_VERSION = List.of(0, 12);
    /** Readers work around the bugs of writers with a lower version. */
    private static final int WRITER_VERSION = 6;

    private final OrcProto.CompressionKind compression;
    private final int chunkBytes;
    private final String zone;
    private final OrcProto.Type.Builder rowType = OrcProto.Type.newBuilder().setKind(OrcProto.Type.Kind.STRUCT);
    private final OrcProto.Footer.Builder footer = OrcProto.Footer.newBuilder();
    private final List<OrcColumnWriter> outermost = new ArrayList<>();
    /** The columns from 1 on. */
    private final List<OrcColumnWriter> all = new ArrayList<>();
    private final ByteSink[] buffers;
    private long writtenBytes;
    private int stripeRows;

    public OrcWriter(Schema schema, FormatSettings settings) {
        this.compression = compressionOf(settings.text(FormatSetting.OUTPUT_FORMAT_ORC_COMPRESSION_METHOD));
        this.chunkBytes = settings.count(FormatSetting.OUTPUT_FORMAT_ORC_COMPRESSION_BLOCK_SIZE);
        this.zone = settings.text(FormatSetting.OUTPUT_FORMAT_ORC_WRITER_TIME_ZONE_NAME);
        if (chunkBytes < 1 || chunkBytes > OrcFile.MAX_CHUNK_BYTES) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "output_format_orc_compression_block_size must be 1 to "
                    + OrcFile.MAX_CHUNK_BYTES + ", but is " + chunkBytes);
        }
        for (Field field : schema.fields()) {
            rowType.addFieldNames(field.name()).addSubtypes(all.size() + 1);
            outermost.add(new OrcColumnWriter(field.name(), field.type(), settings, all));
        }
        this.buffers = all.stream().flatMap(column -> column.buffers().stream()).toArray(ByteSink[]::new);
    }

    private static OrcProto.CompressionKind compressionOf(String method) {
        List<String> known = List.of("none", "zlib", "snappy", "lz4", "zstd");
        if (!known.contains(method)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Unknown ORC compression method '" + method + "'. Use one of " + known);
        }
        return OrcProto.CompressionKind.valueOf(method.toUpperCase(Locale.ROOT));
    }

    @Override
    public void begin(ByteSink out) {
        all.forEach(OrcColumnWriter::beginFile);
        out.put(OrcFile.MAGIC);
        writtenBytes = OrcFile.MAGIC.length();
        stripeRows = 0;
        footer.clear().setHeaderLength(writtenBytes).setNumberOfRows(0);
    }

    @Override
    public void write(List<Column> columns, int rowCount, ByteSink out) {
        for (int row = 0; row < rowCount; row++) {
            for (int i = 0; i < outermost.size(); i++) {
                outermost.get(i).put(columns.get(i), row);
            }
            if (++stripeRows == MAX_STRIPE_ROWS || heldBytes() >= MAX_BATCH_BYTES) {
                writeStripe(out);
            }
        }
    }

    @Override
    public long heldBytes() {
        long total = 0;
        for (ByteSink buffer : buffers) {
            total += buffer.length();
        }
        return total;
    }

    private void writeStripe(ByteSink out) {
        long from = writtenBytes;
        var direct = OrcProto.ColumnEncoding.newBuilder().setKind(OrcProto.ColumnEncoding.Kind.DIRECT).build();
        var stripe = OrcProto.StripeFooter.newBuilder().setWriterTimezone(zone).addColumns(direct);
        for (OrcColumnWriter column : all) {
            int number = stripe.getColumnsCount();
            column.endStripe((kind,
                    bytes) -> stripe.addStreams(OrcProto.Stream.newBuilder()
                            .setColumn(number)
                            .setKind(kind)
                            .setLength(writeStream(bytes.array(), bytes.length(), out))));
            stripe.addColumns(direct);
        }
        long dataBytes = writtenBytes - from;
        byte[] metadata = stripe.build().toByteArray();
        int metadataBytes = writeStream(metadata, metadata.length, out);
        footer.addStripes(OrcProto.StripeInformation.newBuilder()
                .setOffset(from)
                .setIndexLength(0)
                .setDataLength(dataBytes)
                .setFooterLength(metadataBytes)
                .setNumberOfRows(stripeRows));
        footer.setNumberOfRows(footer.getNumberOfRows() + stripeRows);
        stripeRows = 0;
    }

    /** Returns the number of bytes written. */
    private int writeStream(byte[] bytes, int length, ByteSink out) {
        int before = out.length();
        if (compression == OrcProto.CompressionKind.NONE) {
            out.put(bytes, 0, length);
        } else {
            for (int from = 0; from < length; from += chunkBytes) {
                byte[] plain = Arrays.copyOfRange(bytes, from, Math.min(length, from + chunkBytes));
                byte[] packed = OrcFile.codecOf(compression).pack(plain);
                boolean isSmaller = packed.length < plain.length;
                out.putLittleEndian(isSmaller ? 2L * packed.length : 2L * plain.length + 1, 3);
                out.put(isSmaller ? packed : plain);
            }
        }
        writtenBytes += out.length() - before;
        return out.length() - before;
    }

    @Override
    public void end(ByteSink out) {
        if (stripeRows > 0) {
            writeStripe(out);
        }
        footer.setContentLength(writtenBytes)
                .setRowIndexStride(0)
                .setCalendar(OrcProto.CalendarKind.PROLEPTIC_GREGORIAN);
        footer.addTypes(rowType)
                .addStatistics(OrcProto.ColumnStatistics.newBuilder()
                        .setNumberOfValues(footer.getNumberOfRows())
                        .setHasNull(false));
        all.forEach(column -> footer.addTypes(column.description()).addStatistics(column.statistics()));
        byte[] metadata = footer.build().toByteArray();
        int metadataBytes = writeStream(metadata, metadata.length, out);
        byte[] script = OrcProto.PostScript.newBuilder()
                .setFooterLength(metadataBytes)
                .setCompression(compression)
                .setCompressionBlockSize(chunkBytes)
                .addAllVersion(FILE_VERSION)
                .setWriterVersion(WRITER_VERSION)
                .setMagic(OrcFile.MAGIC)
                .build()
                .toByteArray();
        out.put(script);
        out.put(script.length);
    }
}
