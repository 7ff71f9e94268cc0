package io.millrace.client.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.client.doctor.ClockChecks.Skew;
import io.millrace.client.doctor.Finding.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class DoctorTest {
    private static final long GIB = 1L << 30;

    private static JsonNode row(Object... namesAndValues) {
        Map<Object, Object> values = new HashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            values.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return new ObjectMapper().valueToTree(values);
    }

    private static List<Level> levels(List<Finding> findings) {
        return findings.stream().map(Finding::level).toList();
    }

    @Test
    void aSlowAnswerIsNoWrongClock() {
        assertThat(levels(ClockChecks.of(List.of(Skew.of("a", 100, 0, 9000), Skew.of("b", 8900, 0, 9000)))))
                .containsExactly(Level.OK);
        assertThat(ClockChecks.of(List.of(Skew.of("a", 50, 0, 100), Skew.of("b", 30_100, 0, 100))).getFirst().text())
                .isEqualTo("The clock of b is at least 29 s ahead of that of a.");
        assertThat(
                ClockChecks.of(List.of(Skew.of("a", -60_000, 0, 100), Skew.of("b", -60_000, 0, 100))).getFirst().text())
                .endsWith("60 s behind that of this machine.");
    }

    @Test
    void nothingIsWellThatWasNotSeen() {
        assertThat(levels(ClockChecks.of(List.of(Skew.of("a", 100, 0, 19_000))))).containsExactly(Level.SKIP);
        assertThat(levels(NodeChecks.zooKeeper(List.of()))).containsExactly(Level.SKIP);
        assertThat(levels(NodeChecks.members(List.of(), Optional.empty()))).containsExactly(Level.SKIP);
        assertThat(levels(StorageChecks.disks(List.of()))).containsExactly(Level.SKIP);
        // On drained nodes a table is paused, and has no consumer.
        assertThat(levels(PipelineChecks.brokers(List.of(row("state", "paused"))))).containsExactly(Level.NOTE);
    }

    @Test
    void aBucketIsNeverFullButMayBeAway() {
        for (int isBroken = 0; isBroken <= 1; isBroken++) {
            assertThat(levels(StorageChecks.disks(List.of(row("free_space", 50 * GIB, "total_space", 100 * GIB),
                    row("name", "s3", "free_space", 0, "is_remote", 1, "is_broken", isBroken)))))
                    .containsExactly(Level.OK, isBroken == 0 ? Level.OK : Level.FAIL);
        }
    }

    @Test
    void aDiskIsLowBeforeItIsFull() {
        List<Level> found = LongStream.of(50 * GIB, 5 * GIB, 1000)
                .mapToObj(free -> StorageChecks
                        .disks(List.of(row("node", "a", "free_space", free, "total_space", 100 * GIB))))
                .map(findings -> findings.getFirst().level())
                .toList();
        assertThat(found).containsExactly(Level.OK, Level.WARN, Level.FAIL);
    }

    @Test
    void backupsAreMissingOldOrFailed() {
        Duration day = Duration.ofDays(1);
        JsonNode failed = row("outcome", "BACKUP_FAILED", "age_seconds", 500);
        JsonNode fresh = row("outcome", "BACKUP_CREATED", "num_files", 1, "age_seconds", 100);
        JsonNode old = row("outcome", "BACKUP_CREATED", "num_files", 1, "age_seconds", 90_000);
        assertThat(levels(StorageChecks.backups(List.of(), day))).containsExactly(Level.NOTE);
        assertThat(levels(StorageChecks.backups(List.of(fresh, failed), day))).containsExactly(Level.OK);
        assertThat(levels(StorageChecks.backups(List.of(failed, old), day))).containsExactly(Level.FAIL, Level.WARN);
        JsonNode empty = row("outcome", "BACKUP_CREATED", "num_files", 0, "age_seconds", 50);
        assertThat(levels(StorageChecks.backups(List.of(empty), day))).containsExactly(Level.WARN);
        assertThat(levels(StorageChecks.backups(List.of(empty, old), day))).containsExactly(Level.WARN, Level.WARN);
    }

    @Test
    void replicasInTroubleAreNamedWithTheirNode() {
        assertThat(StorageChecks.replicas(List.of(row("name", "d.t", "node", "a", "replicas_agree", 1),
                row("name", "d.t", "node", "b", "replicas_agree", 1, "absolute_delay", 61)))).extracting(Finding::text)
                .containsExactly("Parts have been missing for over a minute: d.t on b.");
    }

    @Test
    void aBackgroundTaskIsReportedWhenItFailsOrHasWaitedLong() {
        assertThat(levels(NodeChecks.backgroundTasks(List.of(row("state", "SLEEPING"),
                row("state", "WAITING", "consecutive_failures", 2))))).containsExactly(Level.OK);
        List<Finding> found = NodeChecks.backgroundTasks(List.of(
                row("name", "rebalance", "node", "b", "purpose", "moving rows", "state", "FAILING",
                        "consecutive_failures", 1, "last_exception", "a bug"),
                row("state", "WAITING", "consecutive_failures", 9)));
        assertThat(levels(found)).containsExactly(Level.FAIL, Level.WARN);
        assertThat(found.getFirst().text())
                .isEqualTo("Task rebalance on b has failed 1 time in a row while moving rows.");
        assertThat(found.getFirst().remedy()).contains("a bug");
    }

    @Test
    void aNodeIsStoppedOrSilent() {
        List<JsonNode> members = List.of(row("node", "a", "is_active", 1), row("node", "b", "is_active", 1),
                row("node", "c", "is_active", 0));
        assertThat(NodeChecks.members(members, Optional.of(Set.of("a")))).extracting(Finding::text)
                .containsExactly("Stopped: c.", "No answer from b, though ZooKeeper lists it as running.");
    }

    @Test
    void aLostZooKeeperCountsBeforeItsSessionExpiresAndProvesNoBroker() {
        assertThat(levels(NodeChecks.zooKeeper(List.of(row("node", "a", "host", "zk"), row("node", "b", "host", "")))))
                .containsExactly(Level.FAIL);
        assertThat(levels(PipelineChecks.brokers(List.of(row("state", "stalled"))))).containsExactly(Level.NOTE);
    }

    @Test
    void rescueModeIsNoOutageAndItsWayOutIsShown() {
        String reason = "Not ready: This node is in rescue mode, because " + "so ".repeat(1000) + "See recovery.md";
        assertThat(DoctorReport.lines("Node", NodeChecks.readiness("a", List.of(reason)))).hasSize(2)
                .last()
                .asString()
                .contains("rescue mode")
                .endsWith("See recovery.md")
                .hasSizeLessThan(1100);
    }

    @Test
    void aCertificateIsToldOfTwoWeeksBeforeItsEnd() {
        assertThat(levels(NodeChecks.certificates(
                List.of(row("value", 999), row("value", 1000 + 13 * 86_400), row("value", 1000 + 14 * 86_400)),
                1_000_000))).containsExactly(Level.FAIL, Level.WARN);
    }

    @Test
    void aThousandTablesWithOneProblemAreOneFinding() {
        List<JsonNode> rows = IntStream.range(0, 1000)
                .mapToObj(
                        i -> row("name", "q" + i, "state", "unreachable", "severity", "error", "problem", "No broker."))
                .toList();
        assertThat(PipelineChecks.brokers(rows)).extracting(Finding::text)
                .containsExactly("q0, q1, q2 and 997 more: No broker.");
        assertThat(PipelineChecks.pipelines(rows)).isEmpty();
    }

    @Test
    void aCheckWithoutItsGrantDoesNotPass() {
        Finding skipped = Examination.skipped("Not checked",
                "Code: 497. DB::Exception: ann b: Not enough privileges. To execute this query,"
                        + " it's necessary to have the grant SELECT ON system.disks. (ACCESS_DENIED)",
                "ann b");
        assertThat(skipped.remedy()).containsExactly("GRANT SELECT ON system.disks TO `ann b`");
        assertThat(DoctorReport.exitStatus(List.of(Finding.ok(""), Finding.of(Level.NOTE, "")))).isZero();
        assertThat(DoctorReport.exitStatus(List.of(Finding.ok(""), skipped))).isEqualTo(3);
        assertThat(DoctorReport.exitStatus(List.of(Finding.of(Level.WARN, ""), skipped))).isEqualTo(1);
    }

    @Test
    void theReportShowsTheWorstFirstAndNoControlCharacter() {
        List<Finding> findings = new ArrayList<>(Collections.nCopies(20, Finding.of(Level.WARN, "slow")));
        findings.add(Finding.of(Level.FAIL, "a\u001b[2J\nb"));
        List<String> lines = DoctorReport.lines("Pipelines", findings);
        assertThat(lines.getFirst()).isEqualTo("FAIL  Pipelines      a [2J b");
        assertThat(lines.getLast()).contains("13 more");
    }
}
