package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarWriter;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import org.apache.parquet.format.CompressionCodec;

/**
 * How a file is written. Sizes are before compression.
 *
 * @param isQuick       whether time counts more than size
 * @param hasStatistics only for a schema without unsigned integers, whose order is not known here
 */
public record ParquetOptions(CompressionCodec codec, boolean isQuick, int pageBytes, int groupRows, long groupBytes,
        boolean hasChecksums,
        boolean hasStatistics) {
    /** For a table's data files, which are written all day and read with filters. */
    public static ParquetOptions ofDataFile(long fileBytes) {
        return new ParquetOptions(CompressionCodec.ZSTD, true, 1 << 20, 1 << 20,
                Math.min(ColumnarWriter.MAX_BATCH_BYTES, fileBytes), true, true);
    }

    static ParquetOptions of(FormatSettings settings) {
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
        return new ParquetOptions(codec, false, settings.count(FormatSetting.OUTPUT_FORMAT_PARQUET_DATA_PAGE_SIZE),
                settings.count(FormatSetting.OUTPUT_FORMAT_PARQUET_ROW_GROUP_SIZE),
                Math.min(ColumnarWriter.MAX_BATCH_BYTES,
                        settings.count(FormatSetting.OUTPUT_FORMAT_PARQUET_ROW_GROUP_SIZE_BYTES)),
                settings.isOn(FormatSetting.OUTPUT_FORMAT_PARQUET_WRITE_CHECKSUMS), false);
    }
}
