package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.JsonEnvelope;
import io.millrace.formats.layout.ObjectNameColumn;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.type.Schema;

/** JSONObjectEachRow: one object whose members are the rows. */
final class JsonObjectsReader extends RowReader {
    private final JsonEachRowReader rows;
    private final JsonEnvelope envelope;
    /** The column that gets the members' names; -1 for none. */
    private final int nameColumn;
    private boolean isEmpty;

    JsonObjectsReader(Schema schema, FormatSettings settings) {
        this(schema, settings, new JsonEachRowReader(schema, settings));
    }

    private JsonObjectsReader(Schema schema, FormatSettings settings, JsonEachRowReader rows) {
        super(rows.fields);
        this.rows = rows;
        this.envelope = new JsonEnvelope(settings);
        this.nameColumn = ObjectNameColumn.find(schema, settings);
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        int q = JsonScan.skipSpace(b, ByteOrderMark.skip(b, p, end), end);
        isEmpty = q == end;
        return isEmpty ? q : JsonEnvelope.token('{', b, q, end);
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        at = JsonScan.skipSpace(b, p, end);
        if (at == end || b[at] == '}') {
            return NO_ROW;
        }
        int name = rowNumber == 0 ? at : JsonEnvelope.token(',', b, at, end);
        int object = envelope.key(b, name, end);
        JsonScan.expect('{', b, object, end);
        int q = rows.row(b, object, end, 0);
        if (nameColumn >= 0) {
            rows.replace(nameColumn, b, name, end);
        }
        return q;
    }

    @Override
    int suffix(byte[] b, int p, int end) {
        return isEmpty ? p : JsonEnvelope.expectEnd(b, JsonEnvelope.token('}', b, p, end), end);
    }

    @Override
    boolean canResync() {
        return false;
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
