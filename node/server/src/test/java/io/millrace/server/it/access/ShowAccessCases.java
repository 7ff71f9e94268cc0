package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/** The SHOW statements and system tables about access. Cases of {@link RightsIT}. */
record ShowAccessCases(RightsRig rig) {
    private static final String HASH = "$2y$04$" + "a".repeat(21) + "." + "b".repeat(30) + ".";

    void definitionsAreShownWithoutTheirSecrets() throws Exception {
        List<String> definitions = List.of("CREATE ROLE shown_r SETTINGS max_threads = 2 MAX 4",
                "CREATE SETTINGS PROFILE `shown_s` SETTINGS max_threads = 1 CONST TO shown_r",
                "CREATE ROW POLICY shown_p ON shown.t AS RESTRICTIVE FOR SELECT USING a = 1 TO shown_r",
                "CREATE QUOTA shown_q KEYED BY user_name FOR INTERVAL 1 hour MAX queries = 5 TO shown_r");
        String rest = " VALID UNTIL '2099-01-02 03:04:05', ssl_certificate CN 'c' HOST LOCAL, IP '10.0.0.0/8'"
                + " DEFAULT DATABASE shown DEFAULT ROLE shown_r GRANTEES NONE";
        rig.admin(definitions.toArray(String[]::new));
        rig.admin("CREATE USER shown_u IDENTIFIED WITH bcrypt_hash BY '" + HASH + "'" + rest);
        RightsRig.Caller admin = rig.as("default", "s2r1");

        assertThat(admin.http("SHOW CREATE USER shown_u FORMAT TSVRaw"))
                .isEqualTo("CREATE USER shown_u IDENTIFIED WITH bcrypt_password" + rest);
        assertThat(List.of(admin.http("SHOW CREATE ROLE shown_r"), admin.http("SHOW CREATE PROFILE shown_s"),
                admin.http("SHOW CREATE POLICY shown_p ON shown.t"), admin.http("SHOW CREATE QUOTA shown_q")))
                .isEqualTo(definitions);
        assertThat(admin.http("SHOW ACCESS")).contains(definitions)
                .contains("GRANT shown_r TO shown_u", "GRANT ALL ON *.* TO default WITH GRANT OPTION")
                .doesNotContain("$2y$");
        assertThat(admin.http("SHOW CREATE USER reader"))
                .isEqualTo("CREATE USER reader IDENTIFIED WITH no_password SETTINGS PROFILE `reading`");
        assertThat(admin.http("SELECT * EXCEPT (id, valid_until) FROM system.users WHERE name = 'shown_u'"))
                .isEqualTo(
                        "shown_u\treplicated\t['bcrypt_password','ssl_certificate']\t['{}','{\"common_names\":[\"c\"]}']"
                                + "\t['10.0.0.0/8']\t['localhost']\t[]\t[]\t0\t['shown_r']\t[]\t0\t[]\t[]\tshown");
        assertThat(admin.http("SELECT * EXCEPT (id, definer) FROM system.row_policies WHERE database = 'shown'"))
                .isEqualTo("shown_p ON shown.t\tshown_p\tshown\tt\treplicated\ta = 1\t1\t0\t['shown_r']\t[]");
        assertThat(admin.http("SHOW POLICIES ON shown.t")).isEqualTo("shown_p");
        assertThat(admin.http("SHOW POLICIES ON shown.*")).isEqualTo("shown_p ON shown.t");
        assertThat(admin.http("SHOW USERS").lines()).contains("default", "reader", "shown_u");
        assertThat(admin.http("SHOW PROFILES").lines()).contains("default", "reading", "shown_s");
        assertThat(admin.http("SHOW PRIVILEGES").lines()).contains("ALTER UPDATE\t['UPDATE']\tCOLUMN\tALTER TABLE");
        assertThat(admin.http("SHOW CREATE USER nobody")).contains("Code: 192");
        assertThat(admin.http("SHOW CREATE POLICY other ON shown.t")).contains("Code: 523");
        assertThat(rig.as("default")
                .http("SELECT query, exception FROM system.query_log WHERE query LIKE 'CREATE USER shown_u%'"))
                .contains("[HIDDEN]")
                .doesNotContain("$2y$");
    }

