package io.millrace.server.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** A line of JSON for each event, with ClickHouse's fields; a stack trace belongs to the message. Any thread. */
final class JsonLines extends EncoderBase<ILoggingEvent> {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final byte[] NOTHING = {};

    private final Map<String, String> names;

    /** @param names by field; fields that are not named are left out, as are those that are not known here */
    JsonLines(Map<String, String> names) {
        this.names = names;
    }

    @Override
    public byte[] headerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] footerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        Map<String, String> line = new LinkedHashMap<>();
        Instant time = event.getInstant();
        add(line, "date_time", String.format(Locale.ROOT, "%d.%06d", time.getEpochSecond(), time.getNano() / 1000));
        add(line, "date_time_utc", DateTimeFormatter.ISO_INSTANT.format(time.atOffset(ZoneOffset.UTC)));
        add(line, "thread_name", event.getThreadName());
        add(line, "thread_id", Long.toString(Thread.currentThread().threadId()));
        add(line, "level", level(event));
        add(line, "logger_name", event.getLoggerName());
        String trace = event.getThrowableProxy() == null ? ""
                : "\n" + ThrowableProxyUtil.asString(event
                        .getThrowableProxy());
        add(line, "message", event.getFormattedMessage() + trace);
        try {
            return (MAPPER.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("texts that are no JSON", e);
        }
    }

    private void add(Map<String, String> line, String field, String value) {
        String name = names.get(field);
        if (name != null) {
            line.put(name, value);
        }
    }

    private static String level(ILoggingEvent event) {
        return switch (event.getLevel().toString()) {
            case "ERROR" -> "Error";
            case "WARN" -> "Warning";
            case "INFO" -> "Information";
            case "DEBUG" -> "Debug";
            default -> "Trace";
        };
    }
}
