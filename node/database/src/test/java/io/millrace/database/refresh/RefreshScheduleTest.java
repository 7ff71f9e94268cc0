package io.millrace.database.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalogs;
import io.millrace.database.system.RoundState;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RefreshScheduleTest {
    private static final long NOW = at("12:49:03");

    private static long at(String time) {
        return Instant.parse("2026-12-25T" + time + "Z").toEpochMilli();
    }

    private static RefreshClause clause(String text) {
        DdlStatement create = Catalogs.parse("CREATE MATERIALIZED VIEW v REFRESH " + text + " AS SELECT 1");
        assertThat(Catalogs.parse(SqlText.format(create))).isEqualTo(create);
        return ((DdlStatement.CreateMaterializedView) create).refresh();
    }

    private static RefreshSchedule schedule(String text, RefreshSchedule.Dependency... dependencies) {
        return new RefreshSchedule(clause(text), 7, List.of(dependencies));
    }

    private static RefreshSchedule.Dependency refreshed(String text, long atMs) {
        return new RefreshSchedule.Dependency("d", clause(text), new RefreshState.Success(atMs, atMs, atMs));
    }

    private static RefreshState succeed(RefreshSchedule schedule, RefreshState state, long startMs) {
        return schedule.succeeded(state.claimed("n", "i", startMs), startMs + 1000);
    }

    /** The answers are ClickHouse's next_refresh_time. */
    @ParameterizedTest
    @CsvSource({"EVERY 1 HOUR, 2026-12-25T13:00:00Z", "EVERY 7 HOUR, 2026-12-25T16:00:00Z",
        "EVERY 8 DAY, 2026-12-26T00:00:00Z", "EVERY 1 WEEK, 2026-12-28T00:00:00Z",
        "EVERY 5 MONTH OFFSET 1 MONTH 2 DAY, 2027-03-03T00:00:00Z", "AFTER 14 MONTH 8 DAY, 2028-03-04T12:49:03Z"})
    void anEmptyViewWaitsForItsFirstSlot(String text, Instant next) {
        RefreshSchedule schedule = schedule(text + " EMPTY");
        assertThat(schedule.dueMs(schedule.first("i", NOW))).isEqualTo(next.toEpochMilli());
    }

    @Test
    void anIncrementalViewDoesNotWaitForTheTimeOfAClockThatWasSetBack() {
        RefreshSchedule schedule = schedule("EVERY 5 SECOND INCREMENTAL");
        RefreshState ahead = succeed(schedule, schedule.first("i", NOW), at("15:00:00"));
        assertThat(schedule.afterClockSetBack(ahead, at("14:59:30"))).isEmpty();

        RefreshState setBack = schedule.afterClockSetBack(ahead, NOW).orElseThrow();

        assertThat(schedule.isDue(setBack, NOW)).isTrue();
        assertThat(schedule.afterClockSetBack(setBack, NOW)).isEmpty();
        assertThat(schedule.dueMs(succeed(schedule, setBack, NOW))).isEqualTo(at("12:49:05"));
    }

    @Test
    void anotherViewDoesNotRefreshASlotAgainAfterAClockWasSetBack() {
        RefreshSchedule schedule = schedule("EVERY 1 HOUR APPEND");
        assertThat(schedule.afterClockSetBack(succeed(schedule, schedule.first("i", NOW), at("15:00:00")), NOW))
                .isEmpty();
    }

    @Test
    void aNewViewIsDueAndMissedSlotsMakeOneRefresh() {
        RefreshSchedule schedule = schedule("EVERY 1 HOUR OFFSET 50 MINUTE");
        assertThat(schedule.isDue(schedule.first("i", NOW), NOW)).isTrue();
        RefreshState state = succeed(schedule, schedule.first("i", NOW), NOW);
        assertThat(schedule.dueMs(state)).isEqualTo(at("12:50:00"));
        state = succeed(schedule, state, at("18:00:00"));
        assertThat(schedule.dueMs(state)).isEqualTo(at("18:50:00"));
        assertThat(schedule.dueMs(succeed(schedule, state, NOW))).as("by hand, with a slow clock")
                .isEqualTo(at("18:50:00"));
    }

    @ParameterizedTest
    @CsvSource({"700, 1000", "3000, 7000", "60000, 70000"})
    void anIncrementalViewRestsOnlyAfterALongRound(long roundMs, long nextAfterMs) {
        RefreshSchedule schedule = schedule("EVERY 1 SECOND INCREMENTAL");

        RefreshState state = schedule.succeeded(schedule.first("i", NOW).claimed("n", "i", NOW), NOW + roundMs);

        assertThat(schedule.dueMs(state)).isEqualTo(NOW + nextAfterMs);
    }

    @Test
    void randomTimesKeepOneRefreshForEachSlot() {
        RefreshSchedule schedule = schedule("EVERY 1 HOUR RANDOMIZE FOR 20 MINUTE EMPTY");
        RefreshState state = schedule.first("i", NOW);
        LongSummaryStatistics shifts = new LongSummaryStatistics();
        for (long hour = 0; hour < 500; hour++) {
            shifts.accept(schedule.dueMs(state) - at("13:00:00") - hour * 3_600_000);
            state = succeed(schedule, state, schedule.dueMs(state));
        }
        assertThat(shifts.getMin()).isBetween(-600_000L, -500_000L);
        assertThat(shifts.getMax()).isBetween(500_000L, 600_000L);
    }

    @Test
    void retriesBackOffAndThenGiveUpTheSlot() {
        RefreshSchedule schedule = schedule(
                "AFTER 1 MINUTE SETTINGS refresh_retries = 3, refresh_retry_max_backoff_ms = 300");
        RefreshState state = schedule.first("i", NOW);
        long nowMs = NOW;
        for (long pauseMs : List.of(100, 200, 300, 60_000, 100)) {
            state = schedule.failed(state.claimed("n", "i", nowMs), nowMs, "bad", true);
            nowMs += pauseMs;
            assertThat(schedule.dueMs(state)).isEqualTo(nowMs);
        }
    }

    @Test
    void everyWaitsForTheSameSlotOfItsDependency() {
        String own = "EVERY 1 HOUR DEPENDS ON d";
        RefreshState state = RefreshState.first("i", NOW, Map.of());
        assertThat(schedule(own).isBlocked(state)).isTrue();
        assertThat(schedule(own, refreshed("EVERY 1 HOUR", NOW)).isBlocked(state)).isTrue();
        assertThat(schedule(own, refreshed("EVERY 1 HOUR", at("13:00:00"))).isBlocked(state)).isFalse();
        assertThat(schedule(own, refreshed("EVERY 1 DAY", NOW)).isBlocked(state)).isFalse();
    }

    @Test
    void afterFollowsEachRefreshOfItsDependencyOnce() {
        RefreshSchedule schedule = schedule("AFTER 1 HOUR DEPENDS ON d", refreshed("EVERY 1 DAY", NOW));
        RefreshState state = schedule.first("i", NOW);
        assertThat(schedule.dueMs(state)).isEqualTo(at("13:49:03"));
        state = succeed(schedule, state, at("13:49:03"));
        assertThat(schedule.isBlocked(state)).isTrue();
        assertThat(schedule("DEPENDS ON d", refreshed("EVERY 1 DAY", NOW + 1)).isDue(state, NOW + 1)).isTrue();
    }

    @Test
    void theSharedSlotsAreThoseOfTheGoldenFile() throws IOException {
        SharedSlots.Done done = new SharedSlots.Done("01", 1);

        try (InputStream in = RefreshScheduleTest.class.getResourceAsStream("refresh-shared-v1.txt")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(SharedSlots.Done.CODEC.text(done)).isEqualTo(golden);
            assertThat(SharedSlots.Done.CODEC.parse(golden, "golden")).isEqualTo(done);
        }
    }

    @Test
    void theStateOfAnIncrementalViewIsThatOfTheGoldenFile() throws IOException {
        RefreshState state = RefreshState.first("i", 1, Map.of())
                .restingUntil(2)
                .with(RoundState.NONE.at("f", Map.of("/t/01", 3L), "r", 4, 5).counting(Optional.of("why"), 6, 7, 8));
        try (InputStream in = RefreshScheduleTest.class.getResourceAsStream("refresh-round-v1.txt")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(RefreshState.CODEC.text(state)).isEqualTo(golden);
            assertThat(RefreshState.CODEC.parse(golden, "golden")).isEqualTo(state);
        }
    }

    @Test
    void theEpochAndTheRowsOfAViewAreThoseOfTheGoldenFile() throws IOException {
        RefreshState state = RefreshState.first("i", 1, Map.of()).with(RoundState.NONE.withRows(2, 3));
        try (InputStream in = RefreshScheduleTest.class.getResourceAsStream("refresh-rows-v1.txt")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(RefreshState.CODEC.text(state)).isEqualTo(golden);
            assertThat(RefreshState.CODEC.parse(golden, "golden")).isEqualTo(state);
        }
    }

    @Test
    void theStateIsThatOfTheGoldenFile() throws IOException {
        RefreshState state = new RefreshState(new RefreshState.Slots(1, Map.of("d", 2L), 3, 4),
                new RefreshState.Success(5, 6, 7), new RefreshState.Attempt("n", "i", 8, true, 9, "bad"), false, 0,
                RoundState.NONE);
        try (InputStream in = RefreshScheduleTest.class.getResourceAsStream("refresh-v1.txt")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(RefreshState.CODEC.text(state)).isEqualTo(golden);
            assertThat(RefreshState.CODEC.parse(golden, "golden")).isEqualTo(state);
        }
    }
}
