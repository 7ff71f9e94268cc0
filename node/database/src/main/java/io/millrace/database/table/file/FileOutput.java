package io.millrace.database.table.file;

import io.millrace.database.file.FileDirectory;
import io.millrace.database.file.StagedFile;
import io.millrace.database.file.StagedFile.IfFilled;
import io.millrace.formats.compression.FileCompression;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rows of one insert on their way into a file. The file gets all of them at the commit, or none. Owned by one thread. */
public final class FileOutput implements InsertOutput {
    private static final int HEADER_BYTES = 64 << 10;
    /** Formats that write no trailer, and still cannot be appended to. */
    private static final Pattern SINGLE = Pattern.compile("(?i)Avro|Protobuf(Single|List)");
    private static final Pattern LINES = Pattern
            .compile(
                    "(?i)(CSV|TSV|TabSeparated|TSKV|JSON\\w*EachRow).*|Raw(WithNames.*)?|LineAsString|NDJSON|JSONL(ines)?");
    private static final Pattern NAMES_IN_FIRST_LINE = Pattern.compile("(?i)(CSV|TSV|TabSeparated).*WithNames.*");

    private final String path;
    private final String format;
    private final FileCompression compression;
    private final EncodedFile rows;
    private final IfFilled ifFilled;
    private final StagedFile staged;

    /**
     * Writes nothing yet.
     *
     * @throws UserException CANNOT_APPEND_TO_FILE (641) and the like, if it is plain already that the commit would fail
     */
    FileOutput(FileDirectory directory, String path, FileEncoding encoding, Schema schema, SettingValues settings) {
        this.path = path;
        this.format = encoding.format();
        this.staged = directory.stage(path);
        BlockEncoder encoder = OutputFormats.encoder(format, schema, encoding.settings());
        boolean replaces = settings.get(QuerySettings.ENGINE_FILE_TRUNCATE_ON_INSERT);
        try (OpenedFile old = directory.find(path)
                .filter(file -> !replaces && file.sizeBytes() > 0)
                .flatMap(file -> OpenedFile.of(file, encoding, Allowance::checkCurrent))
                .orElse(null)) {
            this.compression = old == null ? encoding.compressionOfNew(path) : old.compression();
            this.ifFilled = replaces ? IfFilled.REPLACE
                    : !isAppendable(encoding, schema) || !compression.isAppendable() ? otherFile(settings)
                            : compression == FileCompression.NONE && LINES.matcher(format).matches()
                                    ? IfFilled.APPEND_LINES
                                    : IfFilled.APPEND;
            this.rows = new EncodedFile(path, encoder, compression, staged.stream());
            if (old != null && ifFilled == IfFilled.REFUSE) {
                throw cannotAppend();
            }
            if (old != null && isAppending() && NAMES_IN_FIRST_LINE.matcher(format).matches()) {
                requireSamePlaces(names(old.take(HEADER_BYTES), encoding), names(rows.header(), encoding));
            }
        }
    }

    private static IfFilled otherFile(SettingValues settings) {
        return settings.get(QuerySettings.ENGINE_FILE_ALLOW_CREATE_MULTIPLE_FILES) ? IfFilled.PUT_BESIDE
                : IfFilled.REFUSE;
    }

    /** Whether nothing follows the last row. For some formats that depends on their settings. */
    private static boolean isAppendable(FileEncoding encoding, Schema schema) {
        if (encoding.isColumnar() || SINGLE.matcher(encoding.format()).matches()) {
            return false;
        }
        BlockEncoder trial = OutputFormats.encoder(encoding.format(), schema, encoding.settings());
        ByteSink bytes = new ByteSink(256);
        trial.begin(bytes);
        bytes.clear();
        trial.end(OutputStatistics.NONE, bytes);
        return bytes.length() == 0;
    }

    boolean replaces() {
        return ifFilled == IfFilled.REPLACE;
    }

    private boolean isAppending() {
        return ifFilled == IfFilled.APPEND || ifFilled == IfFilled.APPEND_LINES;
    }

    /** Good enough to compare two headers, which are both cut in this way. */
    private static List<String> names(byte[] head, FileEncoding encoding) {
        String line = new String(head, 0, Math.min(head.length, HEADER_BYTES), StandardCharsets.UTF_8).split("[\r\n]",
                2)[0];
        String separator = encoding.format().regionMatches(true, 0, "CSV", 0, 3)
                ? encoding.settings().text(FormatSetting.FORMAT_CSV_DELIMITER)
                : "\t";
        return Stream.of(line.split(Pattern.quote(separator), -1))
                .map(name -> name.replaceAll("[\"\\uFEFF]", "").strip())
                .toList();
    }

    /** Rows are appended by position and read by name, so values would come back in other columns. */
    private void requireSamePlaces(List<String> present, List<String> inserted) {
        Set<String> known = Set.copyOf(present);
        if (present.size() != inserted.size() || IntStream.range(0, inserted.size())
                .anyMatch(i -> known.contains(inserted.get(i)) && !present.get(i).equals(inserted.get(i)))) {
            throw new UserException(ErrorCode.INCOMPATIBLE_COLUMNS,
                    "Cannot append the columns " + String.join(", ", inserted) + " to file " + path
                            + ": its header has another number or order of columns. Insert them as the file has them,"
                            + " or replace the file with engine_file_truncate_on_insert = 1");
        }
    }

    private UserException cannotAppend() {
        return new UserException(ErrorCode.CANNOT_APPEND_TO_FILE, "File " + path + " has data already, and "
                + (compression.isAppendable() ? "the format " + format : "the compression " + compression.text())
                + " cannot be appended to. Replace the file with engine_file_truncate_on_insert = 1, or write another"
                + " with engine_file_allow_create_multiple_files = 1 (for a table with a path, in the table's SETTINGS)");
    }

    @Override
    public void write(Block block) {
        if (block.rowCount() > 0) {
            afterHeader().write(block);
        }
    }

    @Override
    public void commit() {
        afterHeader().finish();
        if (!staged.commit(ifFilled, Allowance::checkCurrent)) {
            throw cannotAppend();
        }
    }

    /** The header is compressed by itself, since only the commit knows whether the file needs it. */
    private EncodedFile afterHeader() {
        if (isAppending() && rows.writeHeaderApart()) {
            staged.endHeader();
        }
        return rows;
    }

    @Override
    public void close() {
        try (staged) {
            rows.close();
        }
    }
}
