package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.EscapingRule;
import io.millrace.formats.layout.JsonColumnsKind;
import io.millrace.formats.layout.JsonEnvelope;
import io.millrace.formats.layout.RuleScanner;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** JSONColumns, JSONCompactColumns and JSONColumnsWithMetadata. One call of {@link #row} takes a whole document. */
final class JsonColumnsReader extends RowReader {
    private final ColumnNames names;
    private final JsonEnvelope envelope;
    private final JsonColumnsKind kind;
    private final boolean[] present;
    /** Of the current document; -1 before its first known column. */
    private int rowCount;

    JsonColumnsReader(Schema schema, FormatSettings settings, JsonColumnsKind kind) {
        super(schema, settings);
        this.names = new ColumnNames(schema, settings);
        this.envelope = new JsonEnvelope(settings);
        this.kind = kind;
        this.present = new boolean[schema.size()];
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        return ByteOrderMark.skip(b, p, end);
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        at = JsonScan.skipSpace(b, p, end);
        if (at == end || b[at] == ';') {
            return NO_ROW;
        }
        try {
            return document(b, end);
        } catch (ParseFailure e) {
            throw JsonEnvelope.placed(e, at);
        }
    }

    private int document(byte[] b, int end) {
        if (kind != JsonColumnsKind.WITH_METADATA) {
            return columns(b, at, end);
        }
        List<JsonEnvelope.Declared> declared = new ArrayList<>();
        int q = envelope.open(b, at, end, declared);
        JsonEnvelope.checkTypes(declared, schema, settings, q);
        return envelope.close(b, columns(b, q, end), end);
    }

    private int columns(byte[] b, int p, int end) {
        boolean compact = kind == JsonColumnsKind.COMPACT;
        char closing = compact ? ']' : '}';
        Arrays.fill(present, false);
        rowCount = -1;
        int q = JsonEnvelope.token(compact ? '[' : '{', b, p, end);
        for (int i = 0; q < end && b[q] != closing; i++) {
            q = i == 0 ? q : JsonEnvelope.token(',', b, q, end);
            if (compact && i >= present.length) {
                throw incorrect("The data have more than " + present.length + " columns", q);
            }
            q = compact ? values(i, b, q, end) : namedColumn(b, q, end);
        }
        q = JsonEnvelope.token(closing, b, q, end);
        for (int column = 0; column < present.length; column++) {
            for (int row = 0; !present[column] && row < rowCount; row++) {
                fields.appendAbsent(column, q);
            }
        }
        return q;
    }

    private int namedColumn(byte[] b, int p, int end) {
        int q = envelope.key(b, p, end);
        String name = envelope.text();
        int column = names.find(name);
        if (column == ColumnNames.AMBIGUOUS) {
            throw ColumnNames.ambiguous(name, q);
        }
        if (column >= 0) {
            return values(column, b, q, end);
        }
        if (!settings.isOn(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS)) {
            throw incorrect("Unknown column " + name, q);
        }
        JsonScan.expect('[', b, q, end);
        return envelope.skipValue(b, q, end);
    }

    private int values(int column, byte[] b, int p, int end) {
        String name = schema.field(column).name();
        if (present[column]) {
            throw incorrect("Duplicate column " + name, p);
        }
        present[column] = true;
        int count = 0;
        int q;
        try {
            for (q = JsonEnvelope.token('[', b, p, end); q >= end || b[q] != ']'; count++) {
                q = count == 0 ? q : JsonEnvelope.token(',', b, q, end);
                q = JsonScan.skipSpace(b, fields.byRule(column, EscapingRule.JSON, RuleScanner.Stop.NONE, b, q, end),
                        end);
            }
        } catch (ParseFailure e) {
            throw super.atRow(fields.ofColumn(e, column), count + 1L);
        }
        if (rowCount >= 0 && count != rowCount) {
            throw incorrect("Column " + name + " has " + count + " values, but the columns before it have " + rowCount,
                    q);
        }
        rowCount = count;
        return JsonScan.skipSpace(b, q + 1, end);
    }

    private static ParseFailure incorrect(String message, int p) {
        return new ParseFailure(ErrorCode.INCORRECT_DATA, message, p);
    }

    /** The decoder counts documents; {@link #values} has named the row. */
    @Override
    ParseFailure atRow(ParseFailure e, long rowNumber) {
        return e;
    }

    @Override
    int suffix(byte[] b, int p, int end) {
        return JsonEnvelope.expectEnd(b, p, end);
    }

    @Override
    boolean canResync() {
        return false;
    }
}
