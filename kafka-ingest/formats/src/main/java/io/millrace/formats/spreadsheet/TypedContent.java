package io.millrace.formats.spreadsheet;

import io.millrace.formats.columnar.InputSection;
import io.millrace.formats.columnar.UnpackBudget;
import io.millrace.formats.infer.FormatDetection;
import io.millrace.formats.infer.LosslessGuess;
import io.millrace.formats.infer.SchemaInference;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.StreamDecoder;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A file in a format that needs no help, which its own reader takes as it is. */
final class TypedContent implements FileContent {
    private static final int HEAD_BYTES = 1 << 20;
    /** Their columns are matched by name, as those of a text are. */
    private static final Set<String> WITH_SCHEMA = Set.of("Parquet", "ORC", "Arrow", "ArrowStream", "Avro");
    private static final Pattern SAVED_BY_PEOPLE = Pattern.compile("(?i)CSV|TSV|JSON(EachRow|L|Lines)?|NDJSON");
    /** A byte order mark, as ISO 8859-1 shows it, and spaces. */
    private static final String START = "(?:\\xEF\\xBB\\xBF)?\\s*+";
    private static final String ARRAY = START + "\\[\\s*+";
    private static final String ELEMENT = "[\\[\\s]*+(?:\"|-?\\d|(?:true|false|null)\\b)";
    private static final Pattern ARRAY_OF_ARRAYS = Pattern.compile(ARRAY + "\\[" + ELEMENT);
    /** The first line that is no comment or code fence. */
    private static final Pattern LINE_OF_ARRAY = Pattern.compile(START + "(?:(?://|#|```)[^\\r\\n]*+\\s*+){0,100}+\\["
            + ELEMENT + "[^\\t\\r\\n]*+(?<=],?)(?!\\t)");
    /** Of the formats with a schema, of JSON with ClickHouse's "meta", and of JSON whose rows are arrays. */
    private static final Pattern TELLING_START = Pattern
            .compile("PAR1\\x15|ORC[^\\x00-\\x07]{0,200}[\\x00-\\x07]|Obj\\x01|ARROW1\\x00"
                    + "|\\xff{4}|\\s*+\\{\\s*+\"meta\"\\s*+:\\s*+\\[\\s*+\\{\\s*+\"name\"|" + ARRAY + ELEMENT);
    /** As in {@link SurveyedText}, blocks must be the same on all nodes. */
    private static final long BLOCK_BYTES = 32 << 20;

    private final KeptUpload file;
    private final String format;
    private final FormatSettings settings;
    private final Allowance allowance;
    private final List<Field> columns = new ArrayList<>();
    /** The same, under the names that the file has. */
    private final List<Field> read = new ArrayList<>();

    /** @param table null if it is not there yet */
    TypedContent(KeptUpload file, String format, @Nullable List<Field> table, FormatSettings settings,
            Allowance allowance, FileFindings findings) {
        this.file = file;
        this.format = format;
        this.settings = settings;
        this.allowance = allowance;
        findings.add("format", format, "It is read as it is");
        if (table != null && WITH_SCHEMA.contains(format)) {
            match(table, findings);
        } else {
            columns.addAll(table == null ? inferred() : table);
            read.addAll(columns);
        }
    }

    /** Empty for what is read leniently. */
    static Optional<String> formatOf(KeptUpload file, LoadOptions options, FormatSettings settings) {
        Optional<String> given = options.given(LoadOption.FORMAT);
        if (given.isPresent()) {
            return Optional.of(InputFormats.names()
                    .stream()
                    .filter(given.get()::equalsIgnoreCase)
                    .findAny()
                    .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_FORMAT, "Unknown format " + given.get())));
        }
        if (options.given(LoadOption.SEPARATOR).isPresent()) {
            return Optional.empty();
        }
        byte[] head = file.head(HEAD_BYTES);
        String start = new String(head, StandardCharsets.ISO_8859_1);
        Optional<String> format = TELLING_START.matcher(start).lookingAt()
                ? Optional.of(FormatDetection.ofContent(settings, head, head.length == file.sizeBytes()))
                : FormatDetection.ofFileName(file.name()).filter(name -> !SAVED_BY_PEOPLE.matcher(name).matches());
        refuseUnclearArrays(start, format.orElse("CSV"));
        return format;
    }

    private static void refuseUnclearArrays(String start, String format) {
        if (format.startsWith("JSON") && ARRAY_OF_ARRAYS.matcher(start).lookingAt()) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The file begins with an array of arrays, which may be"
                    + " rows or columns. For columns, say JSONCompactColumns with " + LoadOption.FORMAT.shown()
                    + ". For rows, put each on its own line, without the outer brackets, and say JSONCompactEachRow");
        }
        if (format.matches("CSV|TSV") && LINE_OF_ARRAY.matcher(start).lookingAt()) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The file looks like JSON arrays, but is not valid JSON."
                    + " Remove comments, code fences and surplus commas. If it is a text with separators, name the"
                    + " separator with " + LoadOption.SEPARATOR.shown());
        }
    }

    private List<Field> inferred() {
        try {
            return SchemaInference.isColumnar(format) ? SchemaInference.ofFile(format, settings, section()).fields()
                    : SchemaInference.ofStream(format, settings, file.open()).fields();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void match(List<Field> table, FileFindings findings) {
        TargetColumnNames names = new TargetColumnNames(table);
        List<String> unknown = new ArrayList<>();
        Map<Field, String> takenBy = new HashMap<>();
        for (Field field : inferred()) {
            int position = names.find(field.name());
            if (position < 0) {
                unknown.add(field.name());
            } else {
                columns.add(FileColumns.take(table.get(position), field.name(), takenBy));
                read.add(new Field(field.name(), table.get(position).declaredType()));
            }
        }
        FileColumns.reportUnmatched(unknown, columns, table,
                settings.isOn(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS), findings);
    }

    private InputSection section() {
        return InputSection.of(file.store(), file.sizeBytes(), new UnpackBudget(allowance));
    }

    @Override
    public List<Field> columns() {
        return List.copyOf(columns);
    }

    @Override
    public OptionalLong rowCount() {
        return OptionalLong.empty();
    }

    @Override
    public Supplier<@Nullable FileBlock> blocks(int mostRows, Supplier<BlockBuilder> builders) {
        StreamDecoder decoder = new StreamDecoder(format, new Schema(read),
                settings.with(LosslessGuess.NO_DATE_GUESSES),
                new StreamDecoder.Limits(mostRows, BLOCK_BYTES, StreamDecoder.Limits.DEFAULT.rowSizeBytes()), builders,
                null);
        if (SchemaInference.isColumnar(format)) {
            decoder.finishWith(section());
            return () -> placed(decoder.next(), 0);
        }
        Supplier<byte[]> chunks = file.chunks(0);
        long[] fedBytes = {0};
        return () -> {
            BlockBuilder block = decoder.next();
            while (block == null) {
                byte[] chunk = chunks.get();
                if (chunk.length == 0) {
                    decoder.finish();
                    return placed(decoder.next(), fedBytes[0] - decoder.bufferedBytes());
                }
                fedBytes[0] += chunk.length;
                decoder.feed(chunk, 0, chunk.length);
                block = decoder.next();
            }
            return placed(block, fedBytes[0] - decoder.bufferedBytes());
        };
    }

    /** @param endBytes where the block's last row ends, in a format that is read from front to back */
    private @Nullable FileBlock placed(@Nullable BlockBuilder block, long endBytes) {
        return block == null ? null : new FileBlock(block, format + "_" + endBytes + "_" + block.rowCount());
    }
}
