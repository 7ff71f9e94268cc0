package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoggerSectionTest {
    private static NodeConfig.Logger parse(String yaml) {
        return LoggerSection.parse(ConfigFiles.ofYaml("logger: {" + yaml + "}"));
    }

    @Test
    void clickHousesKeysAreObeyed() {
        assertThat(parse("log: a.log, errorlog: b.log, console: 1, size: 1000M, count: 3, formatting: {type: json}"))
                .isEqualTo(new NodeConfig.Logger("INFO", Path.of("a.log"), Path.of("b.log"), true,
                        NodeConfig.Logger.JSON_NAMES,
                        new NodeConfig.Rotation(1000 << 20, NodeConfig.Rotation.DEFAULT.maxAge(), 3)));
        assertThat(parse("formatting: {type: json, names: {message: text}}").jsonNames())
                .isEqualTo(Map.of("message", "text"));
        assertThat(parse("level: debug").isOnConsole()).isTrue();
        assertThat(parse("log: a.log").isOnConsole()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"daily,1", "weekly,7", "36 hours,1.5", "2 days,2"})
    void rotationIsAnAge(String text, double days) {
        assertThat(parse("size: 1K, rotation: " + text).rotation())
                .isEqualTo(new NodeConfig.Rotation(1024, Duration.ofMinutes(Math.round(days * 24 * 60)), 10));
    }

    @Test
    void rotationIsASize() {
        assertThat(parse("size: 1K, rotation: 2 M").rotation().maxBytes()).isEqualTo(2 << 20);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"size: big|logger.size is 'big'", "rotation: 12:00|logger.rotation is '12:00'",
        "count: -1|logger.count", "console: maybe|logger.console is 'maybe'",
        "formatting: {type: xml}|logger.formatting.type is 'xml'", "formatting: {typ: json}|did you mean type"})
    void whatCannotBeIsRefused(String yaml, String message) {
        assertThatThrownBy(() -> parse(yaml)).isInstanceOf(ConfigException.class).hasMessageContaining(message);
    }
}
