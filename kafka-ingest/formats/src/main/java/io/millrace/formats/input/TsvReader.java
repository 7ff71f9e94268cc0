package io.millrace.formats.input;

import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.Lines;
import io.millrace.values.column.ByteText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** TabSeparated and TabSeparatedRaw, with and without header. */
final class TsvReader extends HeaderedReader {
    private static final byte[] EMPTY_LINE = {'\n'};

    private final boolean raw;
    private final byte[] nullText;
    private final boolean emptyAsDefault;
    private final boolean allowsCrLf;
    private final boolean variable;
    private final boolean skipsLastLines;
    private final int skipLines;
    private boolean crlf;
    private boolean endsAtCr;

    TsvReader(Schema schema, FormatSettings settings, boolean raw, HeaderLines header) {
        super(schema, settings, header, settings.isOn(FormatSetting.INPUT_FORMAT_TSV_DETECT_HEADER));
        this.raw = raw;
        this.nullText = ByteText.encode(settings.text(FormatSetting.FORMAT_TSV_NULL_REPRESENTATION));
        this.emptyAsDefault = settings.isOn(FormatSetting.INPUT_FORMAT_TSV_EMPTY_AS_DEFAULT);
        this.allowsCrLf = settings.isOn(FormatSetting.INPUT_FORMAT_TSV_CRLF_END_OF_LINE);
        this.variable = settings.isOn(FormatSetting.INPUT_FORMAT_TSV_ALLOW_VARIABLE_NUMBER_OF_COLUMNS);
        this.skipsLastLines = settings.isOn(FormatSetting.INPUT_FORMAT_TSV_SKIP_TRAILING_EMPTY_LINES);
        this.skipLines = settings.count(FormatSetting.INPUT_FORMAT_TSV_SKIP_FIRST_LINES);
    }

    @Override
    boolean isSkippedAtEnd(byte c) {
        return skipsLastLines && (c == '\n' || crlf && c == '\r');
    }

    @Override
    int start(byte[] b, int p, int end) {
        return Lines.skip(b, super.start(b, p, end), end, skipLines);
    }

    /** Detects CRLF in the first line. That is unambiguous, because a value would have to escape its carriage return. */
    @Override
    boolean learnLineEnd(byte[] b, int p, int end) {
        if (crlf || endsAtCr) {
            return false;
        }
        int stop = Lines.beforeCrLf(b, p, end, !raw);
        crlf = stop + 1 < end && b[stop] == '\r';
        endsAtCr = !crlf && skipLines == 0 && Lines.hasOnlyReturns(b, p, end);
        return crlf || endsAtCr;
    }

    @Override
    void forgetLineEnd() {
        crlf = allowsCrLf;
        endsAtCr = false;
    }

    @Override
    ParseFailure withCause(ParseFailure e, byte[] b, int p, int end) {
        return CommonMistakes.explain(e, b, p, end, (byte) '\t', fields.size());
    }

    @Override
    int line(byte[] b, int p, int end, long rowNumber) {
        if (!endsAtCr) {
            return super.line(b, p, end, rowNumber);
        }
        int from = p;
        while (from < end && b[from] == '\r') {
            from++;
        }
        int stop = Lines.indexOfReturn(b, from, end);
        int q = super.line(b, from, stop, rowNumber);
        return q == stop ? Math.min(end, stop + 1) : q;
    }

    @Override
    int resync(byte[] b, int rowStart, int p, int end) {
        return endsAtCr ? Math.min(end, Lines.indexOfReturn(b, p, end) + 1) : super.resync(b, rowStart, p, end);
    }

    @Override
    int headerLine(byte[] b, int p, int end, List<String> into) {
        int stop = endsAtCr ? Lines.indexOfReturn(b, p, end) : end;
        int q = names(b, p, stop, into);
        if (hasHeader && !crlf && q == end && Lines.hasOnlyReturns(b, p, stop)) {
            throw carriageReturn(q); // all rows would be taken for names of unknown columns
        }
        return q == stop ? Math.min(end, stop + 1) : q;
    }

