package io.millrace.ingest.block;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.ingest.fetch.Message;
import io.millrace.values.allowance.OversizeException;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Set;

/** Makes a block of messages outside a consumer's open block. Used once, by one thread. */
public final class MessageRows {
    private static final int EXPECTED_ROWS = 16;

    private final RecordDecoder decoder;
    private final BlockBuilder rows;
    private final VirtualColumns virtuals;
    private final boolean hasErrorRows;

    /** @param hasErrorRows a message that cannot be parsed becomes a row, as in mode {@code stream} */
    public MessageRows(RecordDecoder decoder, Schema columns, Set<VirtualColumn> wanted, String table,
            boolean hasErrorRows) {
        this.decoder = decoder;
        this.rows = new BlockBuilder(columns, EXPECTED_ROWS);
        this.virtuals = new VirtualColumns(wanted, table, EXPECTED_ROWS);
        this.hasErrorRows = hasErrorRows;
    }

    /** Returns the message with its row count, and throws as {@link RecordDecoder#decode} does. */
    public KeptMessage add(KeptMessage message) {
        return message.withRowCount(add(message.topic(), message.partition(), message.content()));
    }

    /** Returns the number of rows, and throws as {@link RecordDecoder#decode} does. */
    public int add(String topic, int partition, Message message) {
        virtuals.enter(topic, partition);
        try {
            int appended = Math.max(0, decoder.decodeCounting(topic, partition, message, rows));
            virtuals.append(message, appended);
            return appended;
        } catch (UserException e) {
            if (!hasErrorRows || !isOfMessage(e)) {
                throw e;
            }
            virtuals.appendBroken(message, String.valueOf(e.getMessage()), rows);
            return 1;
        }
    }

    /** Whether {@link #add} has failed because of the message, and not at a limit of the statement. */
    public static boolean isOfMessage(UserException e) {
        return !e.isOfStatement() || OversizeException.isCauseOf(e);
    }

    /** The unknown fields of the messages so far. The decoder must not be shared. */
    public List<UnknownField> takeUnknownFields() {
        return decoder.unknownFields().take();
    }

    public long sizeBytes() {
        return rows.sizeBytes() + virtuals.sizeBytes();
    }

    public Block build() {
        return virtuals.buildWith(rows);
    }
}
