package io.millrace.formats.input;

import io.millrace.formats.arrow.ArrowFile;
import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.ColumnarFile;
import io.millrace.formats.columnar.ColumnarRows;
import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.formats.orc.OrcFile;
import io.millrace.formats.orc.OrcTimestamps;
import io.millrace.formats.parquet.ParquetFile;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.nio.ByteBuffer;
import java.time.zone.ZoneRules;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Formats that store data by column. Waits for the whole input, because a file's index is at its end. */
final class ColumnarReader extends RowReader {
    private final ColumnarRows rows;
    private final Function<InputSection, ColumnarFile> format;
    private @Nullable ColumnarFile file;
    private @Nullable InputSection spilled;

    private ColumnarReader(Schema schema, FormatSettings settings, ColumnarRows.Matching matching,
            Function<InputSection, ColumnarFile> format) {
        super(schema, settings);
        this.rows = new ColumnarRows(schema, settings, matching, fields::appendOmitted);
        this.format = format;
    }

    static ColumnarReader parquet(Schema schema, FormatSettings settings) {
        var matching = new ColumnarRows.Matching(
                settings.isOn(FormatSetting.INPUT_FORMAT_PARQUET_ALLOW_MISSING_COLUMNS),
                settings.isOn(FormatSetting.INPUT_FORMAT_PARQUET_CASE_INSENSITIVE_COLUMN_MATCHING));
        return new ColumnarReader(schema, settings, matching,
                data -> new ParquetFile(data, settings.isOn(FormatSetting.INPUT_FORMAT_PARQUET_VERIFY_CHECKSUMS)));
    }

    static ColumnarReader orc(Schema schema, FormatSettings settings) {
        var matching = new ColumnarRows.Matching(settings.isOn(FormatSetting.INPUT_FORMAT_ORC_ALLOW_MISSING_COLUMNS),
                settings.isOn(FormatSetting.INPUT_FORMAT_ORC_CASE_INSENSITIVE_COLUMN_MATCHING));
        ZoneRules zone = OrcTimestamps.rulesOf(settings.text(FormatSetting.INPUT_FORMAT_ORC_READER_TIME_ZONE_NAME));
        return new ColumnarReader(schema, settings, matching, data -> new OrcFile(data, zone));
    }

    static ColumnarReader arrow(Schema schema, FormatSettings settings, boolean isStream) {
        var matching = new ColumnarRows.Matching(settings.isOn(FormatSetting.INPUT_FORMAT_ARROW_ALLOW_MISSING_COLUMNS),
                settings.isOn(FormatSetting.INPUT_FORMAT_ARROW_CASE_INSENSITIVE_COLUMN_MATCHING));
        return new ColumnarReader(schema, settings, matching, data -> new ArrowFile(data, isStream));
    }

    @Override
    void bind(BlockBuilder target) {
        super.bind(target);
        rows.bind(target::column);
    }

    /** Makes this the input, in place of the bytes that {@link #row} is given. */
    void readFrom(InputSection input) {
        spilled = input;
    }

    /** Whether the target was last seen to have this size. Cheap enough for each row, of which a few can fill a block. */
    boolean hasFilled(long blockSizeBytes) {
        return rows.grownBytes() >= blockSizeBytes;
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        file = null;
        rows.reset();
        return p;
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        int maxBytes = StreamDecoder.Limits.DEFAULT.rowSizeBytes();
        if (end - p > maxBytes) {
            throw new UserException(ErrorCode.TOO_LARGE_STRING_SIZE, "The input has more than " + maxBytes
                    + " bytes, the most that this node holds in its heap. Only the data of an INSERT may be larger");
        }
        if (mayContinue) {
            return end; // asks for more bytes
        }
        if (file == null) {
            file = format.apply(spilled != null ? spilled
                    : InputSection.of(ColumnarBytes.slice(ByteBuffer.wrap(b), p, end - p), new UnpackBudget()));
        }
        boolean hasRow = false;
        try {
            hasRow = (p < end || spilled != null) && rows.read(file, rowNumber);
        } finally {
            if (!hasRow) { // an idle decoder must not hold the pages of a broken message
                file = null;
                rows.reset();
            }
        }
        at = end;
        return hasRow ? p : NO_ROW;
    }

    @Override
    boolean canResync() {
        return false;
    }
}
