package io.millrace.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RepeatedLinesTest {
    private final LoggerContext context = new LoggerContext();
    private Instant now = Instant.EPOCH;
    private final RepeatedLines lines = new RepeatedLines(() -> now);

    private boolean isWritten(String logger, Level level, String text) {
        return lines.decide(null, context.getLogger(logger), level, text, null, null) != FilterReply.DENY;
    }

    @Test
    void kafkasClientsSayTheSameOnceAMinute() {
        String client = "org.apache.kafka.clients.NetworkClient";
        assertThat(isWritten(client, Level.WARN, "issue with correlation id 85 : {t=UNKNOWN}")).isTrue();
        now = now.plusSeconds(1);
        assertThat(isWritten(client, Level.WARN, "issue with correlation id 86 : {t=UNKNOWN}")).isFalse();
        assertThat(isWritten(client, Level.WARN, "issue with correlation id 87 : {other=UNKNOWN}")).isTrue();
        now = now.plusSeconds(59);
        assertThat(isWritten(client, Level.WARN, "issue with correlation id 145 : {t=UNKNOWN}")).isTrue();
        assertThat(isWritten(client, Level.WARN, "issue with correlation id 146 : {t=UNKNOWN}")).isFalse();
    }

    @Test
    void anotherTopicOrBrokerIsAnotherLine() {
        String client = "org.apache.kafka.clients.NetworkClient";
        for (String line : List.of("id 1 : {events-1=UNKNOWN}", "id 2 : {events-2=UNKNOWN}",
                "Connection to node -1 (/10.0.0.1:9092) failed", "Connection to node -1 (/10.0.0.2:9092) failed",
                "Connection to node -2 (kafka2:9092) failed", "Connection to node -3 (kafka3:9092) failed")) {
            assertThat(isWritten(client, Level.WARN, line)).as(line).isTrue();
        }
        Logger logger = context.getLogger(client);
        for (String topic : List.of("a", "b")) {
            assertThat(lines.decide(null, logger, Level.WARN, "no topic {}", new Object[] {topic}, null))
                    .isEqualTo(FilterReply.NEUTRAL);
        }
    }

    @Test
    void ownLinesAreAllWritten() {
        for (int i = 0; i < 3; i++) {
            assertThat(isWritten("io.millrace.server.main.NodeServer", Level.ERROR, "the same")).isTrue();
        }
    }
}
