package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;

/** What the statements about backups need, and how users and policies come back. */
record BackupRightsCases(RightsRig rig) {
    void aUserSavesAndRestoresOnlyWhatItMayReadWhole() throws Exception {
        rig.admin("CREATE DATABASE saved", "CREATE TABLE saved.t (a UInt8) ENGINE = MergeTree ORDER BY a",
                "CREATE TABLE saved.hushed (a UInt8) ENGINE = MergeTree ORDER BY a",
                "INSERT INTO saved.t VALUES (1), (2)",
                "CREATE MATERIALIZED VIEW saved.hushed_view TO saved.t AS SELECT a FROM saved.hushed");
        String name = rig.newUser();
        RightsRig.Caller user = rig.as(name);
        String backup = "BACKUP TABLE saved.t TO File('own')";
        denied(user.http("BACKUP TABLE saved.none TO File('own')"), "BACKUP ON saved.none");
        grantInTurn(name, backup, "BACKUP ON saved.t", "SELECT ON saved.t", "WRITE ON FILE");
        denied(user.http("BACKUP DATABASE saved TO File('all')"), "BACKUP ON saved.*");
        denied(user.http("BACKUP ALL TO File('all')"), "BACKUP ON *.*");
        denied(user.http("BACKUP TABLE system.users TO File('all')"), "BACKUP ON system.users");
        denied(user.http("DROP BACKUP File('own')"), "BACKUP ON *.*");
        assertThat(user.http(backup)).contains("BACKUP_CREATED");
        assertThat(user.http("SELECT name, notices FROM system.backups")).startsWith("File(")
                .contains("may not see")
                .doesNotContain("hushed", "\n");
        RightsRig.Caller other = rig.as(rig.newUser("SELECT ON system.backup_log"));
        assertThat(other.http("SELECT count() FROM system.backups")).isEqualTo("0");
        assertThat(other.http("SELECT count() FROM system.backup_log WHERE user = '" + name + "'")).isEqualTo("2");
        assertThat(rig.as(rig.newUser()).http("SELECT count() FROM system.backup_log")).isEqualTo("0");

        String restore = "RESTORE TABLE saved.t AS saved.copy FROM File('own')";
        grantInTurn(name, restore, "READ ON FILE", "CREATE TABLE ON saved.copy", "INSERT ON saved.copy");
        denied(rig.as(rig.newUser("READ ON FILE", "ALL ON saved.copy")).http(restore), "SELECT ON saved.t");
        rig.admin("CREATE ROW POLICY p ON saved.t USING a = 1 TO " + name);
        assertThat(user.http(restore)).contains("Code: 497", "a row policy");
        assertThat(user.http("BACKUP TABLE saved.t TO File('filtered')")).contains("Code: 497", "a row policy");
        rig.admin("DROP ROW POLICY p ON saved.t");
        assertThat(user.http(restore)).contains("RESTORED");
        denied(user.http(restore + " SETTINGS replace_existing_tables = 1"), "DROP TABLE ON saved.copy");
    }

    private void grantInTurn(String user, String statement, String... grants) throws Exception {
        for (String grant : grants) {
            denied(rig.as(user).http(statement), grant);
            rig.admin("GRANT " + grant + " TO " + user);
        }
    }

    void usersAndPoliciesComeBackWithTheirTables() throws Exception {
        rig.admin("CREATE DATABASE guarded", "CREATE TABLE guarded.t (a UInt8) ENGINE = MergeTree ORDER BY a",
                "INSERT INTO guarded.t VALUES (1), (2)", "CREATE ROLE guard", "GRANT SELECT ON guarded.* TO guard");
        String user = rig.newUser("guard");
        rig.admin("CREATE ROW POLICY p ON guarded.t USING a = 1 TO guard",
                "CREATE VIEW guarded.v DEFINER = " + user + " SQL SECURITY DEFINER AS SELECT a FROM guarded.t");
        RightsRig.Caller admin = rig.as("default");
        String all = "DATABASE guarded, TABLE system.users, TABLE system.roles, TABLE system.row_policies";
        assertThat(admin.http("BACKUP " + all + " TO File('guarded')")).contains("BACKUP_CREATED");
        rig.admin("DROP DATABASE guarded", "DROP ROW POLICY p ON guarded.t", "DROP USER " + user, "DROP ROLE guard");

        assertThat(admin.http("RESTORE DATABASE guarded, TABLE system.users, TABLE system.roles FROM File('guarded')"))
                .contains("Code: 608", "guarded.t comes without the row policies");
        assertThat(admin.http("RESTORE DATABASE guarded FROM File('guarded')"
                + " SETTINGS dry_run = 1, skip_unresolved_access_dependencies = 1"))
                .contains("guarded.t comes without the row policies",
                        "The definer " + user + " of guarded.v does not exist");
        denied(rig.as(rig.newUser("READ ON FILE")).http("RESTORE TABLE system.roles FROM File('guarded')"),
                "ACCESS MANAGEMENT ON *.*");
        assertThat(admin.http("RESTORE " + all + " FROM File('guarded')")).contains("RESTORED");

        assertThat(rig.as(user).http("SELECT a FROM guarded.t")).isEqualTo("1");
        assertThat(rig.as(user, "s2r1").http("SELECT count() FROM guarded.t WHERE a = 2")).isEqualTo("0");
        assertThat(admin.http("SELECT a FROM guarded.v")).isEqualTo("1");
        denied(rig.as(rig.newUser("READ ON FILE", "ALL ON guarded.*"))
                .http("RESTORE VIEW guarded.v AS guarded.w FROM File('guarded')"), "SET DEFINER ON " + user);
    }

