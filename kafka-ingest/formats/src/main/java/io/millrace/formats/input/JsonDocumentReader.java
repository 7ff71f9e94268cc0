package io.millrace.formats.input;

import io.millrace.formats.layout.JsonEnvelope;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** JSON and JSONCompact. As in ClickHouse, JSON without {@code "meta"} and {@code "data"} is read as JSONEachRow. */
final class JsonDocumentReader extends RowReader {
    private static final byte[] META = "\"meta\"".getBytes(StandardCharsets.UTF_8);

    private final Schema schema;
    private final FormatSettings settings;
    private final RowReader rows;
    private final JsonEnvelope envelope;
    private boolean isDocument;

    JsonDocumentReader(Schema schema, FormatSettings settings, boolean compact, boolean strings) {
        this.schema = schema;
        this.settings = settings;
        this.rows = compact ? new JsonCompactReader(schema, settings, false, false, strings)
                : new JsonEachRowReader(schema, settings, strings);
        this.envelope = new JsonEnvelope(settings);
    }

    @Override
    void bind(BlockBuilder target) {
        rows.bind(target);
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        int from = JsonScan.skipSpace(b, ByteOrderMark.skip(b, p, end), end);
        boolean mayBeRows = rows instanceof JsonEachRowReader;
        isDocument = false;
        if (from == end || mayBeRows && FieldText.after(META, b, JsonScan.skipSpace(b, from + 1, end), end) < 0) {
            return rows.prefix(b, from, end);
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
            return rows.prefix(b, from, end);
        }
        isDocument = true;
        JsonEnvelope.checkTypes(columns, schema, settings, q);
        rows.prefix(b, q, q);
        if (rows instanceof JsonCompactReader compact && !columns.isEmpty()) {
            compact.inOrderOf(columns.stream().map(JsonEnvelope.Declared::name).toList(), q);
        }
        return q;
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
        return isDocument ? envelope.close(b, JsonEnvelope.token(']', b, p, end), end) : rows.suffix(b, p, end);
    }

    @Override
    boolean canResync() {
        return !isDocument;
    }
}
