package io.millrace.formats.input;

import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.error.UserException;
import io.millrace.values.text.SchemaId;
import org.jspecify.annotations.Nullable;

/**
 * Decodes whole messages of one format into block builders of one schema. Keeps no state between messages but what it learned
 * of their shape, so one decoder serves any number of blocks. Owned by one thread.
 */
public interface RowDecoder {
    /**
     * Decodes one message and appends its rows to {@code target}, whose schema is the decoder's.
     *
     * @return rows appended; zero for an empty message
     * @throws UserException the message is bad, with ClickHouse's code and text; rows before the bad one, and part of it, may
     *         have been appended: truncate {@code target} to its row count before the call
     * @throws DecoderUnavailableException the message may be good, but cannot be decoded now; truncate in the same way
     */
    int decode(byte[] source, int from, int length, BlockBuilder target);

    /** Whether messages name their schema in a registry, so that {@link #nextIsFrom} matters. */
    default boolean readsSchemaIds() {
        return false;
    }

    /**
     * Says what Kafka knows of the messages that follow, beside their values.
     *
     * @param schemaId the value of the header {@link SchemaId#HEADER}; with one, the message itself does not start with an id
     */
    default void nextIsFrom(String topic, byte @Nullable [] schemaId) {}

    /**
     * From now on the decoder reports the fields that no column takes. Call it before the first message.
     *
     * @return false if the format does not, and nothing has changed
     */
    default boolean tellUnknownFields(UnknownFields to) {
        return false;
    }

    /** Resets the count of bad rows that {@code input_format_allow_errors_num} and {@code _ratio} allow. */
    void resetErrors();

    /** The bad rows that were skipped under those settings since the decoder was made. */
    long skippedRowCount();
}