    void profilesAndQuotasComeBackAndHold() throws Exception {
        String name = rig.newUser();
        rig.admin("CREATE SETTINGS PROFILE saved_base SETTINGS max_threads = 2 MIN 1 MAX 3, max_block_size = 77 CONST",
                "CREATE SETTINGS PROFILE saved_heir SETTINGS INHERIT 'saved_base', max_result_rows = 5 TO " + name,
                "CREATE QUOTA saved KEYED BY user_name FOR INTERVAL 10 YEAR MAX errors = 50, result_rows = 3 TO "
                        + name);
        RightsRig.Caller admin = rig.as("default");
        String all = "TABLE system.users, TABLE system.settings_profiles, TABLE system.quotas";
        String profiles = admin.http("SHOW CREATE SETTINGS PROFILE saved_base, saved_heir");
        String quota = admin.http("SHOW CREATE QUOTA saved");
        assertThat(admin.http("BACKUP " + all + " TO File('limits')")).contains("BACKUP_CREATED");
        rig.admin("DROP USER " + name, "DROP QUOTA saved", "DROP SETTINGS PROFILE saved_base, saved_heir");

        assertThat(admin.http("RESTORE " + all + " FROM File('limits')")).contains("RESTORED");

        assertThat(admin.http("SHOW CREATE SETTINGS PROFILE saved_base, saved_heir")).contains(name)
                .isEqualTo(profiles);
        assertThat(admin.http("SHOW CREATE QUOTA saved")).contains(name).isEqualTo(quota);
        RightsRig.Caller user = rig.as(name, "s2r1");
        assertThat(user.http("SELECT getSetting('max_block_size'), getSetting('max_result_rows')")).isEqualTo("77\t5");
        assertThat(user.http("SELECT 1 SETTINGS max_threads = 4")).contains("Code: 452");
        assertThat(user.http("SELECT * FROM numbers(4)")).contains("Code: 201");
    }

    /** The id is taken, so a statement that has all its grants ends before it sends a request. */
    void keysOfS3AreNotLent() throws Exception {
        String host = "http://127.0.0.1:1/";
        rig.admin("CREATE TABLE default.for_s3 (a UInt8) ENGINE = Null", "CREATE NAMED COLLECTION bucket AS url = '"
                + host + "b/team', access_key_id = 'key', secret_access_key = 's3cret'");
        String name = rig.newUser("ALL ON default.for_s3", "READ, WRITE ON FILE");
        RightsRig.Caller user = rig.as(name);
        String backup = "BACKUP TABLE default.for_s3 TO %s SETTINGS id = 'for_s3'";
        assertThat(user.http(backup.formatted("File('for_s3')"))).contains("BACKUP_CREATED");
        denied(user.http("SHOW BACKUPS FROM S3(bucket)"), "READ ON S3");
        denied(user.http("RESTORE TABLE default.for_s3 FROM S3(bucket, 'a')"), "READ ON S3");

        String named = backup.formatted("S3(bucket, 'a')");
        grantInTurn(name, named, "WRITE ON S3", "NAMED COLLECTION ON bucket");
        String based = named + ", base_backup = S3('" + host + "%s')";
        grantInTurn(name, based.formatted("b/team/base"), "READ ON S3");

        assertThat(user.http(based.formatted("b/team/base"))).contains("another job with that id");
        assertThat(user.http(based.formatted("b/others/base"))).contains("Code: 497", "its own credentials");
        assertThat(user.http(backup.formatted("S3('" + host + "b/a')"))).contains("Code: 497", "its own credentials");
        assertThat(user.http(backup.formatted("S3(bucket, '../others')"))).contains("is not allowed as the name");
        rig.admin("DROP NAMED COLLECTION bucket");
    }
}
