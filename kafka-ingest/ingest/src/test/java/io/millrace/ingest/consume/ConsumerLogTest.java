package io.millrace.ingest.consume;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.meter.Meters;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class ConsumerLogTest {
    private final ConsumerMeters meters = ConsumerMeters.of(Meters.NONE);
    private Instant now = Instant.EPOCH;
    private final ConsumerLog log = new ConsumerLog("db", "queue", 0, "client", () -> now, meters);

    private String told(RetriableException e) {
        log.failed("writing failed", e);
        return log.status().exceptions().getLast().text();
    }

    @Test
    void aConsumerCountsAsRefusedOnlyUntilItsNextState() {
        log.becomeRefused("wrong password");
        assertThat(log.status().state()).isEqualTo(ConsumerState.BROKER_UNREACHABLE);
        assertThat(log.status().isRefused()).isTrue();

        log.become(ConsumerState.BROKER_UNREACHABLE, "no connection");
        assertThat(log.status().isRefused()).isFalse();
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

    @Test
    void changedDatesAreAllCountedAndWarnedOfEveryTenMinutes() {
        Logger logger = (Logger) LoggerFactory.getLogger(ConsumerLog.class);
        ListAppender<ILoggingEvent> warnings = new ListAppender<>();
        warnings.start();
        logger.addAppender(warnings);
        logger.setLevel(Level.WARN); // whatever test.logLevel says
        try {
            log.changedDates(1, ""); // the table asks for the change
            log.changedDates(2, "first");
            now = now.plusSeconds(599);
            log.changedDates(4, "second");
            now = now.plusSeconds(1);
            log.changedDates(8, "third");
        } finally {
            logger.setLevel(null);
            logger.detachAppender(warnings);
        }
        assertThat(warnings.list).map(ILoggingEvent::toString)
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("[WARN] db.queue-0: first")
                                .contains("(3 so far)", "date_time_overflow_behavior = 'throw'"),
                        third -> assertThat(third).contains("third", "(15 so far)"));
        assertThat(meters.datesChanged().total()).isEqualTo(15);
    }
}
