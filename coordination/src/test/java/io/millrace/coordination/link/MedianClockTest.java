package io.millrace.coordination.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.ManualTicker;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MedianClockTest {
    private static final Instant NOON = Instant.parse("2027-01-05T12:00:00Z");

    private final ManualTicker ticker = new ManualTicker();
    private Instant own = NOON;
    private final MedianClock clock = new MedianClock(() -> own, ticker);

    private void hear(long... leadsSeconds) {
        clock.follow(LongStream.of(leadsSeconds)
                .mapToObj(lead -> new MedianClock.Reading(NOON.plusSeconds(lead).toEpochMilli(), ticker.nanoTime()))
                .toList());
    }

    @ParameterizedTest
    @CsvSource({"3600, 0, 0", "-3600, 0, 0", "3600, 60, 60", "-3600, -60, -60", "-2, -2, 0"})
    void takesTheMedianOfThree(long first, long second, long expected) {
        hear(first, second);
        assertThat(clock.instant()).isEqualTo(NOON.plusSeconds(expected));
    }

    @Test
    void takesTheSlowerOfTwoButCountsNewPeriodsFromTheFaster() {
        hear(3600);
        assertThat(clock.instant()).isEqualTo(NOON);
        assertThat(clock.latest()).isEqualTo(NOON.plusSeconds(3600));
        hear(-3600);
        assertThat(clock.instant()).isEqualTo(NOON.minusSeconds(3600));
    }

    @Test
    void aJumpOfTheOwnClockIsOutvotedBeforeTheNextReading() {
        hear(0);
        ticker.advance(Duration.ofSeconds(60));
        own = NOON.plusSeconds(60).plus(Duration.ofHours(3));

        assertThat(clock.instant()).isEqualTo(NOON.plusSeconds(60));
        assertThat(clock.ownLead()).isEqualTo(Duration.ofHours(3));
    }
}
