package io.millrace.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogFileTest {
    private static final Map<String, String> MESSAGE_ALONE = Map.of("message", "m");
    /** Of {@code {"m":"1"}} and its line's end. */
    private static final int LINE_BYTES = 10;

    @TempDir
    private Path dir;
    private Instant now = Instant.now();

    private LogFile log(long maxBytes, Duration maxAge, int keptFiles) {
        LogFile log = new LogFile(dir.resolve("n.log"), new NodeConfig.Rotation(maxBytes, maxAge, keptFiles),
                new JsonLines(MESSAGE_ALONE), () -> now);
        log.start();
        return log;
    }

    private static LoggingEvent event(String message) {
        LoggingEvent event = new LoggingEvent();
        event.setInstant(Instant.ofEpochSecond(1_700_000_000, 123_456_789));
        event.setLevel(Level.WARN);
        event.setLoggerName("io.millrace.Some");
        event.setThreadName("ddl");
        event.setMessage(message);
        return event;
    }

    private String text(String name) throws IOException {
        return Files.readString(dir.resolve(name)).replaceAll("\\{\"m\":\"([^\"]*)\"}\n", "$1 ");
    }

    @Test
    void aFullFileBecomesTheFirstOfThoseThatAreKept() throws IOException {
        LogFile log = log(2 * LINE_BYTES, Duration.ofDays(1), 2);
        for (int i = 1; i <= 9; i++) {
            log.doAppend(event("" + i));
        }
        log.stop();
        assertThat(List.of(text("n.log"), text("n.log.0"), text("n.log.1"))).containsExactly("9 ", "7 8 ", "5 6 ");
        assertThat(dir.resolve("n.log.2")).doesNotExist();
    }

    @Test
    void anOldFileIsFollowedByANewOne() throws IOException {
        LogFile log = log(1000, Duration.ofDays(1), 2);
        log.doAppend(event("1"));
        now = now.plus(Duration.ofHours(23));
        log.doAppend(event("2"));
        now = now.plus(Duration.ofHours(2));
        log.doAppend(event("3"));
        assertThat(List.of(text("n.log"), text("n.log.0"))).containsExactly("3 ", "1 2 ");
        log.stop();
    }

    @Test
    void linesThatCouldNotBeWrittenAreCounted() throws IOException {
        LogFile log = log(1000, Duration.ofDays(1), 2);
        Path inTheWay = Files.createDirectory(dir.resolve("n.log"));
        log.doAppend(event("1"));
        log.doAppend(event("2"));
        Files.delete(inTheWay);
        log.doAppend(event("3")); // too early to try again
        now = now.plusSeconds(2);
        log.doAppend(event("4"));
        assertThat(text("n.log")).startsWith("3 lines before this one are lost").endsWith(" 4 ");
        log.stop();
    }

    @Test
    void aFullFileThatCannotBeMovedAwayGoesOn() throws IOException {
        LogFile log = log(2 * LINE_BYTES, Duration.ofDays(1), 1);
        Path inTheWay = Files.createDirectories(dir.resolve("n.log.0/full")).getParent();
        for (int i = 1; i <= 4; i++) {
            log.doAppend(event("" + i));
        }
        assertThat(text("n.log")).isEqualTo("1 2 3 4 ");
        Files.delete(inTheWay.resolve("full"));
        now = now.plus(Duration.ofMinutes(2));
        log.doAppend(event("5"));
        assertThat(List.of(text("n.log"), text("n.log.0"))).containsExactly("5 ", "1 2 3 4 ");
        log.stop();
    }

    @Test
    void aLineOfJsonHasClickHousesFields() throws IOException {
        LoggingEvent event = event("it said \"no\"");
        event.setThrowableProxy(new ThrowableProxy(new IllegalStateException("why")));
        JsonNode line = new ObjectMapper().readTree(new JsonLines(NodeConfig.Logger.JSON_NAMES).encode(event));
        assertThat(line.fieldNames()).toIterable()
                .containsExactly("date_time", "thread_name", "thread_id", "level", "logger_name", "message");
        assertThat(line.get("date_time").asText()).isEqualTo("1700000000.123456");
        assertThat(line.get("level").asText()).isEqualTo("Warning");
        assertThat(line.get("message").asText()).startsWith("it said \"no\"\njava.lang.IllegalStateException: why\n");
    }
}
