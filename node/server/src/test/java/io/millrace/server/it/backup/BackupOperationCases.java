package io.millrace.server.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.AdminRun;
import io.millrace.server.main.ShardedCluster;
import io.millrace.server.main.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The cases of {@link BackupIT} about operations, the schedule and the command line. */
record BackupOperationCases(ShardedCluster cluster) {
    private TestNode one() {
        return cluster.node("s1r1");
    }

    private TestNode two() {
        return cluster.node("s2r1");
    }

    private void create(String table) throws Exception {
        one().run("CREATE TABLE " + table + " (k UInt64) ENGINE = MergeTree ORDER BY k",
                "INSERT INTO " + table + " SELECT cityHash64(number) FROM numbers(1000)");
    }

    void operationsAreSeenAndCancelledFromEveryNode() throws Exception {
        create("jobs");
        String backup = "BACKUP TABLE jobs TO File(concat('jobs/', {name:String})) SETTINGS password = 's3cret', id = ";
        assertThat(one().ask("param_name=a&query_id=slow", backup + "'slow', max_backup_bandwidth = 1 ASYNC"))
                .isEqualTo("slow\tCREATING_BACKUP");
        two().await("SELECT status, node, name, total_size > 8000 FROM system.backups WHERE id = 'slow'",
                "CREATING_BACKUP\ts1r1\tFile(\\'jobs/a\\')\t1");
        assertThat(two().ask("KILL QUERY ON CLUSTER default WHERE query_id = 'slow' SYNC")).contains("finished");
        assertThat(two().ask("SELECT status FROM system.backup_log WHERE id = 'slow'"))
                .isEqualTo("CREATING_BACKUP\nBACKUP_CANCELLED");
        assertThat(one()
                .ask("SELECT exception_code FROM system.query_log WHERE query_id = 'slow' AND type != 'QueryStart'"))
                .isEqualTo("394");

        assertThat(one().ask("param_name=a", backup + "'unanswered' ASYNC FORMAT Nope")).contains("Code: 73.");
        two().await("SELECT status FROM system.backups WHERE id = 'unanswered'", "BACKUP_CANCELLED");
        assertThat(one().ask("param_name=a", backup + "'slow'")).contains("Code: 36.", "another job with that id");
        assertThat(one().ask("param_name=a", backup + "'again'")).isEqualTo("again\tBACKUP_CREATED");
        assertThat(one().ask("param_name=a", backup + "'over'")).contains("Code: 598.");
        assertThat(two().ask("SELECT status, error LIKE 'Code: 598.%' FROM system.backups WHERE id = 'over'"))
                .isEqualTo("BACKUP_FAILED\t1");
        two().await(
                "SELECT count() FROM system.asynchronous_metrics WHERE metric LIKE 'millrace_backup_age_seconds%statement%'",
                "1");

        assertThat(one().ask("SHOW BACKUPS FROM File('jobs')"))
                .matches("File\\S+\tfinished\t[^\t]+\t\t1\t1\t\\d+\t\\d+\t1");
        assertThat(one().ask("CHECK BACKUP File('jobs/a') SETTINGS password = 's3cret'")).startsWith("1\t");
        assertThat(one().ask("readonly=1", "DROP BACKUP File('jobs/a')")).contains("Code: 164.");
        assertThat(one().ask("readonly=1", "SHOW BACKUPS FROM S3('http://127.0.0.1:1/b', 'key', 's3cret')"))
                .contains("Code: 164.");
        one().run("DROP BACKUP File('jobs/a')", "DROP BACKUP IF EXISTS File('jobs/a')");
        assertThat(one().ask("DROP BACKUP File('jobs/a')")).contains("Code: 599.");
        for (String table : List.of("backups", "backup_log", "query_log", "errors")) {
            assertThat(one().ask("SELECT * FROM system." + table)).doesNotContain("s3cret");
        }
    }

    private String admin(String node, int exitCode, String... arguments) {
        AdminRun run = cluster.admin(node,
                Stream.concat(Stream.of("backup"), Stream.of(arguments)).toArray(String[]::new));
        assertThat(run.status()).as(run.text()).isEqualTo(exitCode);
        return run.text();
    }