    private int names(byte[] b, int p, int end, List<String> into) {
        FieldText text = fields.context.field;
        int q = p;
        while (true) {
            int endOfLine = crlf ? Lines.beforeCrLf(b, q, end, !raw) : end;
            q = raw ? text.raw(b, q, endOfLine) : text.escaped(b, q, endOfLine);
            if (hasHeader && text.length > 0 && text.source[text.from + text.length - 1] == '\r') {
                throw carriageReturn(q);
            }
            into.add(new String(text.source, text.from, text.length, StandardCharsets.UTF_8));
            if (q >= end || b[q] == '\n') {
                return Math.min(end, q + 1);
            }
            if (crlf && b[q] == '\r') {
                return Math.min(end, q + 2);
            }
            q++;
        }
    }

    @Override
    int rowStart(byte[] b, int p, int end, long rowNumber) {
        at = p;
        while (!variable && fieldCount() > 1 && at < end) {
            int q = crlf && b[at] == '\r' && at + 1 < end ? at + 1 : at;
            if (b[q] != '\n') {
                break;
            }
            at = q + 1;
        }
        return at >= end ? NO_ROW : at;
    }

    @Override
    int between(byte[] b, int p, int end) {
        return JsonScan.expect('\t', b, p, end);
    }

    @Override
    boolean endsEarly(byte[] b, int p, int end) {
        return variable && (p >= end || b[p] == '\n');
    }

    @Override
    int field(int column, boolean last, byte[] b, int p, int endOfData) {
        if (last && crlf && p < endOfData && b[p] == '\r') {
            return p + field(column, true, EMPTY_LINE, 0, 1);
        }
        int end = last && crlf ? Lines.beforeCrLf(b, p, endOfData, !raw) : endOfData;
        boolean empty = p >= end || b[p] == (last ? '\n' : '\t');
        if (emptyAsDefault && empty) {
            fields.appendOmitted(column);
            return p;
        }
        if (fields.isNullAsDefault(column)) {
            int q = FieldText.after(nullText, b, p, end);
            if (q >= 0 && (q == end || b[q] == '\t' || b[q] == '\n' || b[q] == '\r')) {
                fields.appendOmitted(column);
                return q;
            }
        }
        ValueReader reader = fields.get(column);
        return raw ? reader.raw(b, p, end) : reader.escaped(b, p, end);
    }

    @Override
    int skipField(byte[] b, int p, int end) {
        FieldText text = fields.context.field;
        return raw ? text.raw(b, p, end) : text.escaped(b, p, end);
    }

    @Override
    int rowEnd(byte[] b, int p, int end, long rowNumber) {
        int q = p;
        if (variable) {
            while (q < end && b[q] != '\n') {
                q++;
            }
        }
        if (crlf && q + 1 < end && b[q] == '\r' && b[q + 1] == '\n') {
            q++;
        } else if (rowNumber == 0 && q > 0 && q < end && (b[q] == '\r' || b[q - 1] == '\r' && b[q] == '\n')) {
            throw carriageReturn(q);
        }
        return q >= end ? q : JsonScan.expect('\n', b, q, end);
    }

    private static ParseFailure carriageReturn(int p) {
        return new ParseFailure(ErrorCode.INCORRECT_DATA,
                "\nYou have carriage return (\\r, 0x0D, ASCII 13) at end of first"
                        + " row.\nIt's like your input data has DOS/Windows style line separators, that are illegal in TabSeparated"
                        + " format. You must transform your file to Unix format.\nBut if you really need carriage return at end of"
                        + " string value of last column, you need to escape it as \\r\nor else enable setting"
                        + " 'input_format_tsv_crlf_end_of_line'",
                p).inHeader();
    }
}
