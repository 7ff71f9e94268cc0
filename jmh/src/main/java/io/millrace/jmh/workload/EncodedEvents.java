package io.millrace.jmh.workload;

import io.millrace.deploy.events.EventSource;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A workload in one format.
 *
 * @param format as in {@code kafka_format}
 * @param settings that the format needs
 * @param schemas for the format in this process
 */
public record EncodedEvents(Workload workload, String format, Map<String, String> settings, ExternalSchemas schemas) {
    static final String JSON = "JSONEachRow";

    public EncodedEvents {
        settings = Map.copyOf(settings);
    }

    public static EncodedEvents json(Workload workload) {
        return new EncodedEvents(workload, JSON, Map.of(), ExternalSchemas.NONE);
    }

    public EventSource messages() {
        return format.equals(JSON) ? workload.events() : new ConvertedEvents(this);
    }

    public FormatSettings formatSettings() {
        return FormatSettings.defaults(ZoneOffset.UTC).withSchemas(schemas).with(settings);
    }

    /** {@code others} and the format's settings, each as {@code name = value}. */
    public List<String> queueSettings(List<String> others) {
        return Stream
                .concat(others.stream(),
                        settings.entrySet().stream().map(s -> s.getKey() + " = " + TextEscapes.quote(s.getValue())))
                .toList();
    }
}
