package io.millrace.formats.input;

import io.millrace.formats.avro.AvroColumns;
import io.millrace.formats.avro.AvroRows;
import io.millrace.formats.avro.ConfluentRows;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Avro and AvroConfluent. */
final class AvroReader extends RowReader {
    private final AvroColumns columns;
    private final AvroRows rows;
    /** Only if a column keeps them. */
    private @Nullable UnknownFields kept;

    private AvroReader(Schema schema, FormatSettings settings, Function<AvroColumns, AvroRows> framing) {
        super(schema, settings);
        this.columns = new AvroColumns(schema, settings, fields::appendOmitted);
        this.rows = framing.apply(columns);
    }

    static AvroReader container(Schema schema, FormatSettings settings) {
        return new AvroReader(schema, settings, AvroRows::container);
    }

    static AvroReader confluent(Schema schema, FormatSettings settings) {
        return new AvroReader(schema, settings,
                columns -> new ConfluentRows(columns, settings.schemas().registry(settings)));
    }

    @Override
    void bind(BlockBuilder target) {
        super.bind(target);
        columns.bind(target::column);
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        return rows.begin(b, p, end);
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        try {
            if (kept != null) {
                kept.beginRow();
            }
            int next = rows.readRow(b, p, end, mayContinue);
            if (kept != null && next != AvroRows.END) {
                kept.endRow(fields.get(kept.keptColumn()), next);
            }
            at = end;
            return next == AvroRows.END ? NO_ROW : next;
        } catch (UserException e) {
            throw e.withDetail(": (at row " + (rowNumber + 1) + ")");
        }
    }

    @Override
    boolean canResync() {
        return false;
    }

    @Override
    boolean readsSchemaIds() {
        return rows instanceof ConfluentRows;
    }

    @Override
    void nextIsFrom(String topic, byte @Nullable [] schemaId) {
        if (rows instanceof ConfluentRows confluent) {
            confluent.nextIsFrom(topic, schemaId);
        }
    }

    @Override
    boolean tellUnknownFields(UnknownFields to) {
        columns.tellUnknownFields(to);
        kept = to.keptColumn() == UnknownFields.NO_COLUMN ? null : to;
        return true;
    }
}
