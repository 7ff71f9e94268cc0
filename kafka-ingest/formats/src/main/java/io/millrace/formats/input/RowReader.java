package io.millrace.formats.input;

import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import org.jspecify.annotations.Nullable;

/**
 * How a format arranges values into rows. Positions are indexes into the buffer; {@code end} is exclusive. Owned by the thread of
 * its decoder. Throws {@link ParseFailure}.
 */
abstract class RowReader {
    /** What {@link #row} returns when there are no more; the position is then {@link #at}. */
    static final int NO_ROW = -1;

    final FieldReaders fields;
    final Schema schema;
    final FormatSettings settings;
    /** Where {@link #row} stopped without a row. */
    int at;

    /** Whether more bytes may come behind {@code end}. */
    boolean mayContinue;

    RowReader(Schema schema, FormatSettings settings) {
        this(new FieldReaders(schema, settings));
    }

    /** For a reader that leaves the rows to another one, and shares its fields. */
    RowReader(FieldReaders fields) {
        this.fields = fields;
        this.schema = fields.schema;
        this.settings = fields.context.settings;
    }

    /** Directs rows to {@code target}; called whenever the target changes. */
    void bind(BlockBuilder target) {
        fields.bind(target);
    }

    /** Reads what stands before the first row; resets all state of the previous message. */
    int prefix(byte[] b, int p, int end) {
        return p;
    }

    /** Appends one row; {@code rowNumber} counts from 0. */
    abstract int row(byte[] b, int p, int end, long rowNumber);

    /** Checks what stands after the last row. */
    int suffix(byte[] b, int p, int end) {
        return p;
    }

    /** Where to go on after a bad row that began at {@code rowStart} and failed at {@code p}; the next line. */
    int resync(byte[] b, int rowStart, int p, int end) {
        int q = Math.min(p, end);
        while (q < end && b[q] != '\n') {
            q += b[q] == '\\' && q + 1 < end ? 2 : 1;
        }
        return Math.min(end, q + 1);
    }

    /** A failure as the user is to see it; {@code rowNumber} counts from 1. */
    ParseFailure atRow(ParseFailure e, long rowNumber) {
        return e.isOfRow() || namesEveryRow() ? e.with("(at row " + rowNumber + ")\n") : e;
    }

    /** Whether the row is also named for errors in which ClickHouse leaves it out, such as an early end. */
    boolean namesEveryRow() {
        return false;
    }

    /** Whether bad rows can be skipped at all. */
    boolean canResync() {
        return true;
    }

    /** See {@link RowDecoder#readsSchemaIds}. */
    boolean readsSchemaIds() {
        return false;
    }

    /** See {@link RowDecoder#nextIsFrom}. */
    void nextIsFrom(String topic, byte @Nullable [] schemaId) {}

    /** See {@link RowDecoder#tellUnknownFields}. */
    boolean tellUnknownFields(UnknownFields to) {
        return false;
    }
}
