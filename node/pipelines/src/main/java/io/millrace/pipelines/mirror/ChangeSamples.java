package io.millrace.pipelines.mirror;

import io.millrace.formats.debezium.ChangeSample;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.block.ChangeMessage;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Parses messages that were sampled from a topic as Debezium's changes, to learn the columns and the key of their source table. */
public final class ChangeSamples {
    /** Parsing stops after this many broken messages if no change with a row was found yet, since the topic is then hardly Debezium's. */
    private static final int MAX_BROKEN_MESSAGES = 20;

    private ChangeSamples() {}

    /**
     * Parses sampled messages with the format settings of a Kafka table. Broken messages are ignored if at least one message is a change
     * with a row.
     *
     * @throws UserException the error of the first broken message, if no message is a change with a row
     * @throws DecoderUnavailableException if a schema registry is needed, but is not configured or does not answer
     */
    public static ChangeSample of(List<KeptMessage> messages, KafkaTableSettings table, FormatSettings base) {
        ChangeSample sample = new ChangeSample(base.with(table.formatSettings()));
        List<UserException> errors = new ArrayList<>();
        for (KeptMessage message : messages) {
            byte[] value = message.value().orElse(new byte[0]);
            try {
                if (value.length > table.skipBytes()) {
                    sample.add(new ChangeMessage(message.topic(), message.content()),
                            Arrays.copyOfRange(value, table.skipBytes(), value.length));
                }
            } catch (UserException e) {
                errors.add(e.withDetail(": while parsing " + message));
                if (errors.size() >= MAX_BROKEN_MESSAGES && sample.firstLayout().isEmpty()) {
                    break;
                }
            }
        }
        if (sample.firstLayout().isEmpty() && !errors.isEmpty()) {
            throw errors.getFirst();
        }
        return sample;
    }
}
