package io.millrace.ingest.produce;

import io.millrace.values.type.Block;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Lets the simulated Kafka read the messages of an outbox's part. */
public final class PackedValues {
    private PackedValues() {}

    /** The messages must have values. */
    public static List<String> of(Block packed) {
        List<String> values = new ArrayList<>();
        PackedMessages.unpack(packed, message -> values.add(new String(message.value(), StandardCharsets.UTF_8)));
        return values;
    }
}
