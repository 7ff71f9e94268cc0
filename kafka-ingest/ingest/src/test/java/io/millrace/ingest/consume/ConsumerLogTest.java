package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failure.RetriableException;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

final class ConsumerLogTest {
    private final ConsumerLog log = new ConsumerLog("db", "queue", 0, "client", InstantSource.fixed(Instant.EPOCH));

    private String told(RetriableException e) {
        log.failed("writing failed", e);
        return log.status().exceptions().getLast().text();
    }

    @Test
    void whatTheSurroundingsRefuseIsToldWithItsCause() {
        IOException full = new IOException("No space left on device");
        assertThat(told(new RetriableException("the part cannot be written", full)))
                .isEqualTo("writing failed: the part cannot be written: java.io.IOException: No space left on device");
        assertThat(told(new RetriableException("the part cannot be written: No space left on device", full)))
                .isEqualTo("writing failed: the part cannot be written: No space left on device");
        assertThat(told(new RetriableException("too many parts"))).isEqualTo("writing failed: too many parts");
    }
}
