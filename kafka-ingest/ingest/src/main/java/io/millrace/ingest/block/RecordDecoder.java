package io.millrace.ingest.block;

import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.ingest.fetch.Message;
import io.millrace.values.allowance.OversizeException;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ChangedTimes;
import io.millrace.values.text.SchemaId;
import io.millrace.values.text.UnknownSchemaException;
import java.util.List;

/**
 * Decodes the payload of one message: all its rows or none. Owned by the consumer's thread.
 *
 * @param rows      the format
 * @param skipBytes leading bytes that are not the format's: a schema registry's header
 * @param tombstoneRow one value for each column; empty if a tombstone gives no row
 * @param changedTimes where the format counts; the reader clears it
 * @param unknownFields where the format reports fields that no column takes; the reader takes them
 */
public record RecordDecoder(RowDecoder rows, int skipBytes, List<Column> tombstoneRow, ChangedTimes changedTimes,
        UnknownFields unknownFields) {
    /** Shorter than {@link #skipBytes}: passed over, as ClickHouse does. */
    public static final int TOO_SHORT = -1;

    public RecordDecoder {
        tombstoneRow = List.copyOf(tombstoneRow);
    }

    /** As {@link #decode}, for a message whose unknown fields will be taken. */
    public int decodeCounting(String topic, int partition, Message message, BlockBuilder target) {
        int rowCount = decode(topic, message, target);
        if (unknownFields.needsPlace()) {
            unknownFields.place(new UnknownField.Origin(topic, partition, message.offset(), message.timestampMs()));
        }
        return rowCount;
    }

    /**
     * Appends the message's rows.
     *
     * @return rows appended, or {@link #TOO_SHORT}
     * @throws UserException the message is broken; nothing of it is left in {@code target}
     * @throws DecoderUnavailableException the message must be tried again later; nothing of it is left in {@code target}
     */
    public int decode(String topic, Message message, BlockBuilder target) {
        unknownFields.beginMessage();
        if (rows instanceof DebeziumDecoder changes) {
            changes.nextIs(new ChangeMessage(topic, message));
            int length = message.hasValue() ? message.valueLength() - skipBytes : 0;
            return length < 0 ? TOO_SHORT : decodeValue(message, length, target);
        }
        if (!message.hasValue()) {
            for (int i = 0; i < tombstoneRow.size(); i++) {
                target.column(i).appendFrom(tombstoneRow.get(i), 0);
            }
            return tombstoneRow.isEmpty() ? 0 : 1;
        }
        int length = message.valueLength() - skipBytes;
        if (length < 0) {
            return TOO_SHORT;
        }
        if (!rows.readsSchemaIds()) {
            return decodeValue(message, length, target);
        }
        byte[] schemaId = new ChangeMessage(topic, message).header(SchemaId.HEADER);
        rows.nextIsFrom(topic, schemaId);
        try {
            return decodeValue(message, length, target);
        } catch (UserException byHeader) {
            if (schemaId == null || length == 0 || message.valueBytes()[message.valueAt() + skipBytes] != 0) {
                throw byHeader;
            }
            // A relay may have passed the header on to a message that starts with an id of its own.
            rows.nextIsFrom(topic, null);
            try {
                return decodeValue(message, length, target);
            } catch (UserException byOwnId) {
                // A registry that lags is waited for, whichever of the two ids it lacks.
                throw UnknownSchemaException.behind(byOwnId) != null && UnknownSchemaException.behind(byHeader) == null
                        ? byOwnId
                        : byHeader;
            }
        }
    }

    private int decodeValue(Message message, int length, BlockBuilder target) {
        int before = target.rowCount();
        try {
            return rows.decode(message.valueBytes(), message.valueAt() + skipBytes, length, target);
        } catch (UserException | DecoderUnavailableException e) {
            takeBack(target, before);
            throw e;
        } catch (RuntimeException e) {
            // Even a bug in the decoder must be reported with the message that stops the table.
            takeBack(target, before);
            throw new UserException(ErrorCode.LOGICAL_ERROR, "The format's decoder failed: " + e, e);
        } catch (StackOverflowError e) {
            takeBack(target, before);
            throw new UserException(ErrorCode.TOO_DEEP_RECURSION, "Stack overflow: the message is nested too deeply",
                    e);
        } catch (OutOfMemoryError e) {
            takeBack(target, before);
            throw OversizeException.of(e);
        }
    }

    private void takeBack(BlockBuilder target, int rowCount) {
        target.truncate(rowCount);
        unknownFields.forgetMessage();
    }

}
