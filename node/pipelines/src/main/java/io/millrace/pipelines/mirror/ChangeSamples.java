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

/** Reads the changes in a sample of a topic. */
public final class ChangeSamples {
    /** So many messages that are no changes, and none that is, tell enough. */
    private static final int MAX_BROKEN_MESSAGES = 20;

    private ChangeSamples() {}

    /**
     * @throws UserException why the first message is no change, if none is
     * @throws DecoderUnavailableException a registry is missing, or does not answer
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
