package io.millrace.formats.input;

import io.millrace.formats.protobuf.ProtobufFraming;
import io.millrace.formats.protobuf.ProtobufRowInput;
import io.millrace.formats.protobuf.ProtobufWire;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.SchemaId;
import io.millrace.values.type.Schema;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The Protobuf family. */
final class ProtobufReader extends BinaryRowReader {
    private final ProtobufFraming framing;
    private final ProtobufInputs inputs;
    private final ProtobufWire wire = new ProtobufWire();
    private IntFunction<ColumnBuilder> columns;
    // Bytes left in the list before and after row listRow. Both are kept, because a stream may try a row again.
    private long listRow;
    private long leftBefore;
    private long leftAfter;
    private String topic = "";
    private byte @Nullable [] idInHeader;

    ProtobufReader(Schema schema, FormatSettings settings, ProtobufFraming framing) {
        super(schema, settings);
        this.framing = framing;
        this.inputs = new ProtobufInputs(schema, settings, framing);
        this.columns = fields.target()::column;
    }

    @Override
    void bind(BlockBuilder target) {
        super.bind(target);
        columns = target::column;
        inputs.rebind(columns);
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        inputs.refresh();
        listRow = 0;
        leftBefore = 0;
        return p;
    }

    @Override
    int readRow(byte[] b, int p, int end, long rowNumber) {
        // A message whose fields all have their defaults has no bytes.
        boolean isNamedByHeader = idInHeader != null && rowNumber == 0;
        if (p == end && framing != ProtobufFraming.LIST && !isNamedByHeader) {
            return NO_ROW;
        }
        wire.open(b, p, end);
        rowEnd = switch (framing) {
            case DELIMITED -> wire.lengthEnd();
            case LIST -> listRowEnd(end, rowNumber);
            case SINGLE, CONFLUENT -> end;
        };
        if (rowEnd == NO_ROW || rowEnd == end && mayContinue) {
            return rowEnd; // the stream decoder retries a row that ends exactly where its buffer ends
        }
        ProtobufRowInput input = framing == ProtobufFraming.CONFLUENT ? registered(b, p, end)
                : inputs.configured();
        input.read(wire, rowEnd, columns);
        for (int column : input.unmatchedColumns()) {
            fields.appendOmitted(column);
        }
        return rowEnd;
    }

    /** No field starts with a magic byte, so an id in the value is unambiguous. It wins over a Kafka header, which may be forwarded. */
    private ProtobufRowInput registered(byte[] b, int p, int end) {
        byte[] id = idInHeader;
        if (id == null || p < end && SchemaId.sizeBytes(b[p]) > 0) {
            return inputs.afterHeader(wire, b, topic);
        }
        wire.open(id, 0, id.length);
        try {
            return inputs.afterHeader(wire, id, topic);
        } catch (ParseFailure e) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA, "In the header " + SchemaId.HEADER + ": " + e.getMessage(),
                    p);
        } finally {
            wire.open(b, p, end);
        }
    }

    @Override
    boolean readsSchemaIds() {
        return framing == ProtobufFraming.CONFLUENT;
    }

    @Override
    void nextIsFrom(String nextTopic, byte @Nullable [] schemaId) {
        topic = nextTopic;
        idInHeader = readsSchemaIds() ? schemaId : null;
    }

    private int listRowEnd(int end, long rowNumber) {
        if (rowNumber != listRow) {
            listRow = rowNumber;
            leftBefore = leftAfter;
        }
        long left = leftBefore;
        while (left != 0 || wire.position() < end) {
            if (left == 0) {
                left = wire.varint();
                continue;
            }
            int from = wire.position();
            boolean isRow = inputs.envelope().enterRow(wire);
            int next = isRow ? wire.lengthEnd() : wire.position();
            if (next - from > left) {
                throw wire.damaged("a field is longer than the rest of its list");
            }
            left -= next - from;
            if (isRow) {
                leftAfter = left;
                return next;
            }
        }
        leftBefore = 0; // a stream goes on from here, with the same row number
        at = end;
        return NO_ROW;
    }

    @Override
    ParseFailure atRow(ParseFailure e, long rowNumber) {
        ParseFailure placed = super.atRow(e, rowNumber);
        boolean mayBeOtherFraming = e.code() == ErrorCode.UNKNOWN_PROTOBUF_FORMAT
                || e.code() == ErrorCode.ATTEMPT_TO_READ_AFTER_EOF;
        return mayBeOtherFraming
                ? placed.with("Check the format: Protobuf has a length before each message, ProtobufSingle has none, "
                        + "and ProtobufConfluent has the header of a schema registry")
                : placed;
    }
}
