package io.millrace.sql.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.values.column.IntColumn;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClockChangesTest {
    private static final Instant END = Instant.parse("2106-01-01T00:00:00Z");

    /** All since 1970 that put clocks back to the day before. */
    private static List<ZoneOffsetTransition> datesBack(ZoneRules rules) {
        List<ZoneOffsetTransition> found = new ArrayList<>();
        ZoneOffsetTransition next = rules.nextTransition(Instant.EPOCH);
        while (next != null && next.getInstant().isBefore(END)) {
            LocalDate lastBefore = next.getDateTimeBefore().minusSeconds(1).toLocalDate();
            if (lastBefore.isAfter(next.getDateTimeAfter().toLocalDate())) {
                found.add(next);
            }
            next = rules.nextTransition(next.getInstant());
        }
        return found;
    }

    private static LocalDate dateAt(long seconds, ZoneRules rules) {
        return Instant.ofEpochSecond(seconds).atOffset(rules.getOffset(Instant.ofEpochSecond(seconds))).toLocalDate();
    }

    @Test
    void noZoneHasPutADateFurtherBack() {
        int seen = 0;
        for (String name : ZoneId.getAvailableZoneIds()) {
            ZoneRules rules = ZoneId.of(name).getRules();
            for (ZoneOffsetTransition change : datesBack(rules)) {
                seen++;
                long at = change.toEpochSecond();
                IntColumn before = ClockChanges.widened(at - 1, at - 1);
                IntColumn after = ClockChanges.widened(at, at);
                assertThat(dateAt(before.unsignedAt(0), rules)).as("%s at %s", name, change)
                        .isBeforeOrEqualTo(dateAt(at, rules));
                assertThat(dateAt(after.unsignedAt(1), rules)).as("%s at %s", name, change)
                        .isAfterOrEqualTo(dateAt(at - 1, rules));
            }
        }
        assertThat(seen).isGreaterThan(20);
    }
}
