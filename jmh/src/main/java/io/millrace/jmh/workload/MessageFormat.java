package io.millrace.jmh.workload;

import io.millrace.server.terminal.CommandLine;
import io.millrace.server.terminal.UsageException;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The values of {@code --format}. */
public enum MessageFormat {
    JSON, AVRO;

    public static MessageFormat of(CommandLine line) {
        String name = line.text("format", JSON.option());
        return Stream.of(values())
                .filter(format -> format.option().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("--format: there is no '" + name + "', only "
                        + Stream.of(values()).map(MessageFormat::option).collect(Collectors.joining(", "))));
    }

    public String option() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @param keep takes over what must be closed after the last reader */
    public EncodedEvents open(Workload workload, Consumer<AutoCloseable> keep) throws IOException {
        return switch (this) {
            case JSON -> EncodedEvents.json(workload);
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
