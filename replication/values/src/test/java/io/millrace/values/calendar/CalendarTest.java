package io.millrace.values.calendar;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JDK's calendar and zones say the same, more slowly. */
final class CalendarTest {
    private final Random random = new Random(7);

    @Test
    void daysAreTheJdks() {
        for (int i = 0; i < 20_000; i++) {
            LocalDate day = LocalDate.ofEpochDay(random.nextLong(-719_162, 2_932_896));
            CivilDate civil = CivilDate.of(day.toEpochDay());
            assertThat(civil).isEqualTo(new CivilDate(day.getYear(), day.getMonthValue(), day.getDayOfMonth()));
            assertThat(civil.epochDay()).isEqualTo(day.toEpochDay());
            assertThat(civil.dayOfYear()).isEqualTo(day.getDayOfYear());
            assertThat(CivilDate.dayOfWeek(day.toEpochDay())).isEqualTo(day.getDayOfWeek().getValue());
            int months = random.nextInt(-100, 100);
            assertThat(civil.plusMonths(months).epochDay()).isEqualTo(day.plusMonths(months).toEpochDay());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata", "Australia/Lord_Howe",
        "+05:45"})
    void clocksAreTheJdks(String name) {
        ZoneId zone = ZoneId.of(name);
        ZoneClock clock = new ZoneClock(zone);
        for (int i = 0; i < 20_000; i++) {
            long second = random.nextLong(-2_000_000_000L, 4_102_444_800L);
            LocalDateTime local = LocalDateTime.ofInstant(Instant.ofEpochSecond(second), zone);
            long wall = local.toEpochSecond(ZoneOffset.UTC);
            assertThat(clock.toLocal(second)).isEqualTo(wall);
            assertThat(clock.toWall(second)).isEqualTo(wall);
            // Of two instants with one local time the earlier.
            assertThat(clock.toUnix(wall)).isEqualTo(local.atZone(zone).withEarlierOffsetAtOverlap().toEpochSecond());
            assertThat(clock.toUnix(0))
                    .isEqualTo(Instant.EPOCH.atOffset(ZoneOffset.UTC).atZoneSimilarLocal(zone).toEpochSecond());
            assertThat(clock.startOfDay(clock.localDay(second)))
                    .isEqualTo(local.toLocalDate().atStartOfDay(zone).toEpochSecond());
        }
    }

    @Test
    void aSkippedTimeHasTheOffsetAfterTheGapAndTheDayMayBeginThere() {
        ZoneClock clock = new ZoneClock(ZoneId.of("America/Sao_Paulo")); // 2018-11-04 began at 01:00
        long midnight = LocalDateTime.of(2018, 11, 4, 0, 0).toEpochSecond(ZoneOffset.UTC);
        assertThat(clock.toUnix(midnight + 1800)).isEqualTo(midnight + 1800 + 2 * 3600);
        assertThat(clock.firstFrom(midnight)).isEqualTo(midnight + 3 * 3600);
    }

    @Test
    void timesThatCannotBePrintedCountAsTheFirstOrLast() {
        ZoneClock clock = new ZoneClock(ZoneId.of("Europe/Berlin"));
        assertThat(CivilDate.of(clock.localDay(Long.MAX_VALUE))).isEqualTo(new CivilDate(9999, 12, 31));
        assertThat(CivilDate.of(clock.localDay(Long.MIN_VALUE))).isEqualTo(new CivilDate(0, 1, 1));
    }
}
