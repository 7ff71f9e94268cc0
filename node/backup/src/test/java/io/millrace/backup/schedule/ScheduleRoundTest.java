package io.millrace.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.time.Ticker;
import io.millrace.sql.syntax.BackupClause;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.storage.part.GoldenFile;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ScheduleRoundTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final BackupPlace BUCKET = new BackupPlace(BackupPlace.Engine.DISK, "s3", "auto", List.of(), true);
    private static final BackupPlace DIRECTORY = new BackupPlace(BackupPlace.Engine.FILE, "", "auto", List.of(), false);

    private Instant now = Instant.parse("2026-01-05T10:20:00Z");
    private final StoredValue<ScheduleState> stored = ScheduleState.znode(
            WriterFence.open(new MemoryZooKeeper(() -> now).connect(), Ticker.SYSTEM, "n1",
                    "installation", "instance", Duration.ofSeconds(10)));
    private BackupSchedule schedule = schedule(2, Duration.ZERO);
    private BackupPlace folder = BUCKET;
    /** Whether each is finished, by name. */
    private final Map<String, Boolean> backups = new TreeMap<>();
    /** The minute in each name, and in that of its base. */
    private final List<String> attempts = new ArrayList<>();
    private Runnable whileCopying = () -> {};
    private Runnable afterwards = () -> {};
    private boolean hasTables = true;
    private boolean isOperationRunning;

    private static BackupSchedule schedule(int keep, Duration keepFor) {
        return new BackupSchedule(List.of(new BackupElement.All(List.of(), List.of())),
                new BackupClause.Place("File", List.of()), Optional.empty(), HOUR,
                Duration.ofMinutes(15),
                Duration.ofHours(3), keep, keepFor);
    }

    private final class Site implements ScheduleSite {
        @Override
        public BackupPlace folder(BackupSchedule of) {
            return folder;
        }

        @Override
        public boolean hasTables() {
            return hasTables;
        }

        @Override
        public boolean isRunning(String operationId) {
            return isOperationRunning;
        }

        @Override
        public void backup(BackupSchedule of, BackupPlace place, Optional<BackupPlace> base, String operationId) {
            attempts.add(minute(place.name()) + base.map(it -> "<" + minute(it.name())).orElse(""));
            if (backups.getOrDefault(place.name(), false)) {
                throw new UserException(ErrorCode.BACKUP_ALREADY_EXISTS, "exists");
            }
            if (base.isPresent() && !backups.containsKey(base.get().name())) {
                throw new UserException(ErrorCode.BACKUP_NOT_FOUND, "no base");
            }
            backups.put(place.name(), false);
            whileCopying.run();
            backups.put(place.name(), true);
            afterwards.run();
        }

        @Override
        public boolean isFinished(BackupPlace place) {
            return backups.getOrDefault(place.name(), false);
        }

        @Override
        public void drop(BackupPlace place) {
            backups.remove(place.name());
        }

        @Override
        public void cancel() {
            throw new UnsupportedOperationException();
        }
    }

    private static String minute(String name) {
        return name.substring(9, 13);
    }

    private ScheduleRound on(String node) {
        return new ScheduleRound(stored, new Site(), node, () -> now, () -> false);
    }

    private void runOn(String time, String node) {
        now = Instant.parse("2026-01-05T" + time + ":00Z");
        var _ = on(node).backUp(schedule);
        on(node).dropExpired(schedule, true);
    }

    private void at(String... times) {
        for (String time : times) {
            runOn(time, "a");
        }
    }

    private List<String> kept() {
        return backups.keySet().stream().map(ScheduleRoundTest::minute).toList();
    }

    private static void die() {
        throw new AssertionError("killed");
    }

    @Test
    void eachSlotGetsOneBackupAndMissedSlotsGetOneTogether() {
        at("10:20", "11:14", "11:15", "11:16", "12:15", "13:15", "20:00", "20:01", "20:15");
        assertThat(attempts).containsExactly("1020", "1115<1020", "1215<1115", "1315", "2000", "2015<2000");
        assertThat(kept()).containsExactly("2000", "2015");
    }

    @Test
    void aClusterWithoutTablesIsNotBackedUpAndKeepsItsBackups() {
        hasTables = false;
        at("10:20");
        hasTables = true;
        at("10:21");
        hasTables = false;
        at("11:15", "12:15", "13:15");
        assertThat(attempts).containsExactly("1021");
        assertThat(kept()).containsExactly("1021");
    }

    @Test
    void failuresAreRetriedMoreAndMoreSlowlyAndDeleteNothing() {
        schedule = schedule(1, Duration.ofHours(2));
        at("10:20", "11:15", "11:20");
        whileCopying = () -> {
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE, "full");
        };
        at("12:15", "12:16", "12:17", "12:18", "20:00");
        assertThat(attempts).filteredOn("1215<1115"::equals).hasSize(4);
        assertThat(stored.read().orElseThrow().error()).contains("full");
        assertThat(kept()).containsExactly("1020", "1115", "1215");

        whileCopying = () -> {};
        at("20:10", "20:11", "20:12");
        assertThat(stored.read().orElseThrow().error()).isEmpty();
        assertThat(stored.read().orElseThrow().lastGood().orElseThrow().atMs())
                .isEqualTo(Instant.parse("2026-01-05T20:10:00Z").toEpochMilli());
        assertThat(kept()).containsExactly("1215");
    }

    @Test
    void theLastGoodBackupAndThoseOfOthersStay() {
        schedule = schedule(1, Duration.ofMinutes(1));
        backups.put("20260105T0100-by-hand", true);
        at("10:20", "10:50");
        folder = BUCKET.child("elsewhere");
        at("11:15", "12:15", "12:50");
        assertThat(kept()).containsExactly("0100", "1020", "1215");
    }

    @Test
    void anotherNodeResumesWhatADeadOneBegan() {
        whileCopying = ScheduleRoundTest::die;
        assertThatThrownBy(() -> runOn("10:20", "a")).hasMessage("killed");
        whileCopying = () -> {};
        isOperationRunning = true;
        runOn("10:21", "b");
        assertThat(attempts).hasSize(1);

        isOperationRunning = false;
        afterwards = ScheduleRoundTest::die;
        assertThatThrownBy(() -> runOn("10:22", "b")).hasMessage("killed");
        runOn("10:23", "c");
        runOn("10:24", "c");
        assertThat(attempts).containsExactly("1020", "1020", "1020");
        assertThat(stored.read().orElseThrow().lastGood()).isPresent();
    }

    @Test
    void aBackupThatKeepsFailingIsGivenUpForANewOne() {
        whileCopying = () -> {
            throw new UserException(ErrorCode.BACKUP_DAMAGED, "damaged");
        };
        for (int hour = 10; hour <= 10 + ScheduleState.MAX_ATTEMPTS; hour++) {
            at(hour + ":20");
        }
        assertThat(kept()).containsExactly("2020");
    }

    @Test
    void aBackupThatIsStillLockedIsNotGood() {
        whileCopying = () -> {
            throw new UserException(ErrorCode.BACKUP_ALREADY_EXISTS, "locked");
        };
        at("10:20", "10:21");
        assertThat(stored.read().orElseThrow().lastGood()).isEmpty();
    }

    @Test
    void eachNodeHasItsOwnDirectory() {
        folder = DIRECTORY;
        runOn("10:20", "a");
        whileCopying = ScheduleRoundTest::die;
        assertThatThrownBy(() -> runOn("11:15", "a")).hasMessage("killed");
        whileCopying = () -> {};
        runOn("11:16", "b");
        runOn("12:15", "b");
        assertThat(attempts).containsExactly("1020", "1115<1020", "1116", "1215<1116");
        assertThat(kept()).hasSize(4);
        on("a").dropExpired(schedule, false);
        assertThat(kept()).containsExactly("1116", "1215");
    }

    @Test
    void withoutItsBaseABackupIsFull() {
        at("10:20");
        backups.clear();
        at("11:15", "11:15", "11:16");
        assertThat(attempts).containsExactly("1020", "1115<1020", "1115");
    }

    @Test
    void aCancelledBackupWaitsForTheNextSlot() {
        whileCopying = () -> {
            throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "killed");
        };
        at("10:20", "11:14", "11:15");
        assertThat(attempts).hasSize(2);
    }

    @Test
    void theFormatStays() throws IOException {
        ScheduleState written = new ScheduleState(
                List.of(new ScheduleState.Entry("b", new ScheduleState.Folder("File('auto')", "n"), 2, "a", 1, 3,
                        true)),
                4, "e", 5);
        assertThat(ScheduleState.CODEC.decode(ScheduleState.CODEC.encode(written))).isEqualTo(written);
        GoldenFile.check("backup-schedule-v1.txt", ScheduleState.CODEC.encode(written));
    }
}
