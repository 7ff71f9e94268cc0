package io.millrace.formats.input;

import io.millrace.formats.protobuf.ListEnvelope;
import io.millrace.formats.protobuf.ProtobufFraming;
import io.millrace.formats.protobuf.ProtobufRowInput;
import io.millrace.formats.protobuf.ProtobufWire;
import io.millrace.formats.protobuf.RegistryHeader;
import io.millrace.formats.protobuf.RowMessage;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The compiled message types of one {@link ProtobufReader}. Owned by its thread. */
final class ProtobufInputs {
    private static final int MAX_HEADERS = 64;

    /** What a registry header leads to. A type that does not fit is remembered too, so that it is not parsed for each message. */
    private static final class Known {
        final byte[] header;
        final String topic;
        final List<Integer> indexes;
        final @Nullable RegisteredSchema registered;
        @Nullable
        ProtobufRowInput input;
        @Nullable
        UserException failure;

        Known(byte[] header, String topic, List<Integer> indexes, @Nullable RegisteredSchema registered) {
            this.header = header;
            this.topic = topic;
            this.indexes = indexes;
            this.registered = registered;
        }

        ProtobufRowInput require() {
            if (input == null) {
                throw Objects.requireNonNull(failure);
            }
            return input;
        }
    }

    private final Schema schema;
    private final FormatSettings settings;
    private final ProtobufFraming framing;
    private final List<Known> known = new ArrayList<>();
    private @Nullable ProtobufRowInput configured;
    private @Nullable ListEnvelope envelope;
    private ExternalSchemas.@Nullable Registry registry;
    private long generation = -1;

    ProtobufInputs(Schema schema, FormatSettings settings, ProtobufFraming framing) {
        this.schema = schema;
        this.settings = settings;
        this.framing = framing;
    }

    /**
     * Loads what the settings name, at first and after SYSTEM DROP FORMAT SCHEMA CACHE.
     *
     * @throws DecoderUnavailableException on any failure: a missing or wrong schema file is not the fault of a message
     */
    void refresh() {
        long current = settings.schemas().generation();
        if (current == generation) {
            return;
        }
        try {
            if (framing == ProtobufFraming.CONFLUENT && settings.text(FormatSetting.FORMAT_SCHEMA).isEmpty()) {
                registry = settings.schemas().registry(settings);
            } else {
                RowMessage message = RowMessage.of(schema, settings, framing);
                configured = new ProtobufRowInput(schema, message, settings);
                envelope = new ListEnvelope(message);
            }
        } catch (UserException e) {
            throw DecoderUnavailableException.misconfigured(e);
        }
        known.clear();
        generation = current;
    }

    ProtobufRowInput configured() {
        return Objects.requireNonNull(configured);
    }

    ListEnvelope envelope() {
        return Objects.requireNonNull(envelope);
    }

    /** Moves the cursor past the registry header, and returns the input for the message after it. */
    ProtobufRowInput afterHeader(ProtobufWire wire, byte[] b, String topic) {
        for (int i = known.size() - 1; i >= 0; i--) {
            if (known.get(i).topic.equals(topic) && wire.skipIfNext(known.get(i).header)) {
                return known.get(i).require();
            }
        }
        int from = wire.position();
        RegistryHeader header = RegistryHeader.read(wire, topic);
        RegisteredSchema registered = registry == null ? null : registry.fetch(header.schemaId());
        Known added = new Known(Arrays.copyOfRange(b, from, wire.position()), topic, header.indexes(), registered);
        try {
            added.input = registered == null ? configured : compile(header, registered);
        } catch (UserException e) {
            added.failure = e;
        }
        if (known.size() == MAX_HEADERS) {
            known.removeFirst();
        }
        known.add(added);
        return added.require();
    }

    /** A pattern may find more topics than are kept here, all with one schema. */
    private ProtobufRowInput compile(RegistryHeader header, RegisteredSchema registered) {
        for (Known each : known) {
            if (each.input != null && each.indexes.equals(header.indexes()) && registered.equals(each.registered)) {
                return each.input;
            }
        }
        return new ProtobufRowInput(schema, RowMessage.of(header, registered), settings);
    }

    /** Without this, a type that no longer arrives would keep its last block in memory. */
    void rebind(IntFunction<ColumnBuilder> columns) {
        for (Known each : known) {
            if (each.input != null) {
                each.input.rebind(columns);
            }
        }
    }
}
