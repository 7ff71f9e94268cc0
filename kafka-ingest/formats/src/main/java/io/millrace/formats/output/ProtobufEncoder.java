package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.protobuf.ListEnvelope;
import io.millrace.formats.protobuf.ProtobufFraming;
import io.millrace.formats.protobuf.ProtobufRowOutput;
import io.millrace.formats.protobuf.RowMessage;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import org.jspecify.annotations.Nullable;

/** The Protobuf family. */
final class ProtobufEncoder implements BlockEncoder {
    private static final long MAX_LIST_BYTES = Math.min(512 << 20, Runtime.getRuntime().maxMemory() / 32);

    private final FormatSettings settings;
    private final ProtobufFraming framing;
    private final Schema schema;
    /** The rows of ProtobufList wait here, because their total length comes first. */
    private final ByteSink list = new ByteSink(16);
    private byte @Nullable [] registryHeader;
    private long generation;
    private RowMessage message;
    private ListEnvelope envelope;
    private ProtobufRowOutput rows;
    private boolean hasRow;

    ProtobufEncoder(Schema schema, FormatSettings settings, ProtobufFraming framing) {
        this.settings = settings;
        this.framing = framing;
        this.schema = schema;
        load();
    }

    private void load() {
        long current = settings.schemas().generation();
        message = RowMessage.of(schema, settings, framing);
        envelope = new ListEnvelope(message);
        rows = new ProtobufRowOutput(schema, message, settings);
        registryHeader = null;
        generation = current;
    }

    @Override
    public void begin(ByteSink out) {
        if (generation != settings.schemas().generation()) {
            load();
        }
        list.clear();
        hasRow = false;
    }

    @Override
    public void write(Block block, ByteSink out) {
        Column[] columns = ProtobufRowOutput.prepare(block);
        for (int row = 0; row < block.rowCount(); row++) {
            switch (framing) {
                case DELIMITED -> writeWithLength(columns, row, out);
                case LIST -> {
                    envelope.putRowTag(list);
                    writeWithLength(columns, row, list);
                    if (list.length() > MAX_LIST_BYTES) {
                        throw new UserException(ErrorCode.MEMORY_LIMIT_EXCEEDED,
                                "A ProtobufList is built in memory and may have at most " + MAX_LIST_BYTES
                                        + " bytes. Use the format Protobuf");
                    }
                }
                case SINGLE, CONFLUENT -> writeOnlyRow(columns, row, out);
            }
        }
    }

    private void writeWithLength(Column[] columns, int row, ByteSink out) {
        int from = out.beginSized();
        rows.write(columns, row, out);
        out.endSized(from);
    }

    private void writeOnlyRow(Column[] columns, int row, ByteSink out) {
        if (hasRow) {
            throw new UserException(ErrorCode.NO_ROW_DELIMITER,
                    "This format holds only one row. Use Protobuf or ProtobufList, or kafka_max_rows_per_message = 1");
        }
        hasRow = true;
        if (framing == ProtobufFraming.CONFLUENT) {
            if (registryHeader == null) {
                registryHeader = message.register(settings).encode();
            }
            out.put(registryHeader);
        }
        rows.write(columns, row, out);
    }

    @Override
    public void end(OutputStatistics statistics, ByteSink out) {
        if (framing == ProtobufFraming.LIST) {
            out.putSized(list.array(), 0, list.length());
        }
    }
}