    void aUserSeesItsOwnRightsAndNoOthers() throws Exception {
        rig.admin("CREATE ROLE own_r, own_inner, own_other", "GRANT own_inner TO own_r",
                "GRANT INSERT ON own.* TO own_inner");
        String name = rig.newUser("SELECT(b, a) ON own.t", "own_r");
        RightsRig.Caller user = rig.as(name);

        assertThat(user.http("SHOW GRANTS").lines()).containsExactly("GRANT SELECT(a, b) ON own.t TO " + name,
                "GRANT own_r TO " + name);
        assertThat(user.http("SHOW GRANTS FINAL").lines()).containsExactly("GRANT INSERT ON own.* TO " + name,
                "GRANT SELECT(a, b) ON own.t TO " + name);
        assertThat(user.http("SHOW GRANTS WITH IMPLICIT")).contains("GRANT SHOW DATABASES ON own.* TO");
        assertThat(user.tcp("SHOW GRANTS FOR own_inner")).contains("GRANT INSERT ON own.* TO own_inner");
        assertThat(user.http("SELECT coalesce(user_name, role_name), access_type, table, column FROM system.grants")
                .lines())
                .containsExactly(name + "\tSELECT\tt\ta", name + "\tSELECT\tt\tb", "own_inner\tINSERT\t\\N\t\\N");
        assertThat(user.http("SELECT granted_role_name FROM system.role_grants")).isEqualTo("own_r\nown_inner");
        assertThat(user.http("SHOW CURRENT ROLES")).isEqualTo("own_r\t0\t1");
        assertThat(user.http("SHOW ENABLED ROLES")).isEqualTo("own_inner\t0\t0\t0\nown_r\t0\t1\t1");
        assertThat(user.http("SELECT currentRoles(), enabledRoles(), defaultRoles()"))
                .isEqualTo("['own_r']\t['own_inner','own_r']\t['own_r']");
        assertThat(user.http("SHOW CREATE USER")).isEqualTo("CREATE USER " + name + " IDENTIFIED WITH no_password");
        assertThat(user.http("SHOW QUOTA")).doesNotContain("Code:");
        assertThat(user.http("CHECK GRANT SELECT(a), INSERT, SHOW TABLES ON own.t")).isEqualTo("1");
        assertThat(user.http("CHECK GRANT SELECT ON own.t")).isEqualTo("0");

        for (String statement : List.of("SHOW GRANTS FOR default", "SHOW GRANTS FOR own_other",
                "SHOW GRANTS FOR nobody",
                "SHOW CREATE USER nobody", "SHOW USERS", "SELECT name FROM system.users")) {
            denied(user.http(statement), "SHOW USERS ON *.*");
        }
        denied(user.http("SELECT name FROM system.roles"), "SHOW ROLES ON *.*");
        denied(user.http("SHOW POLICIES"), "SHOW ROW POLICIES ON *.*");
        denied(user.http("SHOW CREATE QUOTAS"), "SHOW QUOTAS ON *.*");
        denied(user.http("SHOW PROFILES"), "SHOW SETTINGS PROFILES ON *.*");
        denied(user.http("SHOW ACCESS"), "SHOW ACCESS ON *.*");
    }

    void policiesAreShownByTable() throws Exception {
        rig.admin("CREATE POLICY p ON by_table.mine, by_table.other USING 1");
        RightsRig.Caller user = rig.as(rig.newUser("SHOW ROW POLICIES ON by_table.mine"));

        assertThat(user.http("SELECT name FROM system.row_policies")).isEqualTo("p ON by_table.mine");
        denied(user.http("SHOW CREATE POLICY p ON by_table.other"), "SHOW ROW POLICIES ON by_table.other");
    }

    void aTableMayBeCalledUsers() throws Exception {
        rig.admin("CREATE TABLE default.users (a UInt8) ENGINE = Memory");
        assertThat(rig.as("default").http("SHOW CREATE users")).startsWith("CREATE TABLE default.users");
        rig.admin("DROP TABLE default.users");
        assertThat(rig.as("default").http("SHOW CREATE users")).startsWith("CREATE USER default");
    }
}
