package io.millrace.formats.spreadsheet;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.formats.columnar.SpilledBytes;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A file as somebody saved it, and what can be found out about it. Owned by one thread. */
public final class LenientFile {
    /** The name after FORMAT. */
    public static final String FORMAT = "Lenient";
    private static final int SHOWN_CHARS = 1000;

    private final KeptUpload file;
    private final LoadOptions options;
    private final FormatSettings settings;
    private final Allowance allowance;
    private final FileFindings findings = new FileFindings();

    /**
     * Reads the stream to its end.
     *
     * @param store keeps the content, until the caller removes it
     * @param given settings by name, among them the {@link LoadOption}s
     */
    public LenientFile(InputStream data, SpilledBytes store, Map<String, String> given, FormatSettings settings,
            Allowance allowance) {
        this.options = new LoadOptions(given);
        this.settings = settings;
        this.allowance = allowance;
        this.file = KeptUpload.of(data, options.given(LoadOption.FILE_NAME).orElse(""), store,
                allowance::checkRunning); // step 1
        if (!file.compression().isEmpty()) {
            findings.add("compression", file.compression(), "Unpacked, it has " + file.sizeBytes() + " bytes");
        }
    }

    /** The hash of the uncompressed content. */
    public String hash() {
        return file.hash();
    }

    /**
     * Call this once.
     *
     * @param table the columns that may be filled; null if the table is not there yet
     * @throws OpenQuestion if the file can be read in several ways
     * @throws UserException if it cannot be read, or does not fit the table
     */
    public FileContent read(@Nullable List<Field> table) {
        Optional<String> format = TypedContent.formatOf(file, options, settings);
        FileContent content = format.isPresent()
                ? new TypedContent(file, format.get(), table, settings, allowance, findings)
                : new SurveyedText(file, table, options, settings, allowance, findings);
        if (table == null && content.columns().isEmpty()) {
            throw new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE,
                    "The file is empty, so it gives no columns for a new table");
        }
        return content;
    }

    /** So far; also after {@link #read} has failed. */
    public List<ReportRow> findings() {
        return findings.rows();
    }

    /** The column by which a new table is best sorted. */
    public static Optional<String> sortingKey(List<Field> columns) {
        return NewTable.sortingKey(columns);
    }

    /** The first rows, each a JSON array of strings and nulls. Long values are cut. */
    public List<String> preview(FileContent content, int rowCount) {
        Schema schema = new Schema(content.columns());
        FileBlock first = schema.size() == 0 ? null
                : content.blocks(rowCount, () -> new BlockBuilder(schema, rowCount)).get();
        if (first == null) {
            return List.of();
        }
        Block block = first.rows().build();
        List<ValueWriter> writers = schema.fields().stream().map(field -> field.type().newWriter(settings)).toList();
        return IntStream.range(0, Math.min(rowCount, block.rowCount())).mapToObj(row -> {
            ArrayNode cells = JsonNodeFactory.instance.arrayNode();
            for (int i = 0; i < writers.size(); i++) {
                cells.add(shown(writers.get(i), block.columns().get(i), row, schema.field(i).type().isNullable()));
            }
            return cells.toString();
        }).toList();
    }

    private static @Nullable String shown(ValueWriter writer, Column column, int row, boolean isNullable) {
        ByteSink out = new ByteSink(64);
        writer.quoted(column, row, out);
        if (isNullable && out.copyString().equals("NULL")) {
            return null;
        }
        out.clear();
        writer.text(column, row, out);
        String text = new String(out.array(), 0, out.length(), StandardCharsets.UTF_8);
        return text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "..." : text;
    }
}
