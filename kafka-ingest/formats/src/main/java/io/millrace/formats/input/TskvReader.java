package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.Lines;
import io.millrace.values.column.ByteText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;

/** TSKV: {@code name=value} separated by tabs, in any order. */
final class TskvReader extends RowReader {
    private final boolean skipUnknown;
    private final boolean allowsCrLf;
    private final byte[] nullText;
    private final JsonKeys keys;
    /** The number of the row that last had the field; negative when its key was in another letter case. */
    private final long[] seenInRow;
    private long serial;

    TskvReader(Schema schema, FormatSettings settings) {
        super(schema, settings);
        this.skipUnknown = settings.isOn(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS);
        this.allowsCrLf = settings.isOn(FormatSetting.INPUT_FORMAT_TSV_CRLF_END_OF_LINE);
        this.nullText = ByteText.encode(settings.text(FormatSetting.FORMAT_TSV_NULL_REPRESENTATION));
        this.seenInRow = new long[schema.size()];
        this.keys = new JsonKeys(new ColumnNames(schema, settings));
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        return ByteOrderMark.skip(b, p, end);
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        if (p >= end) {
            at = p;
            return NO_ROW;
        }
        serial++;
        int q = p;
        if (b[q] == '\n') {
            q++;
        } else if (allowsCrLf) {
            int stop = Lines.beforeCrLf(b, q, end, true);
            q = stop > q ? pairs(b, q, stop) : stop;
            q = q == stop ? Lines.skip(b, q, end, 1) : q;
        } else {
            q = pairs(b, q, end);
        }
        for (int i = 0; i < seenInRow.length; i++) {
            if (Math.abs(seenInRow[i]) != serial) {
                fields.appendAbsent(i, q - 1);
            }
        }
        return q;
    }

    private int pairs(byte[] b, int p, int end) {
        int q = p;
        while (true) {
            int from = q;
            while (q < end && b[q] != '=' && b[q] != '\t' && b[q] != '\n' && b[q] != '\\') {
                q++;
            }
            // A lone tskv marks the beginning of a row.
            boolean marker = q - from == 4 && b[from] == 't' && b[from + 1] == 's' && b[from + 2] == 'k'
                    && b[from + 3] == 'v'
                    && (q >= end || b[q] != '=');
            JsonKeys.Key key;
            if (q < end && b[q] == '\\') {
                key = escapedKey(b, from, end);
                q = at;
            } else {
                key = keys.find(b, from, q - from);
            }
            if (!marker) {
                if (q >= end || b[q] != '=') {
                    throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                            "Found field without value while parsing TSKV format: "
                                    + key.text(),
                            q);
                }
                q = value(key, b, q + 1, end);
            }
            if (q >= end) {
                return q;
            }
            if (b[q] == '\n') {
                return q + 1;
            }
            if (b[q] != '\t') {
                throw new ParseFailure(ErrorCode.CANNOT_PARSE_INPUT_ASSERTION_FAILED,
                        "Found garbage after field in TSKV format: " + key.text(), q);
            }
            q++;
        }
    }

    private JsonKeys.Key escapedKey(byte[] b, int from, int end) {
        int q = from;
        while (q < end && b[q] != '=' && b[q] != '\t' && b[q] != '\n') {
            q += b[q] == '\\' ? 2 : 1;
        }
        at = Math.min(q, end);
        FieldText text = fields.context.field;
        text.escaped(b, from, at);
        return keys.find(text.source, text.from, text.length);
    }

    private int value(JsonKeys.Key key, byte[] b, int p, int end) {
        if (key.column < 0) {
            if (key.column == ColumnNames.AMBIGUOUS) {
                throw ColumnNames.ambiguous(key.text(), p);
            }
            if (!skipUnknown) {
                throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                        "Unknown field found while parsing TSKV format: " + key.text(), p);
            }
            return fields.context.field.escaped(b, p, end);
        }
        long seen = seenInRow[key.column];
        if (seen == serial && !key.isExact) {
            return fields.context.field.escaped(b, p, end);
        }
        if (seen == -serial && key.isExact) {
            fields.forget(key.column);
        } else if (Math.abs(seen) == serial) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "Duplicate field found while parsing TSKV format: " + key.text(), p);
        }
        seenInRow[key.column] = key.isExact ? serial : -serial;
        if (fields.isNullAsDefault(key.column)) {
            int q = FieldText.after(nullText, b, p, end);
            if (q >= 0 && (q == end || b[q] == '\t' || b[q] == '\n')) {
                fields.appendOmitted(key.column);
                return q;
            }
        }
        try {
            return fields.get(key.column).escaped(b, p, end);
        } catch (ParseFailure e) {
            throw fields.ofColumn(e, key.column);
        }
    }
}
