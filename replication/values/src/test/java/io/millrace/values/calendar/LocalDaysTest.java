package io.millrace.values.calendar;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What the calendar remembers of earlier rows changes no answer. */
class LocalDaysTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final long DAY_SECONDS = 86_400;

    private final Random random = new Random(SEED);

    @Test
    void datesAreThoseOfTheJdk() {
        for (int round = 0; round < 20_000; round++) {
            int day = round % 2 == 0 ? random.nextInt(-70_000_000, 70_000_000) : round / 2 + 10_000;
            LocalDate expected = LocalDate.ofEpochDay(day);
            CivilDate date = CivilDate.of(day);

            assertThat(date)
                    .isEqualTo(new CivilDate(expected.getYear(), expected.getMonthValue(), expected.getDayOfMonth()));
            assertThat(date.epochDay()).isEqualTo(day);
            assertThat(CivilDate.daysInMonth(date.year(), date.month())).isEqualTo(expected.lengthOfMonth());
        }
    }

    /** Sao Paulo changed its clocks at midnight, and Apia has skipped a whole day. */
    @Test
    void timesInAnyOrderAroundClockChanges() {
        for (String name : List.of("Europe/Berlin", "America/Sao_Paulo", "Pacific/Apia", "Australia/Lord_Howe")) {
            ZoneId zone = ZoneId.of(name);
            ZoneClock clock = new ZoneClock(zone);
            LocalDays days = new LocalDays(zone, 1000);
            for (int round = 0; round < 30; round++) {
                long change = zone.getRules()
                        .previousTransition(Instant.ofEpochSecond(random.nextLong(-1_000_000_000L, 4_000_000_000L)))
                        .toEpochSecond();
                // Half-hours in order, and then in none.
                for (int i = -60; i < 120; i++) {
                    long ms = (change + 1800L * (i < 60 ? i : random.nextInt(-60, 60))) * 1000 - random.nextInt(2);
                    ZonedDateTime expected = Instant.ofEpochMilli(ms).atZone(zone);
                    long day = expected.toLocalDate().toEpochDay();
                    long local = day * DAY_SECONDS + expected.toLocalTime().toSecondOfDay();
                    String what = "seed " + SEED + ": " + expected;

                    assertThat(days.of(ms)).as(what).isEqualTo(day);
                    assertThat(clock.toLocal(expected.toEpochSecond())).as(what).isEqualTo(local);
                    assertThat(clock.toUnix(local)).as(what).isEqualTo(new ZoneClock(zone).toUnix(local));
                    assertThat(clock.startOfDay(day)).as(what)
                            .isEqualTo(expected.toLocalDate().atStartOfDay(zone).toEpochSecond());
                }
            }
        }
    }
}
