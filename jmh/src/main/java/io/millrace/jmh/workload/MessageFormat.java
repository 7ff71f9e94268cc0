package io.millrace.jmh.workload;

import io.millrace.formats.protobuf.ProtobufFraming;
import io.millrace.formats.protobuf.RowMessage;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** The values of {@code --format}. */
public enum MessageFormat {
    JSON, AVRO, PROTOBUF;

    public String option() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @param keep takes over what must be closed after the last reader */
    public EncodedEvents open(Workload workload, Consumer<AutoCloseable> keep) throws IOException {
        return switch (this) {
            case JSON -> EncodedEvents.json(workload);
            case PROTOBUF -> {
                // Spelled out, so that engines with other column types read the same schema.
                RowMessage message = RowMessage.of(workload.schema(), FormatSettings.defaults(ZoneOffset.UTC),
                        ProtobufFraming.SINGLE);
                yield new EncodedEvents(workload, "ProtobufSingle",
                        Map.of("format_schema_source", "string", "format_schema",
                                message.file().text().replaceAll("\\s+", " "), "format_schema_message_name",
                                message.type().fullName()),
                        ExternalSchemas.NONE);
            }
            case AVRO -> {
                OneSchemaRegistry registry = new OneSchemaRegistry();
                keep.accept(registry);
                yield new EncodedEvents(workload, "AvroConfluent",
                        Map.of("format_avro_schema_registry_url", registry.url(),
                                "output_format_avro_confluent_subject", "events-value"),
                        registry);
            }
        };
    }
}
