package io.millrace.database.table.file;

import io.millrace.database.file.DataFile;
import io.millrace.formats.compression.FileCompression;
import io.millrace.formats.infer.SchemaInference;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.output.OutputFormats;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How rows are written in files. Immutable.
 *
 * @param compression empty if each file's ending or first bytes tell
 */
record FileEncoding(String format, Optional<FileCompression> compression, FormatSettings settings) {
    /** Formats without a signature: their first bytes may be anything. */
    private static final Pattern WITHOUT_FRAME = Pattern.compile("(?i)RawBLOB|RowBinary(WithDefaults)?");

    /** @throws UserException UNKNOWN_FORMAT (73) */
    static String requireKnown(String format) {
        if (!InputFormats.isKnown(format) && !OutputFormats.isKnown(format)) {
            throw new UserException(ErrorCode.UNKNOWN_FORMAT, "Unknown format " + format);
        }
        return format;
    }

    /** Whether it has an index, and columns that can be read one by one. */
    boolean isColumnar() {
        return SchemaInference.isColumnar(format);
    }

    FileCompression compressionOfNew(String path) {
        return compression.or(() -> FileCompression.ofEnding(path)).orElse(FileCompression.NONE);
    }

    FileCompression compressionOf(DataFile file, DataFile.Content content) {
        return compression.or(() -> FileCompression.ofEnding(file.name())).orElseGet(() -> {
            byte[] head = new byte[(int) Math.min(content.sizeBytes(), FileCompression.HEAD_BYTES)];
            content.read(0, head, 0, head.length);
            return WITHOUT_FRAME.matcher(format).matches() ? FileCompression.NONE : FileCompression.ofHead(head);
        });
    }
}
