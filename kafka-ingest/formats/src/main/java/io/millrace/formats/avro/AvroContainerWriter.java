package io.millrace.formats.avro;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Writes object container files, one after the other. Owned by one thread. */
public final class AvroContainerWriter implements BlockEncoder {
    private static final int MIN_BLOCK_BYTES = 32;
    private static final int MAX_BLOCK_BYTES = 1 << 30;

    private final AvroRowWriter writer;
    private final AvroCodec codec;
    private final int blockBytes;
    private final byte[] marker = new byte[16];
    private final ByteSink header = new ByteSink(1024);
    private final ByteSink rows = new ByteSink(1024);
    private final ByteSink packed = new ByteSink(1024);
    private long rowCount;

    public AvroContainerWriter(Schema schema, FormatSettings settings) {
        String codecName = settings.text(FormatSetting.OUTPUT_FORMAT_AVRO_CODEC);
        this.writer = new AvroRowWriter(schema, settings);
        this.codec = codecName.isEmpty() ? AvroCodec.SNAPPY : AvroCodec.forWriting(codecName);
        this.blockBytes = settings.count(FormatSetting.OUTPUT_FORMAT_AVRO_SYNC_INTERVAL);
        if (blockBytes < MIN_BLOCK_BYTES || blockBytes > MAX_BLOCK_BYTES) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "output_format_avro_sync_interval must be " + MIN_BLOCK_BYTES + " to "
                            + MAX_BLOCK_BYTES + ", but is "
                            + settings.text(FormatSetting.OUTPUT_FORMAT_AVRO_SYNC_INTERVAL));
        }
        new Random(writer.schemaText().hashCode()).nextBytes(marker); // the same rows always give the same bytes
        header.putLittleEndian(ContainerRows.MAGIC, Integer.BYTES);
        AvroRowWriter.putLong(2, header);
        for (String text : List.of("avro.codec", codec.name().toLowerCase(Locale.ROOT), "avro.schema",
                writer.schemaText())) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            AvroRowWriter.putBytes(bytes, 0, bytes.length, header);
        }
        header.put(0);
        header.put(marker);
    }

    @Override
    public void begin(ByteSink out) {
        rows.clear();
        rowCount = 0;
        out.put(header.array(), 0, header.length());
    }

    @Override
    public void write(Block block, ByteSink out) {
        for (int row = 0; row < block.rowCount(); row++) {
            if (rows.length() >= blockBytes) {
                flush(out);
            }
            writer.write(block, row, rows);
            rowCount++;
        }
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        flush(out);
    }

    /** Writes the rows that were held back. */
    private void flush(ByteSink out) {
        packed.clear();
        codec.pack(rows, packed);
        AvroRowWriter.putLong(rowCount, out);
        AvroRowWriter.putBytes(packed.array(), 0, packed.length(), out);
        out.put(marker);
        rows.clear();
        rowCount = 0;
    }
}
