package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.JsonEnvelope;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** JSON and JSONCompact. As in ClickHouse, JSON that is not a document is read as JSONEachRow. */
final class JsonDocumentReader extends RowReader {
    private static final byte[] META = "\"meta\"".getBytes(StandardCharsets.UTF_8);

    private final RowReader rows;
    private final JsonEnvelope envelope;
    private final ColumnNames names;
    private boolean isDocument;

    JsonDocumentReader(Schema schema, FormatSettings settings, boolean compact, boolean strings) {
        this(schema, settings, compact ? new JsonCompactReader(schema, settings, HeaderLines.NONE, strings)
                : new JsonEachRowReader(schema, settings, strings));
    }

    private JsonDocumentReader(Schema schema, FormatSettings settings, RowReader rows) {
        super(rows.fields);
        this.names = new ColumnNames(schema, settings);
        this.rows = rows;
        this.envelope = new JsonEnvelope(settings);
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        try {
            return beforeRows(b, p, end);
        } catch (ParseFailure e) {
            throw JsonEnvelope.placed(e, p);
        }
    }

    private int beforeRows(byte[] b, int p, int end) {
        int from = JsonScan.skipSpace(b, ByteOrderMark.skip(b, p, end), end);
        boolean mayBeRows = rows instanceof JsonEachRowReader;
        isDocument = false;
        if (from == end || mayBeRows && FieldText.after(META, b, JsonScan.skipSpace(b, from + 1, end), end) < 0) {
            return withoutMeta(b, from, end);
        }
        List<JsonEnvelope.Declared> columns = new ArrayList<>();
        int q;
        try {
            q = JsonEnvelope.token('[', b, envelope.open(b, from, end, columns), end);
        } catch (ParseFailure e) {
            if (!mayBeRows) {
                throw e.inHeader();
            }
            envelope.skipValue(b, from, end); // fails for a document that is cut off; else it is a row with a key "meta"
            return withoutMeta(b, from, end);
        }
        isDocument = true;
        JsonEnvelope.checkTypes(columns, schema, settings, q);
        rows.prefix(b, q, q);
        if (rows instanceof JsonCompactReader compact && !columns.isEmpty()) {
            compact.inOrderOf(columns.stream().map(JsonEnvelope.Declared::name).toList(), q);
        }
        return q;
    }

    private int withoutMeta(byte[] b, int p, int end) {
        int data = p < end && b[p] == '{' && !settings.isOn(FormatSetting.INPUT_FORMAT_IMPORT_NESTED_JSON)
                ? findData(b, p, end)
                : -1;
        isDocument = data >= 0;
        return isDocument ? rows.prefix(b, data, data) : rows.prefix(b, p, end);
    }

    /** Where the rows begin in an object that has {@code "data"} and no column; else -1. As a row it would be only defaults. */
    private int findData(byte[] b, int p, int end) {
        int data = -1;
        for (int q = JsonScan.skipSpace(b, p + 1, end); q >= end || b[q] == '"';) {
            q = envelope.key(b, q, end);
            String key = envelope.text();
            if (names.find(key) != ColumnNames.UNKNOWN) {
                return -1;
            }
            if (key.equals("data") && q < end && b[q] == '[') {
                data = q + 1;
            }
            q = envelope.skipValue(b, q, end);
            q = q < end && b[q] == ',' ? JsonScan.skipSpace(b, q + 1, end) : q;
        }
        return data;
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        at = JsonScan.skipSpace(b, p, end);
        if (isDocument && at < end && b[at] == ']') {
            return NO_ROW;
        }
        int q = rows.row(b, at, end, rowNumber);
        at = rows.at;
        return q;
    }

    @Override
    int suffix(byte[] b, int p, int end) {
        try {
            return isDocument ? envelope.close(b, JsonEnvelope.token(']', b, p, end), end) : rows.suffix(b, p, end);
        } catch (ParseFailure e) {
            throw e.with("(after the last row)");
        }
    }

    @Override
    boolean canResync() {
        return !isDocument;
    }

    @Override
    boolean namesEveryRow() {
        return true;
    }

    @Override
    boolean tellUnknownFields(UnknownFields to) {
        return rows.tellUnknownFields(to);
    }
}