    /** @param directory where File() lies on s1r1 */
    void theCommandLineMakesChecksRestoresAndDeletes(Path directory) throws Exception {
        create("cli");
        assertThat(admin("s1r1", 0, "create", "cli/a", "--table", "cli", "--detach", "--setting", "id=cli", "--setting",
                "max_backup_bandwidth=1"))
                .contains("CREATING_BACKUP");
        assertThat(admin("s2r1", 0, "cancel", "cli")).contains("BACKUP_CANCELLED");
        assertThat(admin("s1r1", 0, "create", "cli/a", "--table", "cli")).contains("BACKUP_CREATED  File('cli/a')");
        assertThat(admin("s1r1", 1, "create", "cli/a", "--table", "cli")).contains("BACKUP_FAILED", "Code: 598.");
        assertThat(admin("s1r1", 0, "create", "File('cli/b')", "--table", "cli", "--base", "cli/a"))
                .contains("copied 0 B of");
        assertThat(admin("s1r1", 0, "list", "cli")).containsPattern("cli/b'\\) +finished .* 0 B +no +../a");
        assertThat(admin("s2r1", 0, "status")).containsPattern("cli +BACKUP_CANCELLED +File");
        assertThat(admin("s1r1", 0, "verify", "cli/b")).contains("is sound");

        assertThat(admin("s1r1", 1, "restore", "cli/b", "--dry-run")).contains("Refusal: ", "would be refused");
        assertThat(admin("s1r1", 0, "restore", "cli/b", "--table", "cli", "--as", "cli2")).contains("RESTORED");
        assertThat(one().ask("SELECT count() FROM cli2")).isEqualTo("1000");

        try (Stream<Path> files = Files.walk(directory.resolve("cli/a"))) {
            Files.delete(files.filter(file -> file.getParent().endsWith("parts")).findAny().orElseThrow());
        }
        assertThat(admin("s1r1", 1, "verify", "cli/b")).contains("cli/a", "is damaged");
        assertThat(admin("s1r1", 0, "delete", "cli/a")).contains("Notice: ", "is deleted");
        assertThat(admin("s1r1", 1, "create", "/elsewhere")).contains("is not allowed");
        assertThat(admin("s1r1", 64, "delete", "cli/b", "--dry-run"))
                .contains("'backup delete' does not take --dry-run");
    }

    /** @param file the configuration of s1r1 */
    void theScheduleKeepsItsLatestBackupsAndWarnsOfFailures(Path file) throws Exception {
        one().run("CREATE USER planned IDENTIFIED BY 'word'", "GRANT SELECT ON scheduled TO planned");
        String original = Files.readString(file);
        Files.writeString(file,
                original + "backups: {schedule: {to: \"File('auto')\", what: 'TABLE scheduled, TABLE system.users',"
                        + " every: 1s, keep: 2}}\n");
        try {
            assertThat(one().ask("SYSTEM RELOAD CONFIG")).isEqualTo("backups\tnow");
            one().await("SELECT count() FROM system.warnings WHERE message LIKE '%schedule of backups%Code: 60.%'",
                    "1");
            create("scheduled");
            two().await(
                    "SELECT count() >= 3, countIf(base_backup_name != '' AND num_entries = 0) >= 2 FROM system.backups"
                            + " WHERE id LIKE 'scheduled-%' AND status = 'BACKUP_CREATED'",
                    "1\t1");
            two().await(
                    "SELECT count() FROM system.asynchronous_metrics WHERE metric LIKE 'millrace_backup_age_seconds%schedule%'",
                    "1");
            one().await("SELECT count() FROM system.warnings WHERE message LIKE '%schedule of backups%'", "0");
            one().await(
                    "SELECT count() > 0 FROM system.query_log WHERE query LIKE 'DROP BACKUP%auto/%' AND type = 'QueryFinish'",
                    "1");
            // The first is dropped, and has only the files that the others need.
            assertThat(one().ask("SHOW BACKUPS FROM File('auto')").lines().map(line -> line.split("\t", -1)[1]))
                    .startsWith("deleted")
                    .contains("finished");
        } finally {
            Files.writeString(file, original);
            assertThat(one().ask("SYSTEM RELOAD CONFIG")).isEqualTo("backups\tnow");
        }
        one().await("SELECT count() FROM system.backups WHERE status = 'CREATING_BACKUP'", "0");
        String latest = one().ask("SELECT argMax(name, start_time) FROM system.backups"
                + " WHERE id LIKE 'scheduled-%' AND status = 'BACKUP_CREATED' FORMAT TSVRaw");
        one().run("DROP USER planned");
        assertThat(one().ask("RESTORE TABLE system.users FROM " + latest)).contains("RESTORED");
        assertThat(one().ask("user=planned&password=word", "SELECT count() FROM scheduled")).isEqualTo("1000");
    }
}
