package io.millrace.formats.input;

import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.Lines;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.DataType;
import io.millrace.values.type.NullableReader;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.TimeType;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** CSV, with and without header. */
final class CsvReader extends HeaderedReader {
    private final byte delimiter;
    private final byte[] nullText;
    private final boolean emptyAsDefault;
    private final boolean badAsDefault;
    private final boolean trim;
    private final boolean variable;
    private final boolean allowsCr;
    private final boolean keepsLeadingBlanks;
    private final boolean skipsLastLines;
    private final int skipLines;
    private final CsvTuples tuples;
    private boolean endsAtCr;

    CsvReader(Schema schema, FormatSettings settings, HeaderLines header) {
        super(schema, settings, header, settings.isOn(FormatSetting.INPUT_FORMAT_CSV_DETECT_HEADER));
        this.delimiter = fields.context.field.delimiter();
        this.nullText = ByteText.encode(settings.text(FormatSetting.FORMAT_CSV_NULL_REPRESENTATION));
        this.emptyAsDefault = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_EMPTY_AS_DEFAULT);
        this.badAsDefault = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_USE_DEFAULT_ON_BAD_VALUES);
        this.trim = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_TRIM_WHITESPACES);
        this.variable = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_ALLOW_VARIABLE_NUMBER_OF_COLUMNS);
        this.tuples = new CsvTuples(schema, settings);
        this.allowsCr = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_ALLOW_CR_END_OF_LINE);
        this.keepsLeadingBlanks = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_ALLOW_WHITESPACE_OR_TAB_AS_DELIMITER);
        this.skipsLastLines = settings.isOn(FormatSetting.INPUT_FORMAT_CSV_SKIP_TRAILING_EMPTY_LINES);
        this.skipLines = settings.count(FormatSetting.INPUT_FORMAT_CSV_SKIP_FIRST_LINES);
    }

    @Override
    boolean isSkippedAtEnd(byte c) {
        return skipsLastLines && (c == '\n' || c == '\r');
    }

    @Override
    int start(byte[] b, int p, int end) {
        int q = super.start(b, p, end);
        for (int i = 0; i < skipLines && q < end; i++) {
            q = nextLine(b, q, end);
        }
        return q;
    }

    private int nextLine(byte[] b, int p, int end) {
        int q = p;
        while (q < end && b[q] != '\n' && !(b[q] == '\r' && isLineEnd(b, q, end))) {
            q++;
        }
        return lineEnd(b, q, end);
    }

    @Override
    boolean learnLineEnd(byte[] b, int p, int end) {
        boolean isNew = !endsAtCr && Lines.hasOnlyReturns(b, p, end);
        setEndsAtCr(endsAtCr || isNew);
        return isNew;
    }

    @Override
    void forgetLineEnd() {
        setEndsAtCr(allowsCr);
    }

    private void setEndsAtCr(boolean isOn) {
        endsAtCr = isOn;
        fields.context.field.setEndsAtCr(isOn);
    }

    /** Lines that end with CR look like one line, which may fail in any way. */
    @Override
    ParseFailure withCause(ParseFailure e, byte[] b, int p, int end) {
        ParseFailure explained = CommonMistakes.explain(e, b, p, end, delimiter, fields.size());
        if (!explained.equals(e)) {
            return explained;
        }
        for (int q = p; !endsAtCr && q < end && b[q] != '\n'; q++) {
            if (b[q] == '\r' && !isLineEnd(b, q, end)) {
                return e.with(
                        "If the lines end with a carriage return alone, set input_format_csv_allow_cr_end_of_line = 1");
            }
        }
        return e;
    }

    @Override
    int headerLine(byte[] b, int p, int end, List<String> into) {
        FieldText text = fields.context.field;
        int q = p;
        while (true) {
            q = blanks(b, q, end);
            if (q < end) {
                boolean isBare = !text.isCsvQuote(b[q]);
                q = blanks(b, text.csv(b, q, end), end);
                into.add(new String(text.source, text.from, text.length, StandardCharsets.UTF_8));
                if (hasHeader && isBare && into.getLast().strip().indexOf('\r') >= 0) {
                    // All rows would be taken for names of unknown columns.
                    throw new ParseFailure(ErrorCode.INCORRECT_DATA, "A name has a carriage return", q).inHeader();
                }
            }
            if (q >= end || b[q] != delimiter) {
                return lineEnd(b, q, end);
            }
            q++;
        }
    }

    @Override
    void joinNames(List<String> line, boolean isHeader, int p) {
        String stray = tuples.joinNames(line);
        if (stray != null && isHeader) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "'" + stray + "' is an element of a tuple: the header must name all its elements, in order", p)
                    .inHeader();
        }
    }

    @Override
    void joinTypes(List<String> line) {
        tuples.joinTypes(line);
    }

    /** Whether the field is empty or NULL. At the start of a tuple it may stand for the first element or for the whole tuple. */
    private boolean isMissing(byte[] b, int p, int end) {
        return NullableReader.endsCsv(b, p, end, delimiter) || FieldReaders.isEmptyString(b, p, end)
                || FieldText.after(nullText, b, p, end) >= 0;
    }

    /** Whether the current row has a field for each element of each tuple. */
    private boolean hasAllFields(byte[] b, int end) {
        int missing = -1;
        for (int i = 0; i < fieldCount(); i++) {
            missing += tuples.width(columnAt(i));
        }
        int q = blanks(b, skipField(b, at, end), end);
        while (missing > 0 && q < end && b[q] == delimiter) {
            q = blanks(b, skipField(b, q + 1, end), end);
            missing--;
        }
        return missing == 0;
    }

    private int blanks(byte[] b, int p, int end) {
        int q = p;
        while (q < end && isBlank(b[q])) {
            q++;
        }
        return q;
    }

    private boolean isBlank(byte c) {
        return trim && (c == ' ' || c == '\t') && c != delimiter;
    }

    private boolean isLineEnd(byte[] b, int p, int end) {
        return b[p] == '\n' || b[p] == '\r' && (endsAtCr || p + 1 < end && b[p + 1] == '\n');
    }

    private int lineEnd(byte[] b, int p, int end) {
        if (p >= end) {
            return p;
        }
        if (b[p] == '\n') {
            return p + 1 < end && b[p + 1] == '\r' ? p + 2 : p + 1;
        }
        if (isLineEnd(b, p, end)) {
            return p + 1 < end && b[p + 1] == '\n' ? p + 2 : p + 1;
        }
        throw new ParseFailure(ErrorCode.INCORRECT_DATA, "Expected end of line", p);
    }

    @Override
    int rowStart(byte[] b, int p, int end, long rowNumber) {
        at = p;
        while (!variable && fieldCount() > 1 && at < end) {
            int q = blanks(b, at, end);
            if (q < end && !isLineEnd(b, q, end)) {
                break;
            }
            at = lineEnd(b, q, end);
        }
        return at >= end ? NO_ROW : at;
    }

    @Override
    int between(byte[] b, int p, int end) {
        return fields.context.field.afterDelimiter(b, blanks(b, p, end), end);
    }

    @Override
    boolean endsEarly(byte[] b, int p, int end) {
        return variable && (p >= end || b[p] == '\n' || b[p] == '\r');
    }

    @Override
    int field(int column, boolean last, byte[] b, int p, int end) {
        int q = keepsLeadingBlanks && holdsText(column) ? p : blanks(b, p, end);
        if (tuples.width(column) > 1 && isMissing(b, q, end) && hasAllFields(b, end)) {
            return value(column, b, q, end);
        }
        boolean empty = last ? q >= end || b[q] == '\n' || b[q] == '\r' : q < end && b[q] == delimiter;
        if (empty && isEmptyDefault(column) && !NullableReader.readsEmptyCsv(fields.get(column))) {
            fields.appendOmitted(column);
            return q;
        }
        // Programs that quote all fields write "" where a number is missing.
        if (FieldReaders.isEmptyString(b, q, end) && isEmptyDefault(column) && !holdsText(column)
                && !tuples.startsWithText(column)
                && NullableReader.endsCsv(b, blanks(b, q + 2, end), end, delimiter)) {
            fields.appendOmitted(column);
            return q + 2;
        }
        if (fields.isNullAsDefault(column)) {
            int r = FieldText.after(nullText, b, q, end);
            if (r >= 0 && NullableReader.endsCsv(b, r, end, delimiter)) {
                fields.appendOmitted(column);
                return r;
            }
        }
        return value(column, b, q, end);
    }

    /** With input_format_exact_values, an empty field does not become 0 or the year 1970. */
    private boolean isEmptyDefault(int column) {
        DataType type = fields.schema.field(column).type();
        return emptyAsDefault && !(fields.context.isExact && (type instanceof NumberType || type instanceof TimeType));
    }

    private int value(int column, byte[] b, int p, int end) {
        return badAsDefault ? valueOrDefault(column, b, p, end) : fields.get(column).csv(b, p, end);
    }

    /** With input_format_csv_use_default_on_bad_values a field that cannot be read whole is the column's default. */
    private int valueOrDefault(int column, byte[] b, int p, int end) {
        ColumnBuilder to = fields.target().column(column);
        int before = to.rowCount();
        try {
            int q = fields.get(column).csv(b, p, end);
            if (NullableReader.endsCsv(b, blanks(b, q, end), end, delimiter)) {
                return q;
            }
        } catch (ParseFailure e) {
            // The setting asks that bad fields be replaced silently; with it off, they are reported.
        }
        to.truncate(before);
        fields.appendOmitted(column);
        int q = fields.context.field.csv(b, p, end);
        for (int i = 1; i < tuples.width(column); i++) {
            q = skipField(b, between(b, q, end), end);
        }
        return q;
    }

    @Override
    int skipField(byte[] b, int p, int end) {
        int q = blanks(b, p, end);
        return q >= end ? q : fields.context.field.csv(b, q, end);
    }

    @Override
    int rowEnd(byte[] b, int p, int end, long rowNumber) {
        int q = blanks(b, p, end);
        // One trailing delimiter is allowed.
        if (q < end && b[q] == delimiter) {
            q = blanks(b, q + 1, end);
        }
        while (variable && q < end && b[q] != '\n' && b[q] != '\r') {
            q = blanks(b, fields.context.field.csv(b, q, end), end);
            q += q < end && b[q] == delimiter ? 1 : 0;
        }
        return lineEnd(b, q, end);
    }

    /** Quoted fields may hold line feeds, but after an error opening and closing quotes look alike, so this skips to the next line. */
    @Override
    int resync(byte[] b, int rowStart, int p, int end) {
        return nextLine(b, Math.min(p, end), end);
    }
}
