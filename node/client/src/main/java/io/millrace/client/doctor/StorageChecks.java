package io.millrace.client.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.doctor.Finding.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Judges disks, replicas and backups. Pure. */
final class StorageChecks {
    static final String DISK_COLUMNS = "name, path, free_space, total_space, is_remote, is_broken";
    static final String REPLICA_COLUMNS = "concat(database, '.', table) AS name, is_readonly, absolute_delay, parts_to_check,"
            + " lost_part_count, replicas_agree";
    static final String BACKUP_QUERY = """
            SELECT name, toString(status) AS outcome, error, num_files, dateDiff('second', start_time, now64(6)) AS age_seconds
            FROM system.backups WHERE toString(status) IN ('BACKUP_CREATED', 'BACKUP_FAILED') ORDER BY start_time DESC""";

    private static final double LOW_SHARE = 0.1;
    private static final long FULL_BYTES = 256L << 20;
    private static final long TOLERATED_DELAY_SECONDS = 60;

    private record ReplicaRule(Level level, Predicate<JsonNode> isMet, String problem, String remedy) {}

    private static final List<ReplicaRule> REPLICA_RULES = List.of(
            new ReplicaRule(Level.FAIL, row -> row.path("replicas_agree").asInt() == 0,
                    "Replicas with the same log differ",
                    "This is a bug. Keep the data directories, and report it."),
            new ReplicaRule(Level.FAIL, row -> row.path("lost_part_count").asLong() > 0, "Parts are lost",
                    "Restore the table from a backup, or read the messages again; see docs/operate/recovery.md."),
            new ReplicaRule(Level.FAIL, row -> row.path("is_readonly").asInt() == 1, "Read-only",
                    "Check ZooKeeper, and see readonly_reason in system.replicas."),
            new ReplicaRule(Level.WARN, row -> row.path("parts_to_check").asLong() > 0,
                    "Damaged parts are not replaced yet",
                    "Check the disk, and that another replica runs."),
            new ReplicaRule(Level.WARN, row -> row.path("absolute_delay").asLong() > TOLERATED_DELAY_SECONDS,
                    "Parts have been missing for over a minute", "See the last errors in system.replication_queue."));

    private StorageChecks() {}

    static List<Finding> disks(List<JsonNode> rows) {
        Map<Boolean, List<JsonNode>> byPlace = rows.stream()
                .collect(Collectors.partitioningBy(row -> row.path("is_remote").asInt() == 1));
        return Stream.concat(localDisks(byPlace.getOrDefault(false, List.of())).stream(),
                coldDisks(byPlace.getOrDefault(true, List.of())).stream()).toList();
    }

    /** A bucket is never full. A cache has the path of its disk. */
    private static List<Finding> coldDisks(List<JsonNode> rows) {
        if (rows.isEmpty()) {
            return List.of();
        }
        return Finding.orOk(
                rows.stream()
                        .filter(row -> row.path("is_broken").asInt() == 1)
                        .map(row -> row.path("node").asText() + " cannot reach " + row.path("path").asText())
                        .distinct()
                        .map(problem -> Finding.of(Level.FAIL, problem + ". Queries of cold parts fail there.",
                                "See the cause in system.warnings. Check the network, the bucket and the disk's keys."))
                        .toList(),
                "No node has trouble with the cold disks: "
                        + Finding.some(rows.stream().map(row -> row.path("name").asText()).distinct().toList()) + ".");
    }

    private static List<Finding> localDisks(List<JsonNode> rows) {
        if (rows.isEmpty()) {
            return List.of(Finding.of(Level.SKIP, "No node has told of its disks."));
        }
        return Finding.orOk(rows.stream().flatMap(row -> disk(row).stream()).toList(), rows.stream()
                .min(Comparator.comparingDouble(StorageChecks::freeShare))
                .map(row -> (rows.size() == 1 ? "" : "The fullest: ") + room(row))
                .orElseThrow());
    }

    private static Optional<Finding> disk(JsonNode row) {
        String remedy = "Free some space in " + row.path("path").asText()
                + ", enlarge the disk, or give the tables a TTL.";
        if (row.path("free_space").asLong() < FULL_BYTES) {
            return Optional.of(Finding.of(Level.FAIL, room(row) + " Inserts and merges stop when it is full.", remedy));
        }
        return freeShare(row) < LOW_SHARE ? Optional.of(Finding.of(Level.WARN, room(row), remedy)) : Optional.empty();
    }

    private static double freeShare(JsonNode row) {
        return row.path("free_space").asDouble() / Math.max(1, row.path("total_space").asDouble());
    }

    private static String room(JsonNode row) {
        return String.format(Locale.ROOT, "%s has %.1f GiB free (%.0f %%).", row.path("node").asText(),
                row.path("free_space").asDouble() / (1 << 30), freeShare(row) * 100);
    }

    static List<Finding> replicas(List<JsonNode> rows) {
        List<Finding> found = new ArrayList<>();
        for (ReplicaRule rule : REPLICA_RULES) {
            List<String> names = rows.stream()
                    .filter(rule.isMet())
                    .map(row -> row.path("name").asText() + " on " + row.path("node").asText())
                    .toList();
            if (!names.isEmpty()) {
                found.add(Finding.of(rule.level(), rule.problem() + ": " + Finding.some(names) + ".", rule.remedy()));
            }
        }
        return Finding.orOk(found, Finding.count(rows.size(), "replica") + ", none behind, damaged or read-only.");
    }

    /** @param rows of {@link #BACKUP_QUERY}, the latest first */
    static List<Finding> backups(List<JsonNode> rows, Duration maxAge) {
        String remedy = "Run BACKUP ALL TO File('name'), or configure a schedule; see docs/operate/backups.md.";
        if (rows.isEmpty()) {
            return List.of(Finding.of(Level.NOTE, "No backup has been made.", remedy));
        }
        List<Finding> found = new ArrayList<>();
        JsonNode latest = rows.getFirst();
        if (!isCreated(latest)) {
            found.add(Finding.of(Level.FAIL,
                    "The last backup, " + latest.path("name").asText() + ", failed " + ago(latest) + ".",
                    "Error: " + latest.path("error").asText(), "Mend the cause, and back up again."));
        }
        if (isCreated(latest) && !isGood(latest)) {
            found.add(Finding.of(Level.WARN, "The last backup, " + latest.path("name").asText() + ", has no parts.",
                    "Back up again when the tables have rows. To restore rows, choose an earlier backup."));
        }
        rows.stream().filter(StorageChecks::isGood).findFirst().ifPresent(good -> {
            String text = "The last good backup, " + good.path("name").asText() + ", began " + ago(good) + ".";
            found.add(good.path("age_seconds").asLong() > maxAge.toSeconds() ? Finding.of(Level.WARN, text, remedy)
                    : Finding.ok(text));
        });
        return found;
    }

    private static boolean isGood(JsonNode backup) {
        return isCreated(backup) && backup.path("num_files").asLong() > 0;
    }

    private static boolean isCreated(JsonNode backup) {
        return backup.path("outcome").asText().equals("BACKUP_CREATED");
    }

    private static String ago(JsonNode backup) {
        Duration age = Duration.ofSeconds(backup.path("age_seconds").asLong());
        return (age.toHours() < 2 ? Finding.count(age.toMinutes(), "minute") : Finding.count(age.toHours(), "hour"))
                + " ago";
    }
}
